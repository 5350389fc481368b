package plots

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/internal/plotspec"
	"github.com/reckon-bench/reckon/internal/result/matrixtable"
	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/canvas"
	"github.com/reckon-bench/reckon/results/compare"
	"github.com/reckon-bench/reckon/results/matrix/index"
	"github.com/reckon-bench/reckon/results/measure"
)

// Limits of the overview: the rows of one part, and the characters and lines of a row's label.
const (
	maxOverviewRows = 30
	labelWidth      = 34
	maxLabelLines   = 3
)

// An overview is one part of the figure that shows a matrix's table: the rows from first up to end.
type overview struct {
	sheet
	table      *matrixtable.Table
	first, end int
	panel      canvas.ChartPanel
	shown      []string // the entries, whose marks need a legend
}

// DrawOverview draws a row for each configuration of a matrix, unless it has only one. All numbers are those of the
// table; the runs supply the caption and the warnings. It returns the paths of the SVG files, one for each part.
func DrawOverview(t *matrixtable.Table, runs []compare.Run, out string, safeCells bool) (paths []string, err error) {
	if len(t.Groups) < 2 {
		return nil, nil
	}
	if err := results.MkdirAll(out); err != nil {
		return nil, fmt.Errorf("plot: %w", err)
	}
	all := sheet{layout: &layout{Spec: plotspec.WithPanels("p50"), varying: varying(runs)}, group: &group{runs: runs}}
	all.chart = canvas.Chart{Name: plotspec.Overview, Width: plotspec.FullWidth, Across: 1}
	all.chart.Notes, all.isOverview = compare.FigureNotes(runs), true
	all.noteConditions()
	all.explainRuns()
	rows := min(len(t.Groups), mostFigures*maxOverviewRows)
	parts := (rows + maxOverviewRows - 1) / maxOverviewRows
	for i := range parts {
		o := &overview{sheet: all, table: t, first: i * rows / parts, end: (i + 1) * rows / parts}
		if o.layOut(); i > 0 {
			o.chart.Name += "_" + strconv.Itoa(i+1)
		}
		path, err := o.write(out, safeCells)
		if err != nil {
			return paths, err
		}
		paths = append(paths, path)
	}
	return paths, nil
}

func (o *overview) rows() []*index.Group { return o.table.Groups[o.first:o.end] }

func (o *overview) layOut() {
	o.tables = map[string][][]string{"": {{"configuration", "measure", "unit", "value", "numbers", "text"}}}
	o.addNumbers("Latency, p50 to p99", "p50", "p99")
	if slices.ContainsFunc(o.group.runs, isClosedLoop) {
		o.addNumbers("Throughput", plotspec.Throughput)
	}
	o.addNumbers("Longest outage", matrixtable.HeadlineOutage)
	o.addNumbers("Errors", measure.Errors)
	o.addOutcomes()
	o.panel.Plot, o.panel.Beside = o.panel.Beside[0], o.panel.Beside[1:]
	o.labelRows()
	o.chart.Panels = []canvas.ChartPanel{o.panel}
	o.chart.Title = "Latency, outages, errors and verification of each configuration"
	if n := len(o.table.Groups); len(o.rows()) < n {
		o.chart.Title += fmt.Sprintf(": %d to %d of %s", o.first+1, o.end, amount.Count(n))
	}
	notes := slices.Concat(o.runNotes(), matrixtable.MarkLegends(o.shown), o.explanations, o.chart.Notes)
	o.explanations = nil
	o.chart.Notes, o.chart.Caption = []string{strings.Join(notes, " ")}, o.chart.Title+". "+strings.Join(notes, " ")
}

// runNotes says how many runs a row has, and how many it leaves out.
func (o *overview) runNotes() (notes []string) {
	var repeats []int
	var left index.Group
	for _, g := range o.rows() {
		repeats = append(repeats, len(g.Cells))
		left.Cells = append(left.Cells, slices.DeleteFunc(slices.Clone(g.Cells), (*index.Cell).Conclusive)...)
	}
	notes = []string{"Each row is one run."}
	if slices.Max(repeats) > 1 {
		notes[0] = "Medians of " + rangeText(repeats, amount.Count) + " runs, or of as many as a mark names."
		o.addKey("one run", func(c draw.Canvas, at vg.Point) { drawRun(c, canvas.Blue, at) })
	}
	if len(left.Cells) > 0 {
		notes = append(notes, "Runs without numbers: "+left.Verdicts()+".")
	}
	return notes
}

// labelRows names the rows, and makes them as high as their labels need.
func (o *overview) labelRows() {
	var labels []string
	mostLines := 1
	for i, g := range o.rows() {
		lines := canvas.Wrap(history.Printable(o.table.Labels[o.first+i]), labelWidth, maxLabelLines)
		for k, line := range lines {
			if r := []rune(line); len(r) > labelWidth { // both ends of a long word may tell it from others
				lines[k] = string(r[:labelWidth/2]) + "…" + string(r[len(r)-labelWidth/2:])
			}
		}
		label := strings.Join(lines, "\n")
		if n := countVerdicts(g)[damaged]; n > 0 {
			label += " (" + amount.Count(n) + " invalid)"
		}
		labels, mostLines = append(labels, label), max(mostLines, len(lines))
	}
	o.panel.Plot.Y.Tick.Marker = canvas.LaneTicks(labels)
	o.panel.Height = float64(len(labels) * (6 + 8*mostLines))
}

// addPlot adds a column whose rows paint draws, each at its height y.
func (o *overview) addPlot(heading string, paint func(c draw.Canvas, p *plot.Plot, row int, y vg.Length)) *plot.Plot {
	p, n, grid := canvas.NewPlot(), len(o.rows()), canvas.Grid()
	p.Y.Min, p.Y.Max, p.Y.Tick.Marker = -0.5, float64(n)-0.5, plot.ConstantTicks{}
	p.Y.Width, p.Y.Tick.Width, p.Y.Tick.Length, grid.Horizontal.Color = 0, 0, 0, nil
	p.Add(painter(func(c draw.Canvas, p *plot.Plot) {
		height := c.Size().Y / vg.Length(n)
		for i, g := range o.rows() {
			top := c.Max.Y - height*vg.Length(i)
			if countVerdicts(g)[damaged] > 0 {
				canvas.FillRect(c, canvas.Mix(canvas.Red, 0.18), c.Min.X, top-height, c.Max.X, top)
			} else if i%2 == 0 {
				canvas.FillRect(c, canvas.Mix(canvas.Black, 0.045), c.Min.X, top-height, c.Max.X, top)
			}
		}
		grid.Plot(c, p)
		for i := range n {
			paint(c, p, o.first+i, c.Max.Y-height*(vg.Length(i)+0.5)+0.8) // single runs are below
		}
	}))
	o.panel.Beside, o.panel.Headings = append(o.panel.Beside, p), append(o.panel.Headings, heading)
	return p
}

// addNumbers adds a column for a measure, or for the span between two. All parts of the overview share its axis.
func (o *overview) addNumbers(heading string, names ...string) {
	var columns []matrixtable.Column
	low, high := math.Inf(1), 0.0
	for _, name := range names {
		column := o.table.ColumnOf(name)
		if column.Measure == nil {
			continue
		}
		columns = append(columns, column)
		for row, e := range column.Entries {
			for _, v := range e.Values {
				if v > 0 && !math.IsInf(v, 1) {
					low, high = min(low, v), max(high, v)
				}
			}
			if o.first <= row && row < o.end && e.MedianRun != nil {
				o.addValue(row, column.Heading, column.Measure.Unit, e)
			}
		}
	}
	if len(columns) == 0 {
		return
	}
	isLog := len(names) > 1 && high > 0
	unit, scale := columns[0].Measure.Axis(2 * high) // in seconds from 1 s on, as four digits need too much room
	if high == 0 {                                   // an axis of 1 s or 1 %
		unit, scale = columns[0].Measure.Axis(math.Inf(1))
		high = 1 / scale
	}
	p := o.addPlot(heading+" ("+unit+")", func(c draw.Canvas, p *plot.Plot, row int, y vg.Length) {
		toX, _ := p.Transforms(&c)
		drawEntries(c, columns, row, func(v float64) vg.Point {
			return vg.Point{X: toX(min(max(v*scale, p.X.Min), p.X.Max)), Y: y}
		})
	})
	if isLog {
		canvas.LogAxis(&p.X, low*scale/1.1, high*scale*1.5)
	} else {
		canvas.LinearAxis(&p.X, -0.06*high*scale, 1.15*high*scale, 5)
	}
}

func (o *overview) addValue(row int, name, unit string, e matrixtable.Entry) {
	numbers := strings.Join(sortedDecimals(e.Values), " ")
	o.tables[""] = append(o.tables[""], []string{o.table.Labels[row], name, unit, decimal(e.Median), numbers, e.Text})
	o.shown = append(o.shown, e.Text)
}

// drawEntries draws a row's median as a dot, with a line to that of a second column. Beside them it writes what the
// table says beyond the number.
func drawEntries(c draw.Canvas, columns []matrixtable.Column, row int, at func(value float64) vg.Point) {
	var medians []vg.Point
	var remark string
	runs := map[int]bool{} // by their place, as thousands of runs would make the file large
	for _, column := range columns {
		e := column.Entries[row]
		if e.MedianRun == nil {
			continue
		}
		for _, v := range e.Values {
			if place := int(at(v).X); len(e.Values) > 1 && !runs[place] {
				runs[place] = true
				drawRun(c, canvas.Blue, at(v).Sub(vg.Point{Y: 4.8}))
			}
		}
		if medians, remark = append(medians, at(e.Median)), e.Text; !math.IsInf(e.Median, 1) {
			remark = strings.TrimSpace(strings.Replace(remark, column.Measure.Format(e.Median), "", 1))
		}
	}
	if len(medians) == 0 {
		return
	}
	from, to, dot := medians[0], medians[len(medians)-1], style{color: canvas.Blue}
	if len(medians) > 1 {
		c.StrokeLines(dot.lineStyle(), medians, []vg.Point{{X: to.X, Y: to.Y - 2.5}, {X: to.X, Y: to.Y + 2.5}})
	}
	dot.mark(c, from, false)
	font, start := canvas.TextStyle(canvas.Dark), to.X+3.5
	if width := font.Width(remark); start+width > c.Max.X+6 { // the gap to the next column is free too
		start = max(c.Min.X, from.X-3.5-width)
	}
	c.FillText(font, vg.Point{X: start, Y: to.Y}, remark)
}

// countVerdicts counts a configuration's runs in the colours of passOutcomes.
func countVerdicts(g *index.Group) (n passCounts) {
	for _, c := range g.Cells {
		switch {
		case c.State == index.Finished && (c.Outcome.Run == results.StatusInvalid || c.Verdict() == results.StatusInvalid):
			n[damaged]++
		case c.Missed():
			n[failed]++
		case c.Passed():
			n[passed]++
		default:
			n[incomplete]++
		}
	}
	return n
}

// addOutcomes adds a column with a bar of each row's passes. A row without workers has a bar of its runs' verdicts.
func (o *overview) addOutcomes() {
	counts, texts := map[int]passCounts{}, map[int]string{}
	font, room := canvas.TextStyle(canvas.Black), vg.Length(0)
	for row := o.first; row < o.end; row++ {
		n, things := newPassCounts(matrixtable.Passes(o.table.Groups[row])), "passes"
		names := []string{"passed", "failed", "damaged", "incomplete"}
		if n.total() == 0 {
			n, things = countVerdicts(o.table.Groups[row]), "runs"
			names = []string{"valid", "failed", "invalid", "undecided"}
		}
		counts[row], texts[row] = n, amount.Count(n[passed])+" of "+amount.Count(n.total())+" "+things
		room = max(room, font.Width(texts[row])+3)
		for k, name := range names {
			o.addValue(row, name+" "+things, "", matrixtable.Entry{Median: float64(n[k])})
			if n[k] > 0 {
				o.addKey(name, outcomeKey(k, name).Swatch.DrawSwatch)
			}
		}
	}
	p := o.addPlot("Verification", func(c draw.Canvas, _ *plot.Plot, row int, y vg.Length) {
		right, width := c.Max.X-room, c.Size().X-room
		for k := len(passOutcomes) - 1; k >= 0; k-- {
			if share := vg.Length(counts[row][k]) / vg.Length(counts[row].total()); share > 0 {
				left := max(c.Min.X, right-max(share*width, 1.5)) // one pass among thousands stays visible
				drawOutcome(c, k, left, y-3, right, y+3)
				right = left
			}
		}
		c.FillText(font, vg.Point{X: c.Max.X - room + 3, Y: y}, texts[row])
	})
	p.X.Min, p.X.Max, p.X.Tick.Marker, p.X.Width = 0, 1, plot.ConstantTicks{}, 0
}
