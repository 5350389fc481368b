package canvas

import (
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// The marks that figures are made of. Each draws one path for all it holds, in multiples of a
// fraction of a point: a hundred thousand operations make a file of a few hundred kilobytes.

// Bands shades spans of x over the whole height, in a light grey where no colour is given.
type Bands struct {
	Spans []Span
	Color color.Color
}

// leastBand is the least width with which a span is drawn. The edges are drawn of those that are at least as wide as edged.
const (
	leastBand = vg.Length(0.8)
	edged     = vg.Length(3)
)

// A Span is from where to where on the x axis.
type Span struct{ From, To float64 }

func (b Bands) Plot(c draw.Canvas, p *plot.Plot) {
	x, _ := p.Transforms(&c)
	thin := color.Color(Grey)
	wide := color.Color(shade)
	if b.Color != nil {
		thin = b.Color
		wide = b.Color
	}
	for _, s := range b.Spans {
		x0 := x(max(s.From, p.X.Min))
		x1 := x(min(s.To, p.X.Max))
		if s.From >= p.X.Min && s.From <= p.X.Max && x1-x0 < leastBand { // a shorter one would not be seen
			FillRect(c, thin, x0-leastBand/2, c.Min.Y, x0+leastBand/2, c.Max.Y)
		} else if x1 > x0 {
			FillRect(c, wide, x0, c.Min.Y, x1, c.Max.Y)
		}
		for _, edge := range []float64{s.From, s.To} { // the shade alone is too faint to show where it begins and ends
			if edge > p.X.Min && edge < p.X.Max && x1-x0 >= edged {
				c.StrokeLine2(draw.LineStyle{Color: Grey, Width: 0.4}, x(edge), c.Min.Y, x(edge), c.Max.Y)
			}
		}
	}
}

// Verticals draws thin lines at instants.
type Verticals struct{ At []float64 }

func (v Verticals) Plot(c draw.Canvas, p *plot.Plot) {
	x, _ := p.Transforms(&c)
	for _, t := range v.At {
		if t >= p.X.Min && t <= p.X.Max {
			c.StrokeLine2(draw.LineStyle{Color: Dark, Width: 0.6, Dashes: dots}, x(t), c.Min.Y, x(t), c.Max.Y)
		}
	}
}

// Cloud draws every point as a small square. Points that would cover each other are drawn once.
type Cloud struct {
	Pts   plotter.XYs
	Color color.Color
}

// cloudSize returns the size of the points. Those of a small cloud are larger, so that they can be seen.
func cloudSize(points int) vg.Length {
	switch {
	case points < 100:
		return 2.6
	case points < 1000:
		return 1.7
	}
	return 1.1
}

func (cloud Cloud) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	const grid = 2 // cells per point of length
	type cell struct{ x, y int32 }
	seen := make(map[cell]struct{}, len(cloud.Pts))
	path := make(vg.Path, 0, 2*len(cloud.Pts))
	size := cloudSize(len(cloud.Pts))
	half := size / 2
	if liveIn(c) != nil {
		half = 0 // the page gives these lines square ends, so that zooming does not stretch them
	}
	for _, pt := range cloud.Pts {
		k := cell{int32(x(pt.X) * grid), int32(y(pt.Y) * grid)}
		if _, dup := seen[k]; dup {
			continue
		}
		seen[k] = struct{}{}
		at := vg.Point{X: vg.Length(k.x) / grid, Y: vg.Length(k.y) / grid}
		path.Move(vg.Point{X: at.X - half, Y: at.Y})
		path.Line(vg.Point{X: at.X + half, Y: at.Y})
	}
	c.SetLineStyle(draw.LineStyle{Color: cloud.Color, Width: size})
	within(c, 'g', "cloud", func() { c.Stroke(path) })
}

// Density shades cells by how many points fall into them, on a log scale.
type Density struct {
	Pts plotter.XYs // once it has been drawn, as shares of the axes
	on  bool
}

// DensityRamp goes from few to many. Even a single operation can be seen.
var DensityRamp = []color.RGBA{
	{0x31, 0x8C, 0xC1, 255}, {0x2A, 0x7D, 0xAE, 255}, {0x23, 0x6E, 0x9B, 255},
	{0x1C, 0x5F, 0x88, 255}, {0x15, 0x50, 0x75, 255}, {0x0E, 0x41, 0x62, 255},
}

const densityCell = vg.Length(1.5)

func (d *Density) Plot(c draw.Canvas, p *plot.Plot) {
	counts, w, most := d.count(c, p)
	if most == 0 {
		return
	}
	paths := make([]vg.Path, len(DensityRamp))
	for i := 0; i < len(counts); {
		level := densityLevel(counts[i], most)
		run := i
		for i++; i < len(counts) && i%w != 0 && densityLevel(counts[i], most) == level; i++ {
		}
		if level < 0 {
			continue
		}
		x0 := c.Min.X + vg.Length(run%w)*densityCell
		y0 := c.Min.Y + vg.Length(run/w)*densityCell
		// cells overlap a little, so that no seams show between them
		x1 := x0 + vg.Length(i-run)*densityCell + 0.1
		y1 := y0 + densityCell + 0.1
		q := &paths[level]
		q.Move(vg.Point{X: x0, Y: y0})
		q.Line(vg.Point{X: x1, Y: y0})
		q.Line(vg.Point{X: x1, Y: y1})
		q.Line(vg.Point{X: x0, Y: y1})
		q.Close()
	}
	for level, q := range paths {
		if len(q) > 0 {
			c.SetColor(DensityRamp[level])
			c.Fill(q)
		}
	}
}

// count returns the number of points in each cell, row by row from the bottom.
func (d *Density) count(c draw.Canvas, p *plot.Plot) (counts []int, width, most int) {
	if !d.on { // a figure is drawn in several sizes, and logarithms take their time
		for i, pt := range d.Pts {
			d.Pts[i] = plotter.XY{X: p.X.Norm(pt.X), Y: p.Y.Norm(pt.Y)}
		}
		d.on = true
	}
	width = int((c.Max.X - c.Min.X) / densityCell)
	height := int((c.Max.Y - c.Min.Y) / densityCell)
	counts = make([]int, width*height)
	for _, pt := range d.Pts {
		i := int((c.X(pt.X) - c.Min.X) / densityCell)
		j := int((c.Y(pt.Y) - c.Min.Y) / densityCell)
		if i < 0 || i >= width || j < 0 || j >= height {
			continue
		}
		counts[j*width+i]++
		most = max(most, counts[j*width+i])
	}
	return counts, width, most
}

// densityLevel returns the colour for a count, -1 for none.
func densityLevel(n, most int) int {
	if n == 0 {
		return -1
	}
	share := math.Log1p(float64(n)) / math.Log1p(float64(most))
	return min(int(share*float64(len(DensityRamp))), len(DensityRamp)-1)
}

// Rug draws a mark for each instant in a row at a fraction of the height.
type Rug struct {
	At    []float64
	Row   float64
	Color color.Color
	Mark  Mark // tick or wedge
}

func (r Rug) Plot(c draw.Canvas, p *plot.Plot) { within(c, 'g', "rug", func() { r.plot(c, p) }) }

func (r Rug) plot(c draw.Canvas, p *plot.Plot) {
	x, _ := p.Transforms(&c)
	y := c.Min.Y + (c.Max.Y-c.Min.Y)*vg.Length(r.Row)
	slices.Sort(r.At)
	last := vg.Length(math.Inf(-1))
	least := vg.Length(0.4)
	if r.Mark == MarkWedge {
		least = 1.5
	}
	var path vg.Path
	for _, t := range r.At {
		px := x(t)
		if px-last < least {
			continue
		}
		last = px
		if r.Mark == MarkWedge {
			fillWedge(c, r.Color, px, y, 2)
			continue
		}
		path.Move(vg.Point{X: px, Y: y - 2.5})
		path.Line(vg.Point{X: px, Y: y + 2.5})
	}
	c.SetLineStyle(draw.LineStyle{Color: r.Color, Width: 0.6})
	c.Stroke(path)
}

// A Series has a value for each window of x, or NaN. The first window begins where the axis does; From is where it
// would begin if it were as wide as the others.
type Series struct {
	From, Width float64
	Values      []float64
	// Edges has where each window begins, and where the last one ends, if the windows differ in width. Else it is nil.
	Edges []float64
}

// edges returns where the i-th window begins and ends on the axis.
func (s Series) edges(i int, p *plot.Plot) (from, to float64) {
	if s.Edges != nil {
		return s.Edges[i], s.Edges[i+1]
	}
	from = s.From + float64(i)*s.Width
	to = min(s.From+float64(i+1)*s.Width, p.X.Max)
	if i == 0 {
		from = p.X.Min
	}
	return from, to
}

// Steps draws a series as a line that is level within each window, and broken where there is no
// value.
type Steps struct {
	Series
	Style draw.LineStyle
}

func (s Steps) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	var path vg.Path
	drawing := false
	for i, v := range s.Values {
		from, to := s.edges(i, p)
		x0 := x(from)
		x1 := x(to)
		if math.IsNaN(v) || x1 <= x0 {
			drawing = false
			continue
		}
		py := min(max(y(v), c.Min.Y), c.Max.Y)
		if drawing {
			path.Line(vg.Point{X: x0, Y: py})
		} else {
			path.Move(vg.Point{X: x0, Y: py})
		}
		path.Line(vg.Point{X: x1, Y: py})
		drawing = true
	}
	c.SetLineStyle(draw.LineStyle{Color: White, Width: s.Style.Width + 1.2}) // an outline, which sets it apart from what lies below
	c.Stroke(path)
	c.SetLineStyle(s.Style)
	c.Stroke(path)
}

// Area fills between two series of the same windows.
type Area struct {
	Low, High Series
	Color     color.Color
}

func (a Area) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	var path vg.Path
	for i := range a.High.Values {
		lo := y(a.Low.Values[i])
		hi := y(a.High.Values[i])
		from, to := a.High.edges(i, p)
		x0 := x(from)
		x1 := x(to)
		if hi <= lo || x1 <= x0 {
			continue
		}
		path.Move(vg.Point{X: x0, Y: lo})
		path.Line(vg.Point{X: x1, Y: lo})
		path.Line(vg.Point{X: x1, Y: hi})
		path.Line(vg.Point{X: x0, Y: hi})
		path.Close()
	}
	c.SetColor(a.Color)
	c.Fill(path)
}

// Horizontal draws a level across the plot, with a label at its right end.
type Horizontal struct {
	At    float64
	Text  string
	Style draw.LineStyle
}

func (h Horizontal) Plot(c draw.Canvas, p *plot.Plot) {
	_, y := p.Transforms(&c)
	at := y(h.At)
	c.StrokeLine2(h.Style, c.Min.X, at, c.Max.X, at)
	sty := Text(SmallSize, Dark)
	sty.XAlign = draw.XRight
	sty.YAlign = draw.YBottom
	within(c, 'f', "text", func() { c.FillText(sty, vg.Point{X: c.Max.X - 2, Y: at + 1}, h.Text) })
}
