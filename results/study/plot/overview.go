package plot

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// Limits of the overview: the configurations of one part, and the characters and lines of a row's label.
const (
	maxOverviewRows = 30
	labelWidth      = 40
	maxLabelLines   = 3
)

// An overview is one part of the figure that shows a matrix's table: the configurations from first up to end.
type overview struct {
	*sheet
	table      *report.Table
	first, end int
	rows       []int // their indexes in the table
	lanes      []lane
	panel      canvas.ChartPanel
	drawn      []string // the measures of the columns
	remarks    []string // what stands beside the numbers, and may need a legend
}

// A lane is a row of the table, or the heading of the section that begins with that row.
type lane struct {
	row       int
	isHeading bool
}

// DrawOverview draws the rows of a matrix's table, unless it has only one. All numbers are those of the table; the runs
// supply the caption and the warnings. It returns the paths of the SVG files, one for each part.
func DrawOverview(t *report.Table, runs []compare.Run, out string, safeCells bool) (paths []string, err error) {
	if len(t.Rows) < 2 {
		return nil, nil
	}
	if err := results.MkdirAll(out); err != nil {
		return nil, fmt.Errorf("plot: %w", err)
	}
	all := newEmptySheet(&layout{Spec: plotspec.WithPanels("p50"), varying: varying(runs)}, &group{runs: runs})
	all.chart = canvas.Chart{Name: plotspec.Overview, Width: plotspec.FullWidth, Across: 1}
	all.notes = compare.FigureNotes(runs)
	all.noteConditions()
	all.explainRuns()
	n := min(len(t.Configurations), mostFigures*maxOverviewRows)
	parts := (n + maxOverviewRows - 1) / maxOverviewRows
	for i := range parts {
		o := &overview{table: t, first: i * n / parts, end: (i + 1) * n / parts}
		o.sheet = newEmptySheet(all.layout, all.group)
		o.chart = all.chart
		o.frame.remarks = all.remarks
		o.isOverview = true
		o.layOut()
		if i > 0 {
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

func (o *overview) hasClosedLoop() bool { return slices.ContainsFunc(o.group.runs, isClosedLoop) }

func (o *overview) layOut() {
	o.addLanes()
	o.addNumbers("Latency of answers,\np50 to p99", "p50", "p99")
	if o.hasClosedLoop() {
		o.addNumbers("Throughput", plotspec.Throughput)
	}
	o.addMissedSLO()
	o.addNumbers("Outage", measure.Outage)
	if o.table.HidesOutageOfAll {
		o.addNumbers("Outage of\nall clients", "outage of all clients")
	}
	o.addNumbers("Workers' longest\nstall", report.Stall)
	o.addOutcomes()
	o.tables = map[string][][]string{"": o.drawnTable()}
	o.panel.Beside[len(o.panel.Beside)-1].Add(painter(o.drawHeadings))
	o.panel.Plot = o.panel.Beside[0]
	o.panel.Beside = o.panel.Beside[1:]
	o.labelRows()
	o.chart.Panels = []canvas.ChartPanel{o.panel}
	o.chart.Title = "Latency, missed SLO, outages and verification of each configuration"
	if n := len(o.table.Configurations); o.end-o.first < n {
		o.chart.Title += fmt.Sprintf(": %d to %d of %s", o.first+1, o.end, human.Count(n))
	}
	legend := strings.Join(
		slices.Concat(timingNotes(o.group.runs), o.runNotes(), report.MarkLegends(o.remarks), o.explanations), " ")
	o.explanations = []string{legend}
	o.chart.Notes = []string{strings.TrimSpace(legend + " " + o.noticeLine())}
	o.chart.Caption = strings.Join(slices.Concat([]string{o.chart.Title + ".", legend}, o.notes), " ")
}

// addLanes selects the part's rows, and puts a heading before each section.
func (o *overview) addLanes() {
	var section report.Section
	for i, row := range o.table.Rows {
		if row.Configuration < o.first || row.Configuration >= o.end {
			continue
		}
		if row.Section != section {
			section = row.Section
			o.lanes = append(o.lanes, lane{row: i, isHeading: true})
		}
		o.rows = append(o.rows, i)
		o.lanes = append(o.lanes, lane{row: i})
	}
}

// runNotes says how many runs a row has, how many it leaves out, and what its label leaves out.
func (o *overview) runNotes() (notes []string) {
	var repeats []int
	var left index.Group
	for _, g := range o.table.Configurations[o.first:o.end] {
		repeats = append(repeats, len(g.Cells))
		left.Cells = append(left.Cells, slices.DeleteFunc(slices.Clone(g.Cells), report.IsDrawn)...)
	}
	notes = []string{"Each row is one run."}
	if slices.Max(repeats) > 1 {
		notes[0] = "Medians of " + rangeText(repeats, human.Count) + " runs, or of as many as a row names."
		o.addKey("one run", func(c draw.Canvas, at vg.Point) { drawRun(c, canvas.Blue, at) })
	}
	if len(left.Cells) > 0 {
		notes = append(notes, "Runs without numbers: "+left.Verdicts()+".")
	}
	isUnnamed := func(row int) bool { return o.table.Rows[row].Cells[0].Label == "" }
	if o.table.Usual != "" && slices.ContainsFunc(o.rows, isUnnamed) {
		notes = append(notes, "Unless a row says otherwise: "+history.Printable(o.table.Usual)+".")
	}
	return notes
}

// labelRows names the rows, and makes them as high as their labels need.
func (o *overview) labelRows() {
	labels := make([]string, len(o.lanes))
	var peers []string
	for _, row := range o.table.Rows {
		peers = append(peers, history.Printable(row.Label))
	}
	mostLines := 1
	for i, l := range o.lanes {
		if !l.isHeading {
			labels[i] = rowLabel(o.table.Rows[l.row], peers)
			mostLines = max(mostLines, 1+strings.Count(labels[i], "\n"))
		}
	}
	o.panel.Plot.Y.Tick.Marker = canvas.LaneTicks(labels)
	o.panel.Height = float64(len(labels) * (6 + 8*mostLines))
}

// rowLabel returns the wrapped label, with the number of runs that were invalid, or else did not meet a threshold.
func rowLabel(row report.Row, peers []string) string {
	wrap := func(text string) []string { return canvas.Wrap(text, labelWidth, math.MaxInt) }
	fits := func(text string) bool {
		lines := wrap(text)
		isWide := func(line string) bool { return utf8.RuneCountInString(line) > labelWidth }
		return len(lines) <= maxLabelLines && !slices.ContainsFunc(lines, isWide)
	}
	label := strings.Join(wrap(human.Elide(history.Printable(row.Label), peers, fits)), "\n")
	n := countVerdicts(row.Group)
	unknown := n[incomplete] - countChecks(row.Group)[incomplete]
	switch {
	case n[damaged] > 0:
		label += " (" + human.Count(n[damaged]) + " invalid)"
	case n[failed] > 0:
		label += "\n(" + human.Count(n[failed]) + " missed a threshold)"
	case unknown > 0:
		label += "\n(threshold unknown in " + human.Count(unknown) + ")"
	}
	return label
}

// laneArea returns the part of a column that belongs to the lane with index i.
func (o *overview) laneArea(c draw.Canvas, i int) draw.Canvas {
	height := c.Size().Y / vg.Length(len(o.lanes))
	c.Max.Y -= height * vg.Length(i)
	c.Min.Y = c.Max.Y - height
	return c
}

// drawHeadings draws the sections' headings, from the figure's left edge to the end of its last column c.
func (o *overview) drawHeadings(c draw.Canvas, _ *plot.Plot) {
	const left = 3
	font := canvas.Text(canvas.TextSize+1, canvas.Black)
	for i, l := range o.lanes {
		if !l.isHeading {
			continue
		}
		section := o.table.Rows[l.row].Section
		bottom := o.laneArea(c, i).Min.Y
		c.StrokeLine2(draw.LineStyle{Color: canvas.Dark, Width: 0.5}, left, bottom, c.Max.X, bottom)
		c.FillText(font, vg.Point{X: left, Y: bottom + 7.5}, section.Topology)
		start := left + font.Width(section.Topology) + 6
		details := canvas.Fit(o.sectionDetails(section), c.Max.X-start)
		c.FillText(canvas.TextStyle(canvas.Dark), vg.Point{X: start, Y: bottom + 6.5}, details)
	}
}

// addPlot adds a column whose rows paint draws, each at its height y.
func (o *overview) addPlot(heading string, paint func(c draw.Canvas, p *plot.Plot, row int, y vg.Length)) *plot.Plot {
	p := canvas.NewPlot()
	p.Y.Min = -0.5
	p.Y.Max = float64(len(o.lanes)) - 0.5
	p.Y.Tick.Marker = plot.ConstantTicks{}
	p.Y.Width = 0
	p.Y.Tick.Width = 0
	p.Y.Tick.Length = 0
	grid := canvas.Grid()
	grid.Horizontal.Color = nil
	p.Add(painter(func(c draw.Canvas, p *plot.Plot) {
		for i, l := range o.lanes {
			area := o.laneArea(c, i)
			switch {
			case l.isHeading:
				continue
			case countVerdicts(o.table.Rows[l.row].Group)[damaged] > 0:
				canvas.FillRect(c, canvas.Mix(canvas.Red, 0.18), c.Min.X, area.Min.Y, c.Max.X, area.Max.Y)
			case l.row%2 == 0:
				canvas.FillRect(c, canvas.Mix(canvas.Black, 0.045), c.Min.X, area.Min.Y, c.Max.X, area.Max.Y)
			}
			grid.Plot(area, p)
			paint(c, p, l.row, area.Center().Y+0.8) // single runs are below
		}
	}))
	o.panel.Beside = append(o.panel.Beside, p)
	o.panel.Headings = append(o.panel.Headings, heading)
	return p
}
