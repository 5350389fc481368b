package canvas

import (
	"cmp"
	"fmt"
	"image/color"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"
)

// A Chart is a figure of several runs, with the type, colours and margins of a run's own figures. It is as wide as a
// column of a paper, 3.3 inches, with text of 8 pt.
type Chart struct {
	Name    string // of its files
	Title   string
	Caption string
	Left    float64 // points from the left edge to the data, where labels need more than is usual
	Panels  []ChartPanel
	Width   float64  // in points; 0 for PaperWidth
	Heading string   // drawn above the panels
	Keys    []Key    // of marks that all panels share, drawn below them
	Notes   []string // drawn at the bottom, a line each
	// Across is the number of panels in a row. If it is set, the panels share their x axis, which only the lowest ones
	// label; their heights are those of the data alone; and the labels of ticks are fitted to the room.
	Across int
	// Height is that of the whole chart, in points. It needs Across. If it is 0, the panels keep their heights.
	Height float64
}

// PaperWidth is the width of all charts in points, and PaperMargin what is free on each side of the data where the y axis
// has no label.
const (
	PaperWidth  = 3.3 * 72
	PaperMargin = 9
)

// A ChartPanel is one plot, made by NewPlot, with its legend above it.
type ChartPanel struct {
	Plot     *plot.Plot
	Y        string  // label of the y axis; the plot has none of its own
	Height   float64 // in points
	Legend   []Key
	Beside   []*plot.Plot // further columns, which share the y axis of Plot
	Headings []string     // of the columns
	OwnX     bool         // it labels its x axis, because the panel below has another
}

// A Key explains one mark.
type Key struct {
	Text   string
	Color  color.Color
	Dashed bool   // a dashed line
	Block  bool   // a filled area instead of a line
	Swatch Swatch // draws the mark, if it is none of those
}

// A Swatch draws the mark of a legend's entry around a point.
type Swatch interface {
	DrawSwatch(c draw.Canvas, at vg.Point)
}

// The colours that stand for the sides of a comparison, and for what belongs to none (see
// theme.go).
var (
	ColorA, ColorB   = Blue, Vermilion
	paper            = format{width: PaperWidth, stretch: 1, left: 38, right: PaperMargin}
	paperWithoutAxis = format{width: PaperWidth, stretch: 1, left: PaperMargin, right: PaperMargin}
)

// TextStyle returns how labels within the data are set: the smaller of the two sizes in use.
func TextStyle(c color.Color) text.Style { return Text(SmallSize, c) }

// LogAxis makes the axis logarithmic, from about lo to hi.
func LogAxis(a *plot.Axis, lo, hi float64) {
	a.Scale = &LogScale{}
	a.Tick.Marker = logTicks{}
	a.Min, a.Max = logRange(lo, hi)
}

// LinearAxis marks about n round numbers.
func LinearAxis(a *plot.Axis, lo, hi float64, n int) {
	a.Min = lo
	a.Max = hi
	a.Tick.Marker = LinearTicks{n}
}

// Draw returns the chart as "svg", "pdf" or "png" (at 300 dots an inch).
func (c Chart) Draw(kind string) ([]byte, error) {
	f, in := c.figure()
	switch kind {
	case "svg":
		return f.SVG(in), nil
	case "png":
		return f.PNG(in)
	case "pdf":
		return f.PDF(in)
	}
	return nil, fmt.Errorf("draw %s: no such form: %q", c.Name, kind)
}

func (c Chart) figure() (*Figure, format) {
	in := paperWithoutAxis
	if slices.ContainsFunc(c.Panels, func(p ChartPanel) bool { return p.Y != "" }) {
		in = paper
	}
	in.left = max(in.left, vg.Length(c.Left))
	in.width = vg.Length(cmp.Or(c.Width, PaperWidth))
	return &Figure{Name: c.Name, Title: c.Title, Caption: c.Caption, chart: &c}, in
}

// ColumnWidth returns the width of the data of each of n columns of a panel, in points before the text is enlarged.
// Long labels make it less.
func (c Chart) ColumnWidth(n int) float64 {
	g := grid{cell: paper, gap: minColumnGap}
	g.cell.width = vg.Length(cmp.Or(c.Width, PaperWidth)/float64(max(1, c.Across))) / setting.enlarged
	return float64(g.columnWidth(n))
}

// Warnings returns how the chart differs from what was asked for: text that does not fit, and characters that the font
// lacks.
func (c Chart) Warnings() []string {
	_, in := c.figure()
	g := newGrid(c, smaller(in))
	var drawn recorder.Canvas
	g.draw(draw.NewCanvas(&drawn, g.width, g.height()))
	var missing []string
	face := plot.DefaultTextHandler.Cache().Lookup(setting.face, TextSize).Face
	for _, action := range drawn.Actions {
		if fill, ok := action.(*recorder.FillString); ok {
			for _, r := range fill.String {
				if glyph, _ := face.GlyphIndex(nil, r); glyph == 0 || r > math.MaxUint16 { // see pdf.Draw
					missing = append(missing, fmt.Sprintf("%#U", r))
				}
			}
		}
	}
	slices.Sort(missing)
	if len(missing) == 0 {
		return g.warnings()
	}
	return append(g.warnings(), "the font lacks "+strings.Join(slices.Compact(missing), ", ")+"; see --font")
}

func entries(keys []Key) (all []Entry) {
	for _, k := range keys {
		e := Entry{Text: k.Text, Color: k.Color, own: k.Swatch}
		switch {
		case k.Block:
			e.Mark = MarkBlock
		case k.Dashed:
			e.Mark = MarkDashes
		}
		all = append(all, e)
	}
	return all
}

// Pale returns the colour of an area whose outline has the colour given.
func Pale(c color.Color) color.Color { return Mix(c, 0.3) }

// Mix returns the share of the colour on white.
func Mix(c color.Color, share float64) color.Color {
	r, g, b, _ := c.RGBA()
	on := func(v uint32) uint8 { return uint8(255 - share*(255-float64(v>>8)) + 0.5) }
	return color.RGBA{on(r), on(g), on(b), 255}
}
