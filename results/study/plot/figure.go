package plot

import (
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// A figure is one measure of a group.
type figure struct {
	x, color string // the axes
	measure  measure.Measure
	series   []series
}

// A series is the points of one colour.
type series struct {
	value  string // on the axis of colours; "" where there is none
	points []point
	x      xScale
}

// newFigure returns the figure; nil where no run has the measure.
func newFigure(g *group, x, color string, m measure.Measure, varying map[string][]string) *figure {
	f := &figure{x: x, color: color, measure: m}
	colours := varying[color]
	if color == "" {
		colours = []string{""}
	}
	for _, c := range colours {
		s := series{value: c}
		byValue := runsByValue(runsWith(g.runs, color, c), x)
		for _, value := range withBlank(varying[x]) {
			if p, ok := pointOf(value, byValue[value], m); ok {
				s.points = append(s.points, p)
			}
		}
		if len(s.points) > 0 {
			f.series = append(f.series, s)
		}
	}
	if len(f.series) == 0 {
		return nil
	}
	return f
}

// pointOf returns the point of runs that have the value x. ok is false if none has the measure.
func pointOf(x string, runs []compare.Run, m measure.Measure) (p point, ok bool) {
	values := measuredValues(runs, m)
	if len(values) == 0 {
		return p, false
	}
	p = newPoint(x, values)
	p.invalid = slices.ContainsFunc(runs, isInvalid)
	for _, r := range medianNodes(runs, m) {
		v, ok := r.Values[m.Name]
		if !ok {
			continue
		}
		share := r.Unanswered[m.Name]
		p.hasWarning, p.wholeRun = p.hasWarning || !r.Findings.Measured(), p.wholeRun || isWholeRun(r, m)
		if m.OmitsUnanswered {
			p.omitted = max(p.omitted, share)
		}
		if share > 0 && math.IsInf(v, 1) {
			p.unanswered = append(p.unanswered, share)
		}
		isGap := m.IsGap(r.Findings, v)
		if isGap {
			p.gaps++
		}
		if isGap && (m.Whole().Name == measure.Outage || m.Name == measure.Unavailability) { // the tables of other measures have only numbers
			p.none++
		} else {
			p.others = append(p.others, v)
		}
	}
	return p, true
}

// measuredValues returns the values of the runs that have the measure.
func measuredValues(runs []compare.Run, m measure.Measure) (values []float64) {
	for _, r := range medianNodes(runs, m) {
		if v, ok := r.Values[m.Name]; ok {
			values = append(values, v)
		}
	}
	return values
}

// points returns the points of all series.
func (f *figure) points() iter.Seq[point] {
	return func(yield func(point) bool) {
		for _, s := range f.series {
			for _, p := range s.points {
				if !yield(p) {
					return
				}
			}
		}
	}
}

func (f *figure) hasFiniteValue() bool {
	for p := range f.points() {
		if !math.IsInf(p.values[0], 1) {
			return true
		}
	}
	return false
}

// table returns a row for each point.
func (f *figure) table() (head []string, rows [][]string) {
	head = []string{f.x, f.color, "measure", "unit", "n", "never", "median", "low", "high"}
	for _, s := range f.series {
		for _, p := range s.points {
			never := 0
			for _, v := range p.values {
				if math.IsInf(v, 1) {
					never++
				}
			}
			rows = append(rows, []string{p.x, s.value, f.measure.Name, f.measure.Unit, strconv.Itoa(len(p.values)), strconv.Itoa(never),
				decimal(p.median), decimal(p.low), decimal(p.high)})
		}
	}
	if f.color == "" || f.color == f.x { // the column would be empty, or a copy
		head = slices.Delete(head, 1, 2)
		for i := range rows {
			rows[i] = slices.Delete(rows[i], 1, 2)
		}
	}
	return head, rows
}

// markColumns are the columns of a table that say what is drawn beside the medians.
var markColumns = []string{
	"min", "max", "values", "warning", "omits_unanswered", "unanswered_percent", "numbers", "whole_run",
}

// withMarks returns the rows of the figure's table with markColumns.
func (f *figure) withMarks(rows [][]string) (all [][]string) {
	for p := range f.points() {
		values := slices.Concat(slices.Repeat([]string{results.NoOutageText}, p.none), sortedDecimals(p.others))
		unanswered := ""
		if len(p.unanswered) > 0 {
			unanswered = decimal(100 * slices.Max(p.unanswered))
		}
		all = append(all, append(rows[len(all)], decimal(slices.Min(p.values)), decimal(slices.Max(p.values)),
			strings.Join(values, " "), strconv.FormatBool(p.hasWarning), strconv.FormatBool(p.omits()), unanswered,
			strings.Join(sortedDecimals(p.values), " "), strconv.FormatBool(p.wholeRun)))
	}
	return all
}

func sortedDecimals(values []float64) (all []string) {
	for _, v := range slices.Sorted(slices.Values(values)) {
		all = append(all, decimal(v))
	}
	return all
}

// decimal formats a number to the microsecond.
func decimal(x float64) string {
	if !math.IsInf(x, 0) && !math.IsNaN(x) {
		x = stats.Round(x, 3)
	}
	return compare.Decimal(x)
}
