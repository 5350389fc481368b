package plot

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A pooledWindow has the values of a configuration's runs in one window.
type pooledWindow struct {
	rangeStep
	median float64 // NaN if no run has a value
	omits  bool    // a latency leaves out a notable share of some run's operations
}

// poolWindows returns the measure of the runs in each window. The runs have the same plan.
func (tp *timePanels) poolWindows(runs []compare.Run, m measure.Measure) (all []pooledWindow) {
	var edges numbers.WindowEdges // those of the longest load
	for _, r := range runs {
		if len(tp.valuesOverTime(r, m)) > edges.Count() {
			edges = tp.traces[r.Dir].edges
		}
	}
	for i := range edges.Count() {
		none := math.NaN()
		w := pooledWindow{median: none,
			From: edges[i], To: edges[i+1], lowest: none, highest: none}
		var values []float64
		for _, r := range runs {
			if own := tp.valuesOverTime(r, m); i < len(own) {
				values = append(values, own[i].value)
				w.omits = w.omits || own[i].omits
			}
		}
		if values = slices.DeleteFunc(values, math.IsNaN); len(values) > 0 {
			w.runs = len(values)
			w.median = stats.Median(values)
			w.lowest = slices.Min(values)
			w.highest = slices.Max(values)
		}
		all = append(all, w)
	}
	return all
}

// medianLine returns the line through the medians of the windows.
func medianLine(windows []pooledWindow) (line timeLine) {
	for _, w := range windows {
		line.add(w.From, w.To, w.median)
		if !w.omits {
			continue
		}
		if n := len(line.omits); n == 0 || line.omits[n-1].To < w.From { // a new strip begins
			line.omits = append(line.omits, w.Span)
		}
		line.omits[len(line.omits)-1].To = w.To
	}
	return line
}

// addWindowRows adds the windows of a series to the table. The last columns repeat the column's and the colour's value,
// whose own names may be taken: "fault" also says whether the window had one.
func (tp *timePanels) addWindowRows(column *group, series string, m measure.Measure, windows []pooledWindow) {
	for _, w := range windows {
		head := []string{"from_s", "to_s", "measure", "unit", "n", "median"}
		row := []string{decimal(w.From), decimal(w.To), m.Name, m.Unit, strconv.Itoa(w.runs), decimal(w.median)}
		add := func(name, cell string) {
			head = append(head, name)
			row = append(row, cell)
		}
		if tp.Color != "" {
			add(tp.Color, series)
		}
		beforeColumn := len(head)
		add("omits_unanswered", strconv.FormatBool(w.omits))
		add("fault", strconv.FormatBool(tp.hasFault(column, w.From, w.To)))
		add("min", decimal(w.lowest))
		add("max", decimal(w.highest))
		if tp.Columns != "" {
			add("column", column.name)
		}
		if tp.Color != "" {
			add("series", series)
		}
		tp.addRows("", column, beforeColumn, head, row)
	}
}

// hasFault reports whether a run of the column had a fault between the two times, which are then shaded.
func (tp *timePanels) hasFault(column *group, from, to float64) bool {
	overlaps := func(span canvas.Span) bool { return span.From < to && span.To >= from }
	return slices.ContainsFunc(column.runs, func(r compare.Run) bool {
		return slices.ContainsFunc(tp.traces[r.Dir].faults, overlaps)
	})
}

// addOverTime adds a panel of measures over time, with a line and a band for each configuration.
func (tp *timePanels) addOverTime(measures []measure.Measure) {
	plots := tp.newTimePlots()
	var all plotter.XYs
	for c, column := range tp.columns {
		var lines []plot.Plotter
		for i, series := range tp.valuesOr(tp.Color) {
			runs := runsWith(column.runs, tp.Color, series)
			for _, m := range measures {
				windows := tp.poolWindows(runs, m)
				tp.addWindowRows(column, series, m, windows)
				line := medianLine(windows)
				line.style = tp.style(i, m, measures)
				line.row = i
				lines = append(lines, line)
				spread := band{style: line.style}
				for k, w := range windows {
					spread.steps = append(spread.steps, w.rangeStep)
					for _, v := range []float64{w.lowest, w.median, w.highest} {
						all = append(all, plotter.XY{X: line.points[k].X, Y: v})
					}
				}
				if len(runs) > 1 {
					plots[c].Add(spread)
				}
				tp.explainLine(runs, line)
			}
		}
		plots[c].Add(lines...) // above all bands
	}
	if len(all) == 0 {
		tp.missing = append(tp.missing, "operations")
		return
	}
	for c, column := range tp.columns {
		tp.markOutages(plots[c], column)
	}
	for _, m := range measures {
		tp.noteSmallWindows(m)
	}
	tp.hasWindows = true
	tp.fitRevisions(plotspec.Kind(measures[0].Name), all)
	tp.addTimePanel(plots, all, math.Inf(1), tp.yLabel(measures), tp.measureKeys(measures))
	tp.markTimeouts(plots, &plots[0].Y, measures...)
}

// explainLine adds the keys, sentences and notes that the line of these runs needs.
func (tp *timePanels) explainLine(runs []compare.Run, line timeLine) {
	if len(runs) > 1 {
		tp.explain("A line is the median of its runs, and its band reaches from their lowest to their highest value.")
		tp.hasBands = true
		tp.addKey("median and range of the runs", func(c draw.Canvas, at vg.Point) {
			grey := style{color: canvas.Dark}
			grey.drawBandKey(c, at)
			c.StrokeLine2(grey.lineStyle(), at.X-6, at.Y, at.X+6, at.Y)
		})
	}
	if faultsDiffer(runs, tp.window.Seconds()/2) {
		tp.note("Warning: the runs' faults differ in time, so the median hides their effect.")
	}
	if len(line.omits) > 0 {
		tp.explain("A strip at the top marks where a latency " + omissionKey + ".")
		tp.addKey("strip at the top: "+omissionKey, func(c draw.Canvas, at vg.Point) {
			drawStrip(c, canvas.Dark, at.X-5, at.X+5, at.Y)
		})
		if tp.Color != "" {
			tp.explain("From the top down, the strips have the order of the legend.")
		}
	}
}

// faultsDiffer reports whether the runs have different numbers of injections, or some that begin or end more than so
// many seconds apart.
func faultsDiffer(runs []compare.Run, seconds float64) bool {
	coincide := func(a, b canvas.Span) bool { return max(math.Abs(a.From-b.From), math.Abs(a.To-b.To)) <= seconds }
	return slices.ContainsFunc(runs, func(r compare.Run) bool {
		return !slices.EqualFunc(faultSpans(r.Conditions().Injections),
			faultSpans(runs[0].Conditions().Injections), coincide)
	})
}

// noteSmallWindows warns if most windows of some run hold too few operations for a quantile.
func (tp *timePanels) noteSmallWindows(m measure.Measure) {
	isMostlyMax := func(r compare.Run) bool {
		values := tp.valuesOverTime(r, m)
		small := slices.DeleteFunc(slices.Clone(values), func(v windowValue) bool { return !v.isMax })
		return 2*len(small) > len(values)
	}
	if slices.ContainsFunc(tp.group.runs, isMostlyMax) {
		text := fmt.Sprintf("%s needs %s operations in a window; with fewer, it is their maximum",
			m.Called(), human.Count(opsForQuantile(m)))
		tp.note("Warning: " + text + ".")
		tp.warnings = append(tp.warnings, text+"; use a wider --window, or a longer or faster load")
	}
}
