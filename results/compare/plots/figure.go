package plots

import (
	"image/color"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results/canvas"
	"github.com/reckon-bench/reckon/results/compare"
	"github.com/reckon-bench/reckon/results/measure"
)

// A figure is one measure of a group.
type figure struct {
	group   *group
	axes    Axes
	measure measure.Measure
	xs      []string
	series  []series
}

// A series is the points of one colour.
type series struct {
	value  string // on the axis of colours; "" where there is none
	points []point
}

// newFigure returns the figure; nil where no run has the measure.
func newFigure(g *group, a Axes, m measure.Measure, varying map[string][]string) *figure {
	f := &figure{group: g, axes: a, measure: m, xs: varying[a.X]}
	colours := varying[a.Colour]
	if a.Colour == "" {
		colours = []string{""}
	}
	for _, c := range colours {
		s := series{value: c}
		for _, x := range f.xs {
			var values []float64
			doubtful := false
			for _, r := range g.runs {
				if v, ok := r.Values[m.Name]; ok && valueOf(r, a.X) == x && (a.Colour == "" || valueOf(r, a.Colour) == c) {
					values, doubtful = append(values, v), doubtful || !r.Findings.Measured()
				}
			}
			if len(values) > 0 {
				p := newPoint(x, values)
				p.doubtful = doubtful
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
	f.xs = slices.DeleteFunc(slices.Clone(f.xs), func(x string) bool { // other groups may have more
		return !slices.ContainsFunc(f.series, func(s series) bool {
			return slices.ContainsFunc(s.points, func(p point) bool { return p.x == x })
		})
	})
	return f
}

// name returns the name of the figure's files: "ttr-by-failure-timeout".
func (f *figure) name() string {
	name := f.measure.Called() + " by " + f.axes.X
	if f.group.name != "" {
		name += " " + f.group.name
	}
	name = strings.Map(func(r rune) rune {
		if r == '.' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return '-'
	}, strings.ReplaceAll(name, ", ", "-"))
	return name[:min(len(name), 120)]
}

// table returns a row for each point.
func (f *figure) table() (head []string, rows [][]string) {
	head = []string{f.axes.X, f.axes.Colour, "measure", "unit", "n", "never", "median", "low", "high"}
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
	if f.axes.Colour == "" { // a column without a name, and empty
		head = slices.Delete(head, 1, 2)
		for i := range rows {
			rows[i] = slices.Delete(rows[i], 1, 2)
		}
	}
	return head, rows
}

// decimal formats a number to the microsecond.
func decimal(x float64) string {
	if !math.IsInf(x, 0) && !math.IsNaN(x) {
		x = stats.Round(x, 3)
	}
	return compare.Decimal(x)
}

// colours and marks tell series apart, also without colours.
var colours = [mostColours]color.Color{canvas.Blue, canvas.Vermilion, canvas.Green, canvas.Purple, canvas.Orange, canvas.Dark}

// place returns where a value of x lies: numbers by their size, on a log scale where they span much, and
// words side by side.
func (f *figure) place(x string) float64 {
	i := slices.Index(f.xs, x)
	if len(f.xs) < 3 || !numbers(f.xs) {
		return float64(i)
	}
	first, _ := compare.Size(f.xs[0])
	last, _ := compare.Size(f.xs[len(f.xs)-1])
	v, _ := compare.Size(x)
	if first > 0 && last/first > 3 {
		v, first, last = math.Log(v), math.Log(first), math.Log(last)
	}
	return (v - first) / (last - first) * float64(len(f.xs)-1)
}

func (f *figure) chart() canvas.Chart {
	p := canvas.NewPlot()
	most := 0.0
	for _, s := range f.series {
		for _, pt := range s.points {
			for _, v := range append(slices.Clone(pt.values), pt.high) {
				if !math.IsInf(v, 0) && !math.IsNaN(v) {
					most = max(most, v)
				}
			}
		}
	}
	unit, scale := f.measure.Axis(most)
	p.Add(canvas.Grid(), dots{f, scale})
	canvas.LinearAxis(&p.Y, 0, max(most*scale*1.12, 1e-9), 5)
	var ticks plot.ConstantTicks
	for i, called := range f.axes.called(f.xs) {
		ticks = append(ticks, plot.Tick{Value: f.place(f.xs[i]), Label: called})
	}
	p.X.Min, p.X.Max, p.X.Tick.Marker = -0.45, float64(len(f.xs))-0.55, ticks
	p.X.Label.Text = strings.ReplaceAll(f.axes.X, "-", " ")
	if f.axes.X == "failure-timeout" {
		p.X.Label.Text = "election timeout"
	}
	var legend []canvas.Key
	if f.axes.Colour != "" {
		legend = f.legend()
	}
	title := f.measure.Name
	if f.group.name != "" {
		title += ": " + f.group.name
	}
	y := f.measure.Name
	if unit != "" {
		y += " (" + unit + ")"
	}
	return canvas.Chart{
		Name: f.name(), Title: title, Caption: "Each small mark is a run, each large one a median with its 95 % interval (order statistics); a hollow mark: the machine was busy in some of its runs, or they are doubtful otherwise; a triangle at the top: service did not recover.",
		Panels: []canvas.ChartPanel{{Plot: p, Y: y, Height: 150, Legend: legend}},
	}
}

// legend explains the colours. A flag's value has the flag before it, unless the user named it.
func (f *figure) legend() (all []canvas.Key) {
	var values []string
	for _, s := range f.series {
		values = append(values, s.value)
	}
	for i, called := range f.axes.called(values) {
		if _, own := f.axes.Labels[values[i]]; !own && !isWord(f.axes.Colour) {
			called = f.axes.Colour + " " + called
		}
		all = append(all, canvas.Key{Text: called, Color: colours[i], Dashed: i%2 == 1})
	}
	return all
}

// dots draws the series: a line through the medians where x has numbers, with a gap where service did not
// recover.
type dots struct {
	*figure
	scale float64
}

func (d dots) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	beside := min(9, min(40, 0.7*(x(1)-x(0)))/vg.Length(len(d.series))) // the values of x stay apart
	for i, s := range d.series {
		shift := beside * (vg.Length(i) - vg.Length(len(d.series)-1)/2)
		line := draw.LineStyle{Color: colours[i], Width: 1}
		if i%2 == 1 {
			line.Dashes = canvas.Dashes
		}
		hollow := map[vg.Point]bool{}
		medians := [][]vg.Point{nil} // a line for each stretch in which service recovered
		for _, pt := range s.points {
			at := x(d.place(pt.x)) + shift
			for _, v := range pt.values {
				if math.IsInf(v, 1) {
					c.FillPolygon(colours[i], []vg.Point{{X: at - 3, Y: c.Max.Y - 6}, {X: at + 3, Y: c.Max.Y - 6}, {X: at, Y: c.Max.Y - 1}})
					continue
				}
				canvas.FillRect(c, canvas.Pale(colours[i]), at-2.5, y(v*d.scale)-0.6, at+2.5, y(v*d.scale)+0.6)
			}
			if !math.IsNaN(pt.low) && !math.IsInf(pt.low, 0) {
				high := c.Max.Y
				if !math.IsInf(pt.high, 0) {
					high = y(pt.high * d.scale)
				}
				c.StrokeLine2(draw.LineStyle{Color: colours[i], Width: 1.1}, at, y(pt.low*d.scale), at, high)
			}
			if last := len(medians) - 1; math.IsInf(pt.median, 0) {
				medians = append(medians, nil)
			} else {
				m := vg.Point{X: at, Y: y(pt.median * d.scale)}
				medians[last], hollow[m] = append(medians[last], m), pt.doubtful
			}
		}
		if len(d.xs) > 2 && numbers(d.xs) {
			c.StrokeLines(line, medians...)
		}
		for _, m := range slices.Concat(medians...) {
			mark(c, m, i, hollow[m])
		}
	}
}

// mark draws a disc, or a square for every other series; without a filling where some of its runs are doubtful.
func mark(c draw.Canvas, at vg.Point, i int, hollow bool) {
	const r = vg.Length(2.4)
	if i%2 == 1 {
		canvas.FillRect(c, colours[i], at.X-r, at.Y-r, at.X+r, at.Y+r)
		if hollow {
			canvas.FillRect(c, color.White, at.X-r+0.8, at.Y-r+0.8, at.X+r-0.8, at.Y+r-0.8)
		}
		return
	}
	if hollow { // the line ends at it
		canvas.Disc(c, color.White, at, r, false)
	}
	canvas.Disc(c, colours[i], at, r, hollow)
}
