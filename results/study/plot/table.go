package plot

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A medianTable has the points of a figure's measures: a row for each configuration, and a column for each measure.
type medianTable struct {
	axes     []string // the headings of the rows' labels
	headings []tableHeading
	rows     []tableRow
}

// A tableHeading describes the column of one measure.
type tableHeading struct {
	measure    measure.Measure
	name, unit string
	perUnit    float64 // how many of the measure's values make one unit
}

// A tableRow is one configuration.
type tableRow struct {
	labels []string
	values []string // what the labels stand for
	runs   []compare.Run
}

// addToTable adds the measures of the next panel to the table, in the unit of its y axis, which ends at most.
func (mp *measurePanels) addToTable(measures []measure.Measure, most float64) {
	if mp.medians.rows == nil {
		mp.medians.axes, mp.medians.rows = mp.tableRows()
		if mp.xMeasure != nil {
			_, high := mp.measuredRange()
			_, perUnit := shownLabel(mp.yLabel([]measure.Measure{*mp.xMeasure}), mp.XLabel, high)
			mp.addTableColumn(*mp.xMeasure, perUnit)
		}
	}
	_, perUnit := shownLabel(mp.yLabel(measures), mp.y.Label, most)
	for _, m := range measures {
		mp.addTableColumn(m, perUnit)
	}
}

// unitNames has the units of time by their length in milliseconds.
var unitNames = map[float64]string{1e-3: "µs", 1e3: "s", 60e3: "min", 3600e3: "h"}

func (mp *measurePanels) addTableColumn(m measure.Measure, perUnit float64) {
	isSame := func(h tableHeading) bool { return h.measure.Name == m.Name }
	if len(readingsOf(mp.group.runs, m)) == 0 || slices.ContainsFunc(mp.medians.headings, isSame) {
		return
	}
	unit, _ := m.Axis(0)
	mp.medians.headings = append(mp.medians.headings, tableHeading{
		measure: m, name: mp.withSLO(mp.measureLabel(m), []measure.Measure{m}),
		unit: cmp.Or(unitNames[stats.Round(perUnit, 6)], unit), perUnit: perUnit,
	})
}

// withUnanswered returns the table with a column for the unanswered share of each latency that leaves out a notable
// one, unless it has that column.
func (t medianTable) withUnanswered() medianTable {
	for _, h := range t.headings {
		omits := func(row tableRow) bool {
			p, _ := pointOf("", row.runs, h.measure)
			return p.omits()
		}
		if !slices.ContainsFunc(t.rows, omits) {
			continue
		}
		m := measure.UnansweredOf(h.measure)
		if slices.ContainsFunc(t.headings, func(h tableHeading) bool { return h.measure.Name == m.Name }) {
			continue
		}
		t.headings = append(slices.Clip(t.headings), tableHeading{measure: m, name: m.Title(), unit: m.Unit, perUnit: 1})
		t.rows = slices.Clone(t.rows)
		for i, row := range t.rows {
			t.rows[i].runs = withUnansweredShare(row.runs, h.measure, m)
		}
	}
	return t
}

// withUnansweredShare returns the runs with the unanswered share of the latency's operations as the value of m. They
// may have no value of their own, if the latency has a selector or stands for a whole run.
func withUnansweredShare(runs []compare.Run, latency, m measure.Measure) []compare.Run {
	runs = slices.Clone(runs)
	for i, r := range runs {
		if r.Reading(latency).HasValue() {
			runs[i].Values = maps.Clone(r.Values)
			runs[i].Values[m.Name] = 100 * r.Unanswered[latency.Name]
		}
	}
	return runs
}

// tableAxes returns what divides the runs into rows: the figure's columns, then x, and then the colours.
func (l *layout) tableAxes() []string {
	axes := slices.Compact([]string{l.Columns, l.X, l.Color})
	return slices.DeleteFunc(axes, func(axis string) bool { return axis == "" })
}

// tableRows returns the rows, and the headings of their labels.
func (fr *frame) tableRows() (axes []string, rows []tableRow) {
	rows = []tableRow{{runs: fr.group.runs}}
	for _, axis := range fr.tableAxes() {
		values := fr.varying[axis]
		if axis == fr.X { // runs that do not take the flag on x are a horizontal line
			values = withBlank(values)
		}
		var divided []tableRow
		for _, row := range rows {
			byValue := runsByValue(row.runs, axis)
			for _, v := range values {
				if len(byValue[v]) > 0 {
					labels := append(slices.Clip(row.labels), fr.valueLabel(axis, v))
					divided = append(divided, tableRow{labels, append(slices.Clip(row.values), v), byValue[v]})
				}
			}
		}
		rows = divided
		axes = append(axes, fr.axisHeading(axis))
	}
	return axes, rows
}

// axisHeading returns the heading of an axis's values. It has their unit, unless they have their own.
func (l *layout) axisHeading(axis string) string {
	q := quantityOf(axis)
	if axis == l.X {
		q = l.xQuantity()
	}
	hasOwnUnit := func(v string) bool { _, units := plotspec.ParseQuantity(v); return units != nil }
	if slices.ContainsFunc(l.varying[axis], hasOwnUnit) {
		return q.name
	}
	return withUnit(q.name, q.unit)
}

// valueLabel returns what the table calls a value below its axisHeading.
func (l *layout) valueLabel(axis, value string) string {
	if _, isLabelled := l.labels[labelKey{axis, value}]; isLabelled || value == "" {
		return l.seriesLabel(axis, value)
	}
	text := compare.Legend(l.varying[axis], slices.Index(l.varying[axis], value))
	if quantityOf(axis).unit == "%" {
		return strings.TrimSuffix(text, "%")
	}
	return text
}

// format returns a reading as LaTeX.
func (h tableHeading) format(r measure.Reading) string { return escapeLaTeX(r.Format(h.number)) }

// number returns a value in the unit of the heading: a time with three significant digits, or a share with one decimal.
func (h tableHeading) number(v float64) string {
	switch {
	case h.unit == "%":
		return strings.TrimSuffix(human.ShareCell(v/100), " %")
	case h.measure.Unit != "ms" || v == 0:
		return human.Number(v)
	}
	v /= h.perUnit
	return human.Fixed(v, max(0, 2-int(math.Floor(math.Log10(math.Abs(v))))))
}
