package figure

import (
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

const stallLane = "stall"

// A stallMark is a bracket over the workers' longest stall, with its length. It is drawn in the top lane.
// The bracket is open if the stall outlasts the load, with which the time axis ends.
type stallMark struct {
	canvas.Span
	label string
	open  bool
}

// longestStall returns nil if the load had no pass.
func (v *view) longestStall() *stallMark {
	k := v.s.Kibishii
	if k == nil || k.StallFrom == nil || k.Standstill.All == nil {
		return nil
	}
	from := *k.StallFrom
	ms := *k.Standstill.All
	m := &stallMark{From: from, To: from + ms/1e3, label: "longest stall " + human.Length(ms)}
	m.open = m.To > v.end
	if m.open {
		m.label += ", past the load's end"
	}
	return m
}

func (m *stallMark) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	place := func(t float64) vg.Length { return x(min(max(t, p.X.Min), p.X.Max)) }
	x0 := place(m.From)
	x1 := place(m.To)
	at := y(p.Y.Max - 0.5)
	half := 0.35 * (y(1) - y(0))
	line := draw.LineStyle{Color: canvas.Black, Width: 0.8}
	font := canvas.TextStyle(canvas.Black)
	width := font.Width(m.label) + 2*labelPadding
	left := x1 // of the label
	switch {
	case x1+width <= c.Max.X:
	case x0-width >= c.Min.X:
		left = x0 - width
	default:
		left = (x0 + x1 - width) / 2
	}
	c.StrokeLine2(line, x0, at, x1, at)
	canvas.FillRect(c, canvas.White, left, at-half, left+width, at+half) // lines would cross the label
	c.StrokeLine2(line, x0, at-half, x0, at+half)
	if m.open { // an arrowhead
		c.StrokeLines(line, []vg.Point{{X: x1 - half, Y: at - half}, {X: x1, Y: at}, {X: x1 - half, Y: at + half}})
	} else {
		c.StrokeLine2(line, x1, at-half, x1, at+half)
	}
	c.FillText(font, vg.Point{X: left + labelPadding, Y: at + 0.6}, m.label)
}
