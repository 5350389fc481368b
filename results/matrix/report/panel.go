package report

import (
	"cmp"
	"html/template"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/internal/result/matrixtable"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/canvas"
	"github.com/reckon-bench/reckon/results/matrix"
	"github.com/reckon-bench/reckon/results/matrix/index"
)

// A panel is one of the small multiples: the values that are fixed in it, and a row for each value
// of the dimension that varies most.
type panel struct {
	Title []string // a part for each dimension
	rows  []panelRow
}

type panelRow struct {
	label string
	group *index.Group
}

// byName is the row dimension of a single panel that has all configurations.
const byName = "configuration"

// rowDimension returns the dimension whose values are the rows of a panel: the one with the most
// values, and among equals the fault, which is what most people compare. It is byName if at least half
// of the configurations have names.
func rowDimension(x *index.Index, groups []*index.Group) string {
	unnamed := slices.DeleteFunc(slices.Clone(groups), func(g *index.Group) bool { return g.Cells[0].Label != "" })
	if 2*len(unnamed) <= len(groups) {
		return byName
	}
	row, most := "fault", 1
	for _, d := range x.Dimensions {
		if n := len(d.Values); n > most || n == most && d.Name == "fault" {
			row, most = d.Name, n
		}
	}
	return row
}

// panels returns the groups arranged in panels.
func panels(x *index.Index, groups []*index.Group) (all []*panel) {
	by := map[string]*panel{}
	row := rowDimension(x, groups)
	for _, g := range groups {
		c := g.Cells[0]
		var title []string
		for _, d := range x.Dimensions {
			if l := d.Label(c.Cell); l != "" && d.Name != row {
				title = append(title, l)
			}
		}
		label, _ := c.Value(row)
		if row == byName {
			label, title = cmp.Or(c.Label, strings.Join(title, " ")), nil
		}
		name := strings.Join(title, " ")
		p := by[name]
		if p == nil {
			p = &panel{Title: title}
			by[name], all = p, append(all, p)
		}
		p.rows = append(p.rows, panelRow{label, g})
	}
	if len(all) == 1 && len(all[0].Title) == 0 && row != byName {
		all[0].Title = slices.DeleteFunc(x.Cells[0].Words.List(), func(w string) bool { return w == all[0].rows[0].label })
	}
	return all
}

// Sizes of a panel in points.
const (
	rowHeight  = 12
	axisHeight = 29
	labelMost  = 22 // characters
)

// A scale is the logarithmic axis that all panels of one metric share.
type scale struct {
	lo, hi float64
	never  bool // some runs did not recover; they are drawn at the end of the axis
	label  float64
}

// lowest is the smallest value that a logarithmic axis shows.
const lowest = 0.01

// newScale returns the scale that holds all values of the measure.
func newScale(ps []*panel, m *matrixtable.Measure) (s scale) {
	s.lo, s.hi = math.Inf(1), math.Inf(-1)
	for _, p := range ps {
		for _, r := range p.with(m).rows {
			s.label = max(s.label, canvas.Text(canvas.TextSize, canvas.Black).Width(r.label).Points()+8)
			for _, c := range r.group.Cells {
				if x := m.Value(c); math.IsInf(x, 1) {
					s.never = true
				} else {
					s.lo, s.hi = min(s.lo, max(x, lowest)), max(s.hi, x, lowest)
				}
			}
		}
	}
	if math.IsInf(s.lo, 1) {
		s.lo, s.hi = 1, 10
	}
	if s.lo, s.hi = canvas.LogRange(s.lo, s.hi); s.hi < 4*s.lo { // a narrower range would make noise look like a difference
		s.lo, s.hi = canvas.LogRange(s.lo/2, s.hi*2)
	}
	return s
}

// with returns the panel with only the conclusive runs that have the measure, and with its labels as they are drawn.
func (p *panel) with(m *matrixtable.Measure) *panel {
	out := &panel{Title: p.Title}
	lacksValue := func(c *index.Cell) bool { return !c.Conclusive() || math.IsNaN(m.Value(c)) }
	for _, r := range p.rows {
		if cells := slices.DeleteFunc(slices.Clone(r.group.Cells), lacksValue); len(cells) > 0 {
			out.rows = append(out.rows, panelRow{shortened(r.label) + m.Marks(cells...), &index.Group{Cells: cells}})
		}
	}
	return out
}

// draw returns the panel as SVG: a row for each configuration, a dot for each run that links to
// its report, and a bar at the median.
func (p *panel) draw(s scale, m *matrixtable.Measure, dims []matrix.Dimension) template.HTML {
	plot := canvas.NewPlot()
	unit, _ := m.Axis(0)
	plot.X.Label.Text = m.Heading + " (" + unit + ")"
	canvas.LogAxis(&plot.X, s.lo, s.hi)
	never := math.Inf(1)
	if s.never {
		never = canvas.Never(&plot.X)
	}
	var labels []string
	var dots canvas.DotPlot
	medians := canvas.Polyline{Style: canvas.LineStyle(canvas.Entry{Color: canvas.Black})}
	for i, r := range p.rows {
		y := float64(len(p.rows) - 1 - i)
		labels, dots = append(labels, r.label), append(dots, r.dots(m, y, never, dims)...)
		var values []float64
		for _, c := range r.group.Cells {
			values = append(values, max(m.Value(c), lowest))
		}
		if median := stats.Median(values); len(values) >= 3 && !math.IsInf(median, 1) {
			medians.Add(median, y-0.4, median, y+0.4)
		}
	}
	plot.Y.Min, plot.Y.Max, plot.Y.Tick.Marker = -0.6, float64(len(p.rows))-0.4, canvas.LaneTicks(labels)
	plot.Add(canvas.Grid(), dots, medians)
	return template.HTML(canvas.Chart{
		Title: strings.Join(p.Title, " "), Left: s.label,
		Panels: []canvas.ChartPanel{{Plot: plot, Height: float64(rowHeight*len(p.rows) + axisHeight)}},
	}.Inline())
}

// dots returns the runs of a row. Those with an unbounded value stand at never.
func (r panelRow) dots(m *matrixtable.Measure, y, never float64, dims []matrix.Dimension) (all canvas.DotPlot) {
	for i, c := range r.group.Cells {
		d := canvas.Dot{
			X: max(m.Value(c), lowest), Y: y, Link: link(c), Text: c.Title(dims) + ": " + m.Describe(c),
			Hollow: !c.Findings().Measured(),
		}
		if len(r.group.Cells) > 3 { // many would hide each other
			d.Y += 0.07 * float64(i%5-2)
		}
		switch {
		case math.IsInf(d.X, 1):
			d.X, d.Shape, d.Text = never, canvas.Wedge, c.Title(dims)+": service did not recover before the load ended"
		case c.Worst() == results.StatusInvalid:
			d.Shape = canvas.Diamond
		}
		all = append(all, d)
	}
	return all
}

// shortened returns a long label without its middle, as both its beginning and its end may
// distinguish it.
func shortened(label string) string {
	r := []rune(label)
	if len(r) <= labelMost {
		return label
	}
	return string(r[:labelMost/2]) + "…" + string(r[len(r)-labelMost/2+1:])
}

// link returns the path from the page to the run: to its report, else to its directory, or to its
// log where it left no summary.
func link(c *index.Cell) string {
	to := index.CellsDir + "/" + c.Name + "/"
	if c.Outcome != nil && c.Outcome.Report {
		to += "report.html"
	} else if c.Outcome != nil && c.Outcome.Metrics == nil {
		to = index.LogsDir + "/" + c.Name + ".log"
	}
	return to
}
