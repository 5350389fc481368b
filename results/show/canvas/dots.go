package canvas

import (
	"image/color"
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// A Dot is one result. On a page it links to its report.
type Dot struct {
	X, Y       float64
	Link, Text string
	Shape      Shape
	Hollow     bool // its measurements have a warning
}

// Shape is how a dot is drawn, so that what it stands for can be seen without colours.
type Shape int

const (
	Round   Shape = iota
	Diamond       // an invalid run
	Wedge         // a run in which service did not recover
	Square        // a run that neither passed nor failed
)

// A DotPlot draws each by itself.
type DotPlot []Dot

func (d DotPlot) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	const r = vg.Length(2)
	for _, dot := range d {
		at := vg.Point{X: x(dot.X), Y: y(dot.Y)}
		drawLink(c, dot.Link, dot.Text, func() {
			switch dot.Shape {
			case Diamond:
				c.FillPolygon(Vermilion, []vg.Point{{X: at.X - r - 1, Y: at.Y}, {X: at.X, Y: at.Y + r + 1}, {X: at.X + r + 1, Y: at.Y}, {X: at.X, Y: at.Y - r - 1}})
			case Square:
				c.SetColor(Orange)
				c.Fill(vg.Rectangle{Min: at.Sub(vg.Point{X: r, Y: r}), Max: at.Add(vg.Point{X: r, Y: r})}.Path())
			case Wedge:
				fillWedge(c, Vermilion, at.X, at.Y, r+1)
			default:
				Disc(c, Blue, at, r, dot.Hollow)
			}
		})
	}
}

// Disc draws a disc, or a ring in its place.
func Disc(c draw.Canvas, of color.Color, at vg.Point, radius vg.Length, hollow bool) {
	c.SetColor(of)
	if !hollow {
		c.Fill(Circle(at, radius))
		return
	}
	c.SetLineWidth(0.8)
	c.Stroke(Circle(at, radius-0.4))
}

// Circle returns the outline of a disc.
func Circle(at vg.Point, radius vg.Length) (p vg.Path) {
	p.Move(vg.Point{X: at.X + radius, Y: at.Y})
	p.Arc(at, radius, 0, 2*math.Pi)
	p.Close()
	return p
}

// Never makes room at the end of an axis for what has no value because it did not end, and returns where that is.
func Never(a *plot.Axis) float64 {
	at := a.Max + 0.12*(a.Max-a.Min)
	end := a.Max + 0.2*(a.Max-a.Min)
	if _, log := a.Scale.(*LogScale); log {
		at = a.Max * math.Pow(a.Max/a.Min, 0.2)
		end = a.Max * math.Pow(a.Max/a.Min, 0.26)
	}
	tick := plot.Tick{Value: at, Label: human.Unbounded}
	a.Tick.Marker = plot.ConstantTicks(append(a.Tick.Marker.Ticks(a.Min, a.Max), tick))
	a.Max = end
	return at
}
