package plot

import (
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// newTimePlots returns a plot for each column, shaded wherever one of its runs had a fault.
func (tp *timePanels) newTimePlots() (all []*plot.Plot) {
	label := "fault"
	names := tp.faultNames(tp.group.runs)
	if len(names) == 1 {
		label += ": " + canvas.OneLine(trait.KindName(names[0]), maxFaultName)
	}
	for _, column := range tp.columns {
		var spans []canvas.Span
		for _, r := range column.runs {
			spans = append(spans, tp.traces[r.Dir].faults...)
		}
		p := canvas.NewPlot()
		p.Add(faultShade(spans), canvas.Grid())
		all = append(all, p)
		if len(spans) > 0 {
			tp.addKey(label, func(c draw.Canvas, at vg.Point) {
				drawFault(c, at.X-5, at.Y-3.5, at.X+5, at.Y+2.5)
			})
			tp.addKey("injection", drawInjection)
		}
	}
	return all
}

// drawFault shades the time of a fault. The bar above the shade stays visible where bands cover it.
func drawFault(c draw.Canvas, left, bottom, right, top vg.Length) {
	canvas.FillRect(c, canvas.Mix(canvas.Black, 0.07), left, bottom, right, top)
	canvas.FillRect(c, canvas.Grey, left, top, right, top+1)
}

// faultShade draws spans, and marks their starts above the data, which the edges of canvas.Bands would hide.
type faultShade []canvas.Span

func (spans faultShade) Plot(c draw.Canvas, p *plot.Plot) {
	x, _ := p.Transforms(&c)
	for _, span := range spans {
		if from, to := x(max(span.From, p.X.Min)), x(min(span.To, p.X.Max)); from <= to {
			drawFault(c, from, c.Min.Y, max(to, from+0.8), c.Max.Y)
		}
		if p.X.Min <= span.From && span.From <= p.X.Max {
			drawInjection(c, vg.Point{X: x(span.From), Y: c.Max.Y + 2})
		}
	}
}

func drawInjection(c draw.Canvas, at vg.Point) {
	c.FillPolygon(canvas.Dark, []vg.Point{{X: at.X - 2, Y: at.Y + 2}, {X: at.X + 2, Y: at.Y + 2}, {X: at.X, Y: at.Y - 2}})
}

// A painter draws into a plot.
type painter func(draw.Canvas, *plot.Plot)

func (paint painter) Plot(c draw.Canvas, p *plot.Plot) { paint(c, p) }

// markOutages adds bars for the outages of all runs, because wide windows and medians hide them.
func (tp *timePanels) markOutages(p *plot.Plot, column *group) {
	axis := tp.Color
	if plotspec.IsSliceAxis(axis) { // the outages are those of the whole run
		axis = ""
	}
	key := "outage"
	if len(compare.WholeRuns(tp.group.runs)) > len(groups(tp.group.runs, []string{axis, tp.Columns})) {
		key += " in any run"
	}
	drawOutage := func(c draw.Canvas, st style, from, to, y vg.Length) {
		st.fillBar(c, rectangle(from, y-1.2, max(to, from+0.8), y+1.2))
	}
	dark := style{color: canvas.Dark}
	for i, series := range tp.valuesOr(axis) {
		runs := compare.WholeRuns(runsWith(column.runs, axis, series))
		var outages []results.Downtime
		for _, r := range runs {
			outages = append(outages, r.Findings.ClientOutages()...)
		}
		if len(outages) == 0 {
			continue
		}
		st := barStyle(i)
		if axis == "" {
			st = dark
		}
		tp.explain("A bar at the bottom marks an " + key + ".")
		tp.addKey(key, func(c draw.Canvas, at vg.Point) { drawOutage(c, dark, at.X-5, at.X+5, at.Y) })
		p.Add(painter(func(c draw.Canvas, p *plot.Plot) {
			x, _ := p.Transforms(&c)
			for _, d := range outages {
				if from, to := max(d.From, p.X.Min), min(d.To(), p.X.Max); from < to {
					drawOutage(c, st, x(from), x(to), c.Min.Y+3*vg.Length(i+1))
				}
			}
		}))
	}
}
