package plot

import (
	"cmp"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// Colours, dashes, shapes and hatchings tell series apart, also in black and white.
var (
	colours = [mostColours]color.Color{
		canvas.Blue, canvas.Vermilion, canvas.Green, canvas.Purple, canvas.Orange, canvas.Dark,
	}
	dashes = [mostColours][]vg.Length{nil, {3, 1.5}, {1, 1.5}, {4, 1.5, 1, 1.5}, {6, 2}, {1, 3}}
	shapes = [mostColours][]vg.Point{
		nil, // a disc
		{{X: -.9, Y: -.9}, {X: .9, Y: -.9}, {X: .9, Y: .9}, {X: -.9, Y: .9}},
		{{X: -1.2}, {Y: -1.2}, {X: 1.2}, {Y: 1.2}},
		{{X: -1.1, Y: .9}, {Y: -1.1}, {X: 1.1, Y: .9}},
		{{X: -.9, Y: -1.1}, {X: 1.1}, {X: -.9, Y: 1.1}},
		{{X: .9, Y: -1.1}, {X: -1.1}, {X: .9, Y: 1.1}},
	}
)

// A style is how a series is drawn.
type style struct {
	color       color.Color
	shape, dash int
	pattern     int  // of its bands and bars: an index of hatchings
	line        bool // its medians are joined
	plain       bool // it is a line without symbols
}

func (s style) lineStyle() draw.LineStyle {
	return draw.LineStyle{Color: s.color, Width: 0.9, Dashes: dashes[s.dash]}
}

// levelStyle is that of the horizontal line of runs that have no place on x.
func (s style) levelStyle() draw.LineStyle {
	return draw.LineStyle{Color: s.color, Width: 0.5, Dashes: dashes[s.dash]}
}

// mark draws a median; hollow where some of its runs have a warning.
func (s style) mark(c draw.Canvas, at vg.Point, hollow bool) {
	fill := func(col color.Color, r vg.Length) {
		if shapes[s.shape] == nil {
			canvas.Disc(c, col, at, r, false)
			return
		}
		var corners []vg.Point
		for _, p := range shapes[s.shape] {
			corners = append(corners, at.Add(p.Scale(r)))
		}
		c.FillPolygon(col, corners)
	}
	fill(s.color, 2.1)
	if hollow {
		fill(color.White, 1.3)
	}
}

// A swatch draws a legend's mark around a point.
type swatch func(c draw.Canvas, at vg.Point)

func (s swatch) DrawSwatch(c draw.Canvas, at vg.Point) { s(c, at) }

func (s style) key(text string) canvas.Key {
	if s.plain {
		return s.lineKey(text)
	}
	return canvas.Key{Text: text, Swatch: swatch(func(c draw.Canvas, at vg.Point) {
		if s.line {
			c.StrokeLine2(s.lineStyle(), at.X-6.5, at.Y, at.X+6.5, at.Y)
		}
		s.mark(c, at, false)
	})}
}

// drawRun draws the value of one run. It is a dot, because a dash at the end of a range would look like a cap.
func drawRun(c draw.Canvas, col color.Color, at vg.Point) {
	canvas.Disc(c, canvas.Mix(col, 0.45), at, 1.2, false)
}

// drawArrow marks a value beyond the top of the axis.
func drawArrow(c draw.Canvas, col color.Color, at vg.Point) {
	c.FillPolygon(col, []vg.Point{{X: at.X - 3, Y: at.Y - 2.5}, {X: at.X + 3, Y: at.Y - 2.5}, {X: at.X, Y: at.Y + 2.5}})
}

// drawCross crosses out a latency that leaves out unanswered operations.
func drawCross(c draw.Canvas, col color.Color, at vg.Point) {
	const r = 3.8
	line := draw.LineStyle{Color: col, Width: 0.7}
	c.StrokeLine2(line, at.X-r, at.Y-r, at.X+r, at.Y+r)
	c.StrokeLine2(line, at.X-r, at.Y+r, at.X+r, at.Y-r)
}

// drawRing circles the median of an outage that is only a gap.
func drawRing(c draw.Canvas, col color.Color, at vg.Point) {
	c.SetLineDash(nil, 0)
	canvas.Disc(c, col, at, 4.4, true)
}

// drawFrame frames an unclear median.
func drawFrame(c draw.Canvas, col color.Color, at vg.Point) {
	const r = 4.6
	c.StrokeLines(draw.LineStyle{Color: col, Width: 0.5}, []vg.Point{
		{X: at.X - r, Y: at.Y - r}, {X: at.X + r, Y: at.Y - r}, {X: at.X + r, Y: at.Y + r}, {X: at.X - r, Y: at.Y + r},
		{X: at.X - r, Y: at.Y - r},
	})
}

// drawBar draws an interval, which has caps, or a range, which has none.
func drawBar(c draw.Canvas, col color.Color, x, low, high vg.Length, interval bool) {
	line := draw.LineStyle{Color: col, Width: 0.7}
	c.StrokeLine2(line, x, low, x, high)
	if interval {
		c.StrokeLine2(line, x-1.8, low, x+1.8, low)
		c.StrokeLine2(line, x-1.8, high, x+1.8, high)
	}
}

// dots draws a series: its runs, medians and intervals, and a line that has a gap where service did not recover.
type dots struct {
	series
	style
	shift  float64   // in units of x; 0 where x has numbers
	offset vg.Length // added to the position where x has numbers
	row    int       // the line for its unanswered shares, so that those of two series do not overlap
	// latencies are those of the whole figure. They are complete only when it is drawn.
	latencies *latencyPoints
}

func (d dots) Plot(c draw.Canvas, p *plot.Plot) {
	toX, toY := p.Transforms(&c)
	y := func(v float64) vg.Length { return toY(min(max(v, p.Y.Min), p.Y.Max)) }
	lines := [][]vg.Point{nil}
	var marks []func()
	free := c.Min.X // where the last label ended
	for _, pt := range slices.SortedStableFunc(slices.Values(d.points), d.drawingOrder) {
		x := c.Min.X
		isLevel := d.x.lacksPlace(pt.x) // the marks of a horizontal line stand on the y axis
		if place := d.x.place(pt.x) + d.shift; !isLevel {
			if place < p.X.Min || place > p.X.Max {
				continue
			}
			x = toX(place) + d.offset
		}
		for _, v := range pt.values {
			if v > p.Y.Max {
				drawArrow(c, d.color, vg.Point{X: x, Y: c.Max.Y - 3})
			} else if len(pt.values) > 1 && d.x.measured == nil { // on a measured x, a run does not lie at the median
				drawRun(c, d.color, vg.Point{X: x, Y: y(v)})
			}
		}
		isInNote := pt.omits() && d.latencies.areCommon()
		if len(pt.unanswered) > 0 && !isInNote {
			free = d.drawUnanswered(c, p.Y.Tick.Label, x, free, pt.unanswered)
		}
		if pt.hasInterval() {
			drawBar(c, d.color, x, y(pt.low), y(pt.high), true)
		} else if n := len(pt.values); n > 1 {
			drawBar(c, d.color, x, y(pt.values[0]), y(pt.values[n-1]), false)
		}
		if pt.median > p.Y.Max || math.IsNaN(pt.median) {
			lines = append(lines, nil)
			continue
		}
		at := vg.Point{X: x, Y: y(pt.median)}
		if isLevel {
			c.StrokeLine2(d.levelStyle(), c.Min.X, at.Y, c.Max.X, at.Y)
		} else {
			lines[len(lines)-1] = append(lines[len(lines)-1], at)
		}
		marks = append(marks, func() { d.mark(c, at, pt.hasWarning) })
		if pt.isGap() {
			marks = append(marks, func() { drawRing(c, d.color, at) })
		}
		if pt.reading.State == measure.Unclear {
			marks = append(marks, func() { drawFrame(c, d.color, at) })
		}
		if pt.omits() && !isInNote {
			marks = append(marks, func() { drawCross(c, d.color, at) })
		}
	}
	if d.line {
		c.StrokeLines(d.lineStyle(), lines...)
	}
	for _, mark := range marks {
		mark()
	}
}

// drawingOrder sorts points from left to right. A curve over a measure keeps its order, because it may turn back.
func (d dots) drawingOrder(a, b point) int {
	if d.x.measured != nil {
		return 0
	}
	return cmp.Compare(d.x.place(a.x), d.x.place(b.x))
}

// drawUnanswered writes the largest of the unanswered shares below the "no answer" mark at x, and returns where the
// text ends. It leaves out a text that would begin before free.
func (d dots) drawUnanswered(c draw.Canvas, font draw.TextStyle, x, free vg.Length, shares []float64) vg.Length {
	text := human.In("%", 100*slices.Max(shares))
	font.Color = d.color
	font.XAlign = draw.XLeft
	font.YAlign = draw.YTop
	width := font.Width(text)
	left := max(c.Min.X, min(x-width/2, c.Max.X-width))
	if left < free {
		return free
	}
	c.FillText(font, vg.Point{X: left, Y: c.Max.Y - 6 - vg.Length(d.row)*font.Height(text)}, text)
	return left + width + 2
}
