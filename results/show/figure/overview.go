package figure

import (
	"cmp"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// overviewPanels are the panels of the overview, from top to bottom. Each returns nil if the run has nothing to show
// in it. Its Height leaves out the labels of the time axis, which only the last panel has. See lanePanel.
var overviewPanels = []func(*view) *canvas.Panel{
	(*view).faultPanel,
	(*view).latencyPanel,
	(*view).nodePanel,
	(*view).workerPanel,
	(*view).appPanel,
}

// These heights are in points, in a column. With them the overview of a run with five nodes, two workers and
// overlapping faults fits on the first screen of the report.
const (
	laneHeight    = vg.Length(8.5)
	panelMargin   = vg.Length(4)
	latencyHeight = vg.Length(68)
	axisHeight    = vg.Length(18)
)

// overview draws the whole run on one time axis.
func (v *view) overview() *canvas.Figure {
	flat := *v // one shade for all faults: their lane shows which overlap
	flat.windows = mergeSpans(v.windows)
	var all []*canvas.Panel
	for _, panelOf := range overviewPanels {
		all = append(all, panelOf(&flat))
	}
	panels := stackPanels(all)
	if len(panels) == 0 {
		return nil
	}
	return &canvas.Figure{Name: "overview", Title: "Overview", Caption: v.overviewCaption(), Wide: true, Panels: panels}
}

// stackPanels returns the panels that are not nil, with the labels of the time axis below the last.
func stackPanels(all []*canvas.Panel) (panels []canvas.Panel) {
	all = slices.DeleteFunc(all, func(p *canvas.Panel) bool { return p == nil })
	for i, p := range all {
		if i < len(all)-1 {
			canvas.Upper(p.Plot)
		} else {
			p.Height += axisHeight
		}
		panels = append(panels, *p)
	}
	return panels
}

// mergeSpans returns the union of the spans, in the order of time.
func mergeSpans(spans []canvas.Span) (merged []canvas.Span) {
	byStart := func(a, b canvas.Span) int { return cmp.Compare(a.From, b.From) }
	for _, s := range slices.SortedFunc(slices.Values(spans), byStart) {
		if last := len(merged) - 1; last >= 0 && s.From <= merged[last].To {
			merged[last].To = max(merged[last].To, s.To)
		} else {
			merged = append(merged, s)
		}
	}
	return merged
}

func (v *view) overviewCaption() string {
	caption := "The whole run on one time axis." + v.shadingCaption()
	if len(v.changes) > 0 {
		caption += " A dotted line marks a new leader."
	}
	if len(v.s.Disturbances) > 0 {
		caption += " The lane “machine” shows when something outside the run disturbed it."
	}
	if v.s.Ops.Offered > 0 {
		caption += " Each operation is drawn at the time it was due." + v.quantilesCaption()
	}
	if len(v.H.Passes) > 0 {
		caption += passCaption
	}
	if len(passNodes(v.H.Passes)) > maxWorkerLanes {
		caption += " The damaged, failed or slowest workers have lanes; “others” shows the median of the rest."
	}
	return caption
}

// lanePanel returns a panel of the overview with one lane for each name. The chart draws the first lane at
// y = len(names)-1 and the last at y = 0, as spanLanes does. The title may be empty.
func (v *view) lanePanel(title string, names []string, chart plot.Plotter, legend []canvas.Entry) *canvas.Panel {
	height := panelMargin + laneHeight*vg.Length(len(names))
	return &canvas.Panel{Plot: v.lanePlot(names, chart), Y: title, Height: height, Legend: legend}
}

func (v *view) latencyPanel() *canvas.Panel {
	f := v.latency()
	if f == nil {
		return nil
	}
	p := f.Panels[0]
	p.Height = latencyHeight
	return &p
}

func (v *view) nodePanel() *canvas.Panel {
	nodes := v.Info.NodesIn(v.H)
	if len(nodes) == 0 {
		return nil
	}
	bars := v.laneBars()
	chart := canvas.Part{Plotter: laneChart{nodes, bars}, Read: laneReadouts(nodes, bars)}
	p := v.lanePanel("nodes", nodes, chart, laneLegend(bars))
	p.Height += vg.Length(len(nodes)) // a bar fills only a part of its lane, and has text in it
	return p
}

const maxWorkerLanes = 6

func (v *view) workerPanel() *canvas.Panel { return v.workerLanes(maxWorkerLanes) }

func (v *view) workerLanes(maxLanes int) *canvas.Panel {
	workers := passNodes(v.H.Passes)
	if len(workers) == 0 {
		return nil
	}
	passes := check.PassOutcomeOf(v.H)
	parts, final := v.passParts(passes, workers)
	if len(workers) > maxLanes {
		workers = append(worstWorkers(workers, slices.Concat(parts, final), maxLanes-1), otherWorkers)
		parts = mergeOthers(parts, workers)
		final = mergeOthers(final, workers)
	}
	chart := canvas.Part{Plotter: passChart{workers, parts}, Read: passReadouts(workers, parts)}
	legend := passLegend(passes)
	if slices.ContainsFunc(parts, hasLongWait) {
		legend = slices.Insert(legend, 0, canvas.Entry{Text: waitName, Mark: canvas.MarkDashes, Color: waitLine.Color})
	}
	lanes := workers
	stall := v.longestStall()
	if stall != nil {
		lanes = append([]string{stallLane}, workers...)
	}
	p := v.lanePanel("workers", lanes, chart, legend)
	p.Plot.Add(finalVerify{workers, final})
	if stall != nil {
		p.Plot.Add(stall)
	}
	p.Height += vg.Length(len(workers))
	return p
}
