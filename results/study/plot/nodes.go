package plot

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// addNodeMetric adds a panel with a metric of the nodes.
func (tp *timePanels) addNodeMetric(kind plotspec.Kind) {
	runs := compare.WholeRuns(tp.group.runs)
	lacking := slices.DeleteFunc(slices.Clone(runs), func(r compare.Run) bool { return len(tp.linesOf(r, kind)) > 0 })
	if len(lacking) == len(runs) {
		tp.missing = append(tp.missing, fmt.Sprintf("%s (%s)", kind, tp.whyMissing(lacking[0], kind)))
		return
	}
	if len(lacking) > 0 {
		tp.notes = append(tp.notes, fmt.Sprintf("No %s in %d of %d runs: %s.",
			nodeMetrics[kind].label, len(lacking), len(runs), tp.whyMissing(lacking[0], kind)))
	}
	tp.explain("Nodes report every one or two seconds, and not while they are dead or paused.")
	panels := len(tp.chart.Panels)
	hasSeveral := func(column *group) bool { return len(compare.WholeRuns(column.runs)) > 1 }
	if slices.ContainsFunc(tp.columns, hasSeveral) || tp.leaderColor() != "" {
		tp.addNodeWindows(kind)
	} else {
		tp.addNodeSamples(kind)
	}
	if kind == plotspec.Revision && len(tp.chart.Panels) > panels {
		tp.labelRevisions()
	}
}

// linesOf returns the lines of all nodes of the run.
func (tp *timePanels) linesOf(r compare.Run, kind plotspec.Kind) map[string]nodeLine {
	return tp.traces[r.Dir].nodes[kind]
}

// shownNodes returns the nodes of the run that have a line, or only the one that the run was narrowed to.
func (tp *timePanels) shownNodes(r compare.Run, kind plotspec.Kind) []string {
	nodes := slices.SortedFunc(maps.Keys(tp.linesOf(r, kind)), compare.Natural)
	return slices.DeleteFunc(nodes, func(node string) bool { return r.Slice.Label != "" && node != r.Slice.Name })
}

func (tp *timePanels) whyMissing(r compare.Run, kind plotspec.Kind) string {
	switch t := tp.traces[r.Dir]; {
	case t.simulated:
		return "simulated nodes report no metrics"
	case kind == plotspec.Revision && t.hasEtcdMetrics:
		return "earlier releases did not record it"
	}
	return "the nodes did not report it"
}

// addNodeWindows adds a panel with a line for each configuration, as for a measure.
func (tp *timePanels) addNodeWindows(kind plotspec.Kind) {
	metric := nodeMetrics[kind]
	m := measure.Measure{Name: string(kind), Label: metric.labelOfAll, Unit: metric.unit}
	if tp.SliceAxis() != "" {
		m.Label = metric.label + " of a node"
	}
	for _, r := range tp.group.runs {
		var lines []nodeLine
		for _, node := range tp.shownNodes(r, kind) {
			lines = append(lines, tp.linesOf(r, kind)[node])
		}
		t := tp.traces[r.Dir]
		t.values[traceKey{r.Slice, m.Name}] = metric.windowValues(lines, t.edges)
	}
	tp.addOverTime([]measure.Measure{m})
}

// addNodeSamples adds a panel with the samples of each node. Each column must have one run.
func (tp *timePanels) addNodeSamples(kind plotspec.Kind) {
	metric := nodeMetrics[kind]
	plots := tp.newTimePlots()
	var nodes []string
	for _, r := range tp.group.runs {
		nodes = append(nodes, tp.shownNodes(r, kind)...)
	}
	slices.SortFunc(nodes, compare.Natural)
	nodes = slices.Compact(nodes)
	var all plotter.XYs
	for c, column := range tp.columns {
		for _, r := range column.runs {
			for _, node := range tp.shownNodes(r, kind) {
				st := tp.nodeStyle(slices.Index(nodes, node))
				if tp.Color != "" {
					st = tp.seriesStyle(slices.Index(tp.varying[tp.Color], valueOf(r, tp.Color)))
				}
				line := tp.linesOf(r, kind)[node]
				load := tp.traces[r.Dir].measured
				plots[c].Add(metric.plotter(line, load, st))
				all = append(all, tp.describeSamples(column, kind, node, line, load)...)
			}
		}
		tp.markOutages(plots[c], column)
	}
	var keys []canvas.Key
	if tp.SliceAxis() == "" && !tp.hasNodeKeys {
		for k, node := range nodes {
			keys = append(keys, tp.nodeStyle(k).lineKey(node))
		}
		tp.hasNodeKeys = true
	}
	tp.fitRevisions(kind, all)
	tp.addTimePanel(plots, all, math.Inf(1), withUnit(metric.label, metric.unit), keys)
}

// lonePanel stands for a panel with one measure.
var lonePanel = []measure.Measure{{}}

// nodeStyle returns the style of the kth node. The dashes keep equal lines visible.
func (tp *timePanels) nodeStyle(k int) style {
	st := nthStyle(tp.firstFreeStyle() + k)
	st.dash = (k + k/mostColours) % len(dashes)
	return st
}

// describeSamples adds the node's samples during the load to their table, and returns them. A rate covers the time from
// from_s to its sample.
func (tp *timePanels) describeSamples(
	column *group, kind plotspec.Kind, node string, line nodeLine, load canvas.Span,
) (points plotter.XYs) {
	metric := nodeMetrics[kind]
	head := []string{"at_s", "node", "measure", "unit", "value", "from_s"}
	for _, step := range line {
		if !metric.isCounter {
			step.To = step.From
		}
		if step.To < load.From || step.From > load.To {
			continue
		}
		from := max(step.From, load.From)
		to := min(step.To, load.To)
		points = append(points, plotter.XY{X: (from + to) / 2, Y: step.value})
		tp.addRows("-nodes", column, len(head), head,
			[]string{decimal(to), node, string(kind), metric.unit, decimal(step.value), decimal(from)})
	}
	return points
}

// plotter returns what draws the line during the load: steps for a rate, or a line through the samples of a gauge.
func (m nodeMetric) plotter(line nodeLine, load canvas.Span, st style) plot.Plotter {
	if !m.isCounter {
		return sampleLine{line, load, st}
	}
	steps := timeLine{style: st}
	for i, step := range line {
		if i > 0 && line[i-1].To < step.From {
			steps.add(line[i-1].To, step.From, math.NaN())
		}
		steps.add(max(step.From, load.From), min(step.To, load.To), step.value)
	}
	return steps
}

// A sampleLine joins the samples of a gauge. Nodes are sampled in turn, so steps would make equal values look
// different. Only a value that stood still stays until the next sample.
type sampleLine struct {
	line  nodeLine
	load  canvas.Span
	style style
}

func (l sampleLine) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	from := max(l.load.From, p.X.Min)
	to := min(l.load.To, p.X.Max)
	if from >= to {
		return
	}
	var lines [][]vg.Point
	for i, step := range l.line {
		at := vg.Point{X: x(step.From), Y: y(min(max(step.value, p.Y.Min), p.Y.Max))}
		isFirst := i == 0 || l.line[i-1].To < step.From
		if isFirst {
			lines = append(lines, nil)
		}
		lines[len(lines)-1] = append(lines[len(lines)-1], at)
		if !isFirst && l.line[i-1].value == step.value { // a slope would show a revision that rises before the heal
			lines[len(lines)-1] = append(lines[len(lines)-1], vg.Point{X: x(step.To), Y: at.Y})
		}
		if step.From < from || step.From > to {
			continue
		}
		if isFirst && step.To == step.From {
			canvas.Disc(c, l.style.color, at, 0.8, false)
		}
		if step.value > p.Y.Max {
			drawArrow(c, l.style.color, vg.Point{X: at.X, Y: c.Max.Y - 1.5})
		}
	}
	within := c
	within.Min.X, within.Max.X = x(from), x(to)
	l.style.stroke(c, within.ClipLinesX(lines...), alongX)
}

// fitRevisions lets the next axis of revisions begin near the lowest one, because a store with data begins far above 0.
func (tp *timePanels) fitRevisions(kind plotspec.Kind, points plotter.XYs) {
	if kind != plotspec.Revision || tp.y.Limits.Given() || tp.y.Log {
		return
	}
	low := math.Inf(1)
	high := math.Inf(-1)
	for _, pt := range points {
		if !math.IsNaN(pt.Y) && tp.XLimits.Overlap(pt.X, pt.X) {
			low = min(low, pt.Y)
			high = max(high, pt.Y)
		}
	}
	if low <= high {
		margin := max(3, 0.12*(high-low)) // the ticks are whole numbers
		tp.y.Limits = plotspec.Limits{Low: max(0, low-margin), High: high + margin}
	}
}

// labelRevisions prints all digits on the last panel's y axis. canvas.Number keeps only seven.
func (tp *timePanels) labelRevisions() {
	panel := tp.chart.Panels[len(tp.chart.Panels)-1]
	for _, p := range append([]*plot.Plot{panel.Plot}, panel.Beside...) {
		marker := p.Y.Tick.Marker
		p.Y.Tick.Marker = plot.TickerFunc(func(low, high float64) []plot.Tick {
			ticks := marker.Ticks(low, high)
			for i, t := range ticks {
				if t.Label != "" {
					ticks[i].Label = strconv.FormatFloat(stats.Round(t.Value, 3), 'f', -1, 64)
				}
			}
			return ticks
		})
	}
}

// splitByEveryNode is compare.SplitBy, but adds the nodes that no client used. It also returns the leader of each run
// before its first fault, by directory.
func splitByEveryNode(runs []compare.Run) (split []compare.Run, leaders map[string]string, err error) {
	leaders = map[string]string{}
	for _, r := range runs {
		reading, err := readRun(r.Dir)
		if err != nil {
			return nil, nil, err
		}
		before := reading.Info.Warmup.Seconds()
		if reading.FaultFrom >= 0 {
			before = reading.Since(reading.FaultFrom)
		}
		leaders[r.Dir] = reading.Leaders().At(before)
		used := compare.SplitBy([]compare.Run{r}, results.ByNode)
		split = append(split, used...)
		for _, node := range reading.Info.Nodes {
			if len(runsWith(used, nodeAxis, node)) == 0 {
				part := r
				part.Slice = measure.Selector{Label: results.ByNode, Name: node}
				part.Axes = maps.Clone(r.Axes)
				part.Axes[nodeAxis] = node
				split = append(split, part)
			}
		}
	}
	return split, leaders, nil
}
