package plot

import (
	"image/color"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/results/show/canvas"
)

// hatchings has the angles of the lines that fill each series' areas, in degrees. The first series has a flat tint.
var hatchings = [mostColours][]float64{nil, {45}, {135}, {90}, {0}, {45, 135}}

// A rangeStep is the range of the runs' values along a part of the x axis.
type rangeStep struct {
	canvas.Span
	runs            int     // how many have a value
	lowest, highest float64 // NaN if none has
}

// A band fills each step from its lowest to its highest value.
type band struct {
	steps []rangeStep
	style style
}

func (b band) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	var upper, lower []vg.Point
	fill := func() { // one polygon, because neighbouring rectangles would show seams
		slices.Reverse(lower)
		b.style.fillBand(c, append(upper, lower...))
		upper = nil
		lower = nil
	}
	for _, step := range b.steps {
		from := max(step.From, p.X.Min)
		to := min(step.To, p.X.Max)
		if step.runs == 0 {
			fill()
		} else if from < to {
			top := y(clampY(p, step.highest))
			bottom := y(clampY(p, step.lowest))
			upper = append(upper, vg.Point{X: x(from), Y: top}, vg.Point{X: x(to), Y: top})
			lower = append(lower, vg.Point{X: x(from), Y: bottom}, vg.Point{X: x(to), Y: bottom})
		}
	}
	fill()
}

// bandTint is transparent, so that other bands show through it.
func bandTint(c color.Color) color.Color {
	pale := color.NRGBAModel.Convert(c).(color.NRGBA)
	pale.A = 72
	return pale
}

// bandInk is the colour of a band's outline and hatching. It is paler than the series' line.
func bandInk(c color.Color) color.Color { return canvas.Mix(c, 0.6) }

// fillBand draws an area with the series' pattern and an outline. In grey, these tell it from other bands and from the
// shade of a fault.
func (s style) fillBand(c draw.Canvas, polygon []vg.Point) {
	if len(polygon) == 0 {
		return
	}
	if hatchings[s.pattern] == nil {
		c.FillPolygon(bandTint(s.color), polygon)
	}
	for _, angle := range hatchings[s.pattern] {
		canvas.Hatch(c, bandInk(s.color), angle, polygon)
	}
	strokeOutline(c, draw.LineStyle{Color: bandInk(s.color), Width: 0.25}, polygon)
}

// fillBar draws a bar in the series' colour, with its pattern in white.
func (s style) fillBar(c draw.Canvas, polygon []vg.Point) {
	c.FillPolygon(s.color, polygon)
	for _, angle := range hatchings[s.pattern] {
		canvas.Hatch(c, canvas.White, angle, polygon)
	}
}

// barStyle returns the style of the bars of the ith colour.
func barStyle(i int) style { return style{color: colours[i], pattern: i} }

func strokeOutline(c draw.Canvas, line draw.LineStyle, polygon []vg.Point) {
	c.StrokeLines(line, slices.Concat(polygon, polygon[:1]))
}

func rectangle(left, bottom, right, top vg.Length) []vg.Point {
	return []vg.Point{{X: left, Y: bottom}, {X: right, Y: bottom}, {X: right, Y: top}, {X: left, Y: top}}
}

// drawBandKey draws a piece of the series' band around a point of the legend.
func (s style) drawBandKey(c draw.Canvas, at vg.Point) {
	s.fillBand(c, rectangle(at.X-6, at.Y-3.5, at.X+6, at.Y+3.5))
}
