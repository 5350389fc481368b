package plot

import (
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A frame is what all panels of a sheet share: its runs, its chart and its tables.
type frame struct {
	*layout
	remarks
	sloChoice

	group       *group
	columns     []*group // named by their values
	chart       canvas.Chart
	tables      map[string][][]string // by the suffix of the file's name; the first row is the header
	y           plotspec.YAxis        // the settings of the panel that is added next
	missing     []string              // what was asked for, and no run has
	emptyPanels int                   // how many panels have no point within the limits of the axes

	omitsUnmarked bool // latencies leave out unanswered operations, and have no mark for that
	hasBands      bool // a panel shows the range of the runs as a band
	hasBars       bool // a panel shows passes in the colours of the series
}

// setRuns makes the runs those of the sheet, and divides them into its columns.
func (fr *frame) setRuns(runs []compare.Run) {
	fr.group = &group{fr.group.name, runs}
	fr.columns = nil
	for _, v := range fr.valuesOr(fr.Columns) {
		if own := runsWith(runs, fr.Columns, v); len(own) > 0 {
			fr.columns = append(fr.columns, &group{v, own})
		}
	}
}

// newPlots returns an empty plot for each column.
func (fr *frame) newPlots() (all []*plot.Plot) {
	for range fr.columns {
		p := canvas.NewPlot()
		p.Add(canvas.Grid())
		all = append(all, p)
	}
	return all
}

func (fr *frame) addPanel(plots []*plot.Plot, y string, keys []canvas.Key) {
	label, perUnit := shownLabel(y, fr.y.Label, plots[0].Y.Max)
	for _, p := range plots {
		convertTicks(&p.Y, perUnit)
	}
	p := canvas.ChartPanel{Plot: plots[0], Beside: plots[1:], Y: label, Height: singleHeight}
	fr.y.Label = "" // it is not that of the second panel of traffic
	if fr.Has(plotspec.Traffic) {
		p.Height = trafficHeight
	} else if len(fr.Panels) > 1 {
		p.Height = stackedHeight
	}
	if !fr.NoLegend {
		p.Legend = keys
	}
	if fr.Columns != "" && len(fr.chart.Panels) < fr.chart.Across {
		for _, c := range fr.columns {
			p.Headings = append(p.Headings, fr.seriesLabel(fr.Columns, c.name))
		}
	}
	fr.chart.Panels = append(fr.chart.Panels, p)
}

// addRows adds rows to a table. The column's value follows their first n cells, because scripts may count on that.
func (fr *frame) addRows(suffix string, column *group, n int, head []string, rows ...[]string) {
	insert := func(row []string, cell string) []string {
		if fr.Columns == "" {
			return row
		}
		return slices.Concat(row[:n], []string{cell}, row[n:])
	}
	if fr.tables[suffix] == nil {
		fr.tables[suffix] = [][]string{insert(head, fr.Columns)}
	}
	for _, row := range rows {
		fr.tables[suffix] = append(fr.tables[suffix], insert(row, column.name))
	}
}

// addKey explains a mark below the figure, once.
func (fr *frame) addKey(text string, mark swatch) {
	if !slices.ContainsFunc(fr.chart.Keys, func(k canvas.Key) bool { return k.Text == text }) {
		fr.chart.Keys = append(fr.chart.Keys, canvas.Key{Text: text, Swatch: mark})
	}
}

// narrowTo gives the sheet the axes and the runs of one panel, until restore is called. A panel that reads the runs'
// records leaves out those that have only passes.
func (fr *frame) narrowTo(p plotspec.Panel) (restore func()) {
	figure := fr.layout
	all := fr.group
	columns := fr.columns
	fr.layout = figure.layoutOf(p)
	if p.Kind == plotspec.CDF || figure.ShowsTime(p) {
		fr.group = &group{all.name, conclusiveRuns(all.runs)}
		fr.columns = nil
		for _, c := range columns {
			fr.columns = append(fr.columns, &group{c.name, conclusiveRuns(c.runs)})
		}
	}
	return func() { fr.layout, fr.group, fr.columns = figure, all, columns }
}

// keysOf returns a key for each value of the axis that some run has.
func (fr *frame) keysOf(axis string, styleOf func(int) style) (keys []canvas.Key) {
	hasRun := func(value string) bool {
		return slices.ContainsFunc(fr.group.runs, func(r compare.Run) bool { return valueOf(r, axis) == value })
	}
	for i, value := range fr.varying[axis] {
		if !hasRun(value) {
			continue
		}
		st := styleOf(i)
		key := st.key(fr.seriesLabel(axis, value))
		switch mark, bar := key.Swatch, outcomeSwatch(passed, st); {
		case fr.hasBands:
			key.Swatch = swatch(func(c draw.Canvas, at vg.Point) {
				st.drawBandKey(c, at)
				mark.DrawSwatch(c, at)
			})
		case fr.hasBars && len(fr.chart.Panels) == 1:
			key.Swatch = bar
		case fr.hasBars:
			key.Swatch = swatch(func(c draw.Canvas, at vg.Point) {
				bar(c, at)
				mark.DrawSwatch(c, at)
			})
		}
		keys = append(keys, key)
	}
	return keys
}

// measureKeys explains the measures of a panel, if it has several.
func (fr *frame) measureKeys(measures []measure.Measure) (keys []canvas.Key) {
	if len(measures) == 1 {
		return nil
	}
	for _, m := range measures {
		st := fr.style(0, m, measures)
		text := fr.measureKey(m)
		switch {
		case fr.Color == "":
			keys = append(keys, st.key(text))
		case st.line:
			st.color = canvas.Dark
			keys = append(keys, st.lineKey(text))
		default:
			st.color = canvas.Dark
			keys = append(keys, st.key(text))
		}
	}
	return keys
}

// measureKey returns what the legend calls the measure. It leaves out the quantity, which the y axis names, unless
// another measure would then have the same name.
func (fr *frame) measureKey(m measure.Measure) string {
	short := func(m measure.Measure) string { return strings.Replace(fr.measureLabel(m), " "+m.Quantity, "", 1) }
	isAlike := func(other measure.Measure) bool { return other.Name != m.Name && short(other) == short(m) }
	if _, own := fr.labels[labelKey{measureAxis, m.Called()}]; own || slices.ContainsFunc(fr.measures(), isAlike) {
		return fr.measureLabel(m)
	}
	return short(m)
}
