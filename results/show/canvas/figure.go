package canvas

import (
	"bytes"
	"cmp"
	"fmt"
	"html"
	"image/color"
	"math"
	"regexp"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Figure is panels above each other whose data begin and end at the same x.
type Figure struct {
	Name    string // of its files
	Title   string
	Caption string // says what is to be seen, and how it was measured
	Note    string // drawn below the panels
	Panels  []Panel
	Faults  []Label // named above the first panel
	Leaders []Label // and below those
	Wide    bool    // has no version for a column
	Across  int     // it is so many diagrams side by side, and as wide as they are; 0 where it is a plot
	Narrow  *Figure // the same for a narrow page, where that is not the same in a column
	Check   int     // the number of the check that it is evidence of, from 1; 0 for none

	DiagramWidth vg.Length // of each of the diagrams, whose heights are then not stretched; 0 for the usual one

	chart *Chart // if set, it is drawn in place of the panels
}

// A Panel is one plot with its legend above it.
type Panel struct {
	Plot   *plot.Plot
	Y      string    // label of the y axis; the plot has none of its own, which would move the data
	Height vg.Length // of all of it but the legend, in a column
	Legend []Entry
}

// A Label is put above the data, at an instant or over a span of x.
type Label struct {
	From, To float64 // in units of x; equal for an instant
	Text     string
}

// An Entry explains one mark.
type Entry struct {
	Text  string
	Mark  Mark
	Color color.Color
	own   Swatch // drawn in place of Mark
}

// Mark is how an entry's swatch is drawn.
type Mark int

const (
	MarkLine Mark = iota
	MarkDashes
	MarkDots
	MarkBlock
	MarkTick
	MarkWedge
	MarkPoints
	MarkCrossed // a block with a cross in it
	MarkHollow  // a block's outline
	MarkDisc
)

const (
	legendHeight   = vg.Length(11)
	headlineHeight = vg.Length(10)
	pngDPI         = 300
)

// height returns what the figure needs in the format.
func (f *Figure) height(in format) vg.Length {
	if f.chart != nil {
		return newGrid(*f.chart, in).height()
	}
	h := headlineHeight*vg.Length(len(f.headlines(in))) + 2
	for _, p := range f.Panels {
		h += p.Height * in.stretch
		h += legendHeight * vg.Length(len(p.rows(in)))
	}
	return h + textHeight(f.noteLines(in))
}

// noteLines returns the note, wrapped to the figure's width.
func (f *Figure) noteLines(in format) []string {
	if f.Note == "" {
		return nil
	}
	lines, _ := wrapToWidth(f.Note, SmallSize, in.width-in.left-2)
	return lines
}

// draw draws the figure.
func (f *Figure) draw(c draw.Canvas, in format) {
	if f.chart != nil {
		newGrid(*f.chart, in).draw(c)
		return
	}
	top := c.Max.Y - 2
	for i, p := range f.Panels {
		for _, row := range p.rows(in) {
			drawLegend(c, top-legendHeight/2, row, in)
			top -= legendHeight
		}
		head := top
		if i == 0 {
			top -= headlineHeight * vg.Length(len(f.headlines(in)))
		}
		bottom := top - p.Height*in.stretch
		data := p.draw(c, bottom, top, in)
		if i == 0 {
			for k, row := range f.headlines(in) {
				row.draw(c, data.Min.X, head-headlineHeight*(vg.Length(k)+0.5))
			}
		}
		top = bottom
	}
	drawLines(c, Text(SmallSize, Dark), vg.Point{X: c.Min.X + in.left, Y: top}, f.noteLines(in))
}

// draw draws the panel between bottom and top, and returns where its data are.
func (p Panel) draw(c draw.Canvas, bottom, top vg.Length, in format) draw.Canvas {
	area := c
	area.Min.Y = bottom
	area.Max.Y = top - 2
	area = alignedCanvas(p.Plot, area, in)
	data := p.Plot.DataCanvas(area)
	if l := liveIn(c); l != nil {
		l.panel(data.Rectangle)
	}
	p.Plot.Draw(area)
	sty := Text(TextSize, Black)
	sty.Rotation = math.Pi / 2
	sty.XAlign = draw.XCenter
	sty.YAlign = draw.YTop
	c.FillText(sty, vg.Point{X: c.Min.X + 1, Y: (data.Min.Y + data.Max.Y) / 2}, p.Y)
	return data
}

// alignedCanvas returns the canvas on which the plot's data fill the format's width exactly.
func alignedCanvas(p *plot.Plot, c draw.Canvas, in format) draw.Canvas {
	area := c
	for range 2 { // the second round mends what moved tick labels change
		data := p.DataCanvas(area)
		area.Min.X += c.Min.X + in.left - data.Min.X
		area.Max.X += c.Max.X - in.right - data.Max.X
	}
	return area
}

// diagram is the width of one of several diagrams side by side, and around what is free beside them.
const (
	diagram = vg.Length(165)
	around  = vg.Length(4)
)

// fittedFormat returns the format for the figure, which is narrower for one that is diagrams.
func (f *Figure) fittedFormat(in format) format {
	if f.Across > 0 {
		in.width = min(in.width, cmp.Or(f.DiagramWidth, diagram)*vg.Length(f.Across)+2*around)
		in.left = around
		in.right = around
	}
	if f.DiagramWidth > 0 {
		in.stretch = 1
	}
	return in
}

// SVG returns the figure as a document of its own, with its title and caption for screen readers.
func (f *Figure) SVG(in format) []byte {
	in = f.fittedFormat(smaller(in))
	w := in.width
	h := f.height(in)
	canvas := vgsvg.NewWith(vgsvg.UseWH(w, h))
	c := draw.NewCanvas(canvas, w, h)
	f.draw(c, in)
	svg := string(plainFonts([]byte(history.Printable(drawnBytes(canvas)))))
	if setting.enlarged != 1 {
		size := fmt.Sprintf(`width="%.5gpt" height="%.5gpt" viewBox`, (w * setting.enlarged).Points(), (h * setting.enlarged).Points())
		svg = strings.Replace(svg, svgSize.FindString(svg), size, 1)
	}
	said := fmt.Sprintf("<title>%s</title><desc>%s</desc>\n<g ", html.EscapeString(history.Printable(f.Title)), html.EscapeString(history.Printable(f.Caption)))
	svg = strings.Replace(svg, "<svg ", `<svg role="img" `, 1)
	return []byte(strings.Replace(svg, "<g ", said, 1))
}

var fontStyle = regexp.MustCompile(`font-family:[^;"]*;font-variant:normal;font-weight:normal;font-style:normal;?`)

var textElement = regexp.MustCompile(`style="font-size:([0-9.]+)px([^>]*)>([^<]{2,})</text>`)

// plainFonts names the font once for all of the document, with substitutes, and says how wide each
// text is: a substitute that runs wider is squeezed, not written over its neighbour.
func plainFonts(svg []byte) []byte {
	svg = fontStyle.ReplaceAll(svg, nil)
	svg = textElement.ReplaceAllFunc(svg, func(e []byte) []byte {
		m := textElement.FindSubmatch(e)
		size, err := strconv.ParseFloat(string(m[1]), 64)
		if err != nil {
			return e
		}
		width := Text(size, Black).Width(html.UnescapeString(string(m[3])))
		return fmt.Appendf(nil, `textLength="%.4g" lengthAdjust="spacingAndGlyphs" %s`, width.Points(), e)
	})
	return bytes.Replace(svg, []byte("<svg "), []byte(`<svg font-family="`+setting.families+`" `), 1)
}

var (
	svgSize  = regexp.MustCompile(`width="[^"]*" height="[^"]*" viewBox`)
	svgSpace = regexp.MustCompile(`\s+xmlns(:xlink)?="[^"]*"`)
)

// PDF returns the figure as a document of one page.
func (f *Figure) PDF(in format) ([]byte, error) {
	in = f.fittedFormat(smaller(in))
	w := in.width
	h := f.height(in)
	by := setting.enlarged
	b, err := drawPDF(w*by, h*by, func(c draw.Canvas) {
		c.Scale(float64(by), float64(by))
		f.draw(draw.NewCanvas(c.Canvas, w, h), in)
	})
	if err != nil {
		return nil, fmt.Errorf("draw %s: %w", f.Name, err)
	}
	return b, nil
}

// PNG returns the figure at 300 dots an inch.
func (f *Figure) PNG(in format) ([]byte, error) {
	in = f.fittedFormat(smaller(in))
	b, err := drawPNG(in.width, f.height(in), int(pngDPI*setting.enlarged), func(c draw.Canvas) { f.draw(c, in) })
	if err != nil {
		return nil, fmt.Errorf("draw %s: %w", f.Name, err)
	}
	return b, nil
}
