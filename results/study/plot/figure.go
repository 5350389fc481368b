package plot

import (
	"cmp"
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
	readings := readingsOf(runs, m)
	if len(readings) == 0 {
		return p, false
	}
	p = newPoint(x, readings)
	p.invalid = slices.ContainsFunc(runs, isInvalid)
	for _, r := range medianNodes(runs, m) {
		reading := r.Reading(m)
		if !reading.HasValue() {
			continue
		}
		share := r.Unanswered[m.Name]
		p.hasWarning, p.wholeRun = p.hasWarning || !r.Findings.Measured(), p.wholeRun || isWholeRun(r, m)
		if m.OmitsUnanswered {
			p.omitted = max(p.omitted, share)
		}
		if share > 0 && math.IsInf(reading.Rank(), 1) {
			p.unanswered = append(p.unanswered, share)
		}
		isGap := m.IsGap(r.Findings, reading.Rank())
		if isGap {
			p.gaps++
		}
		if isGap && (m.Whole().Name == measure.Outage || m.Name == measure.Unavailability) { // the tables of other measures have only numbers
			p.none++
		} else {
			p.others = append(p.others, reading)
		}
	}
	return p, true
}

// readingsOf returns the readings of the runs that have the measure.
func readingsOf(runs []compare.Run, m measure.Measure) []measure.Reading {
	return compare.Readings(medianNodes(runs, m), m)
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
			low, high := p.interval()
			rows = append(rows, []string{
				p.x, s.value, f.measure.Name, f.measure.Unit, strconv.Itoa(len(p.values)), strconv.Itoa(never),
				field(p.reading), field(low), field(high),
			})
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
	"min", "max", "values", "warning", "omits_unanswered", "unanswered_percent", "numbers", "whole_run", "reading",
}

// withMarks returns the rows of the figure's table with markColumns.
func (f *figure) withMarks(rows [][]string) (all [][]string) {
	for p := range f.points() {
		values := slices.Concat(slices.Repeat([]string{results.NoOutageText}, p.none), sortedFields(p.others))
		unanswered := ""
		if len(p.unanswered) > 0 {
			unanswered = decimal(100 * slices.Max(p.unanswered))
		}
		all = append(all, append(rows[len(all)], field(p.readings[0]), field(p.readings[len(p.readings)-1]),
			strings.Join(values, " "), strconv.FormatBool(p.hasWarning), strconv.FormatBool(p.omits()), unanswered,
			strings.Join(sortedFields(p.readings), " "), strconv.FormatBool(p.wholeRun), p.reading.Format(decimal)))
	}
	return all
}

// field formats a reading for a CSV file.
func field(r measure.Reading) string { return decimal(r.Number()) }

// sortedFields formats readings for a list in one field, where an unclear one needs a word.
func sortedFields(readings []measure.Reading) (all []string) {
	for _, r := range slices.SortedFunc(slices.Values(readings), measure.Reading.Compare) {
		all = append(all, cmp.Or(field(r), "nan"))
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
