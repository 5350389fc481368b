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
func (s *sheet) poolWindows(runs []compare.Run, m measure.Measure) (all []pooledWindow) {
	var edges numbers.WindowEdges // those of the longest load
	for _, r := range runs {
		if len(s.valuesOverTime(r, m)) > edges.Count() {
			edges = s.traces[r.Dir].edges
		}
	}
	for i := range edges.Count() {
		none := math.NaN()
		w := pooledWindow{median: none,
			From: edges[i], To: edges[i+1], lowest: none, highest: none}
		var values []float64
		for _, r := range runs {
			if own := s.valuesOverTime(r, m); i < len(own) {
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
func (s *sheet) addWindowRows(column *group, series string, m measure.Measure, windows []pooledWindow) {
	for _, w := range windows {
		head := []string{"from_s", "to_s", "measure", "unit", "n", "median"}
		row := []string{decimal(w.From), decimal(w.To), m.Name, m.Unit, strconv.Itoa(w.runs), decimal(w.median)}
		add := func(name, cell string) {
			head = append(head, name)
			row = append(row, cell)
		}
		if s.Color != "" {
			add(s.Color, series)
		}
		beforeColumn := len(head)
		add("omits_unanswered", strconv.FormatBool(w.omits))
		add("fault", strconv.FormatBool(s.hasFault(column, w.From, w.To)))
		add("min", decimal(w.lowest))
		add("max", decimal(w.highest))
		if s.Columns != "" {
			add("column", column.name)
		}
		if s.Color != "" {
			add("series", series)
		}
		s.addRows("", column, beforeColumn, head, row)
	}
}

// hasFault reports whether a run of the column had a fault between the two times, which are then shaded.
func (s *sheet) hasFault(column *group, from, to float64) bool {
	overlaps := func(span canvas.Span) bool { return span.From < to && span.To >= from }
	return slices.ContainsFunc(column.runs, func(r compare.Run) bool {
		return slices.ContainsFunc(s.traces[r.Dir].faults, overlaps)
	})
}

// addOverTime adds a panel of measures over time, with a line and a band for each configuration.
func (s *sheet) addOverTime(measures []measure.Measure) {
	plots := s.newTimePlots()
	var all plotter.XYs
	for c, column := range s.columns {
		var lines []plot.Plotter
		for i, series := range s.valuesOr(s.Color) {
			runs := runsWith(column.runs, s.Color, series)
			for _, m := range measures {
				windows := s.poolWindows(runs, m)
				s.addWindowRows(column, series, m, windows)
				line := medianLine(windows)
				line.style = s.style(i, m, measures)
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
				s.explainLine(runs, line)
			}
		}
		plots[c].Add(lines...) // above all bands
	}
	if len(all) == 0 {
		s.missing = append(s.missing, "operations")
		return
	}
	for c, column := range s.columns {
		s.markOutages(plots[c], column)
	}
	for _, m := range measures {
		s.noteSmallWindows(m)
	}
	s.hasWindows = true
	s.fitRevisions(plotspec.Kind(measures[0].Name), all)
	s.addTimePanel(plots, all, math.Inf(1), s.yLabel(measures), s.measureKeys(measures))
	s.markTimeouts(plots, &plots[0].Y, measures...)
}

// explainLine adds the keys, sentences and notes that the line of these runs needs.
func (s *sheet) explainLine(runs []compare.Run, line timeLine) {
	if len(runs) > 1 {
		s.explain("A line is the median of its runs, and its band reaches from their lowest to their highest value.")
		s.hasBands = true
		s.addKey("median and range of the runs", func(c draw.Canvas, at vg.Point) {
			grey := style{color: canvas.Dark}
			grey.drawBandKey(c, at)
			c.StrokeLine2(grey.lineStyle(), at.X-6, at.Y, at.X+6, at.Y)
		})
	}
	if faultsDiffer(runs, s.window.Seconds()/2) {
		s.note("Warning: the runs' faults differ in time, so the median hides their effect.")
	}
	if len(line.omits) > 0 {
		s.explain("A strip at the top marks where a latency " + omissionKey + ".")
		s.addKey("strip at the top: "+omissionKey, func(c draw.Canvas, at vg.Point) {
			drawStrip(c, canvas.Dark, at.X-5, at.X+5, at.Y)
		})
		if s.Color != "" {
			s.explain("From the top down, the strips have the order of the legend.")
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
func (s *sheet) noteSmallWindows(m measure.Measure) {
	isMostlyMax := func(r compare.Run) bool {
		values := s.valuesOverTime(r, m)
		small := slices.DeleteFunc(slices.Clone(values), func(v windowValue) bool { return !v.isMax })
		return 2*len(small) > len(values)
	}
	if slices.ContainsFunc(s.group.runs, isMostlyMax) {
		text := fmt.Sprintf("%s needs %s operations in a window; with fewer, it is their maximum",
			m.Called(), human.Count(opsForQuantile(m)))
		s.note("Warning: " + text + ".")
		s.warnings = append(s.warnings, text+"; use a wider --window, or a longer or faster load")
	}
}
