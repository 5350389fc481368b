package canvas

import (
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Polyline joins points. One whose Y is NaN interrupts it.
type Polyline struct {
	Pts   plotter.XYs
	Style draw.LineStyle
}

// Add adds a line apart from the others.
func (line *Polyline) Add(x0, y0, x1, y1 float64) {
	line.Pts = append(line.Pts, plotter.XY{X: x0, Y: y0}, plotter.XY{X: x1, Y: y1}, plotter.XY{Y: math.NaN()})
}

func (line Polyline) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	lines := [][]vg.Point{nil}
	for _, pt := range line.Pts {
		if at := len(lines) - 1; math.IsNaN(pt.Y) {
			lines = append(lines, nil)
		} else {
			lines[at] = append(lines[at], vg.Point{X: x(pt.X), Y: y(pt.Y)})
		}
	}
	c.StrokeLines(line.Style, lines...)
}

// Between returns the point that lies the share of the way from p to q.
func Between(p, q vg.Point, share float64) vg.Point {
	return vg.Point{X: p.X + (q.X-p.X)*vg.Length(share), Y: p.Y + (q.Y-p.Y)*vg.Length(share)}
}
