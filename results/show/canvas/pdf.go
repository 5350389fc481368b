package canvas

import (
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"math"
	"regexp"
	"strings"
	"unicode"

	"codeberg.org/go-pdf/fpdf"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// drawPDF returns a document of one page of that size, with its fonts embedded, as publishers require. The same drawing
// gives the same bytes. Characters beyond U+FFFF are drawn as missing ones.
func drawPDF(w, h vg.Length, drawing func(draw.Canvas)) (document []byte, err error) {
	defer func() {
		if p := recover(); p != nil { // fpdf does not check the tables of a font
			err = fmt.Errorf("draw a PDF: %v", p)
		}
	}()
	doc := fpdf.NewCustom(&fpdf.InitType{UnitStr: "pt", Size: fpdf.SizeType{Wd: w.Points(), Ht: h.Points()}})
	doc.SetCatalogSort(true)
	doc.SetCreator(creator, false)
	doc.AddPage()
	c := &canvas{doc: doc, height: h, widths: []vg.Length{0}, fonts: map[string]bool{}}
	c.Push() // fpdf allows transformations only in a saved state
	vg.Initialize(c)
	drawing(draw.NewCanvas(c, w, h))
	c.Pop()
	var b bytes.Buffer
	if err := doc.Output(&b); err != nil {
		return nil, err
	}
	// Blanks in place of dates keep the document's offsets.
	blank := func(date []byte) []byte { return bytes.Repeat([]byte{' '}, len(date)) }
	return dates.ReplaceAllFunc(b.Bytes(), blank), nil
}

var dates = regexp.MustCompile(`/(Creation|Mod)Date \(D:[^)]*\)`)

// canvas implements vg.Canvas. It replaces gonum's vgpdf, whose text is limited to Windows-1252.
type canvas struct {
	doc    *fpdf.Fpdf
	height vg.Length
	widths []vg.Length     // the line width of each saved state, and then the current one
	fonts  map[string]bool // the embedded ones, by name
	images int
}

// xy converts a point to the coordinates of fpdf, which start at the top.
func (c *canvas) xy(p vg.Point) (x, y float64) { return p.X.Points(), (c.height - p.Y).Points() }

func (c *canvas) SetLineWidth(w vg.Length) {
	c.widths[len(c.widths)-1] = w
	c.doc.SetLineWidth(max(w, 0).Points())
}

func (c *canvas) SetLineDash(pattern []vg.Length, offset vg.Length) {
	var points []float64
	for _, length := range pattern {
		points = append(points, length.Points())
	}
	c.doc.SetDashPattern(points, offset.Points())
}

func (c *canvas) SetColor(col color.Color) {
	if col == nil {
		col = color.Black
	}
	n := color.NRGBAModel.Convert(col).(color.NRGBA)
	c.doc.SetFillColor(int(n.R), int(n.G), int(n.B))
	c.doc.SetDrawColor(int(n.R), int(n.G), int(n.B))
	c.doc.SetTextColor(int(n.R), int(n.G), int(n.B))
	c.doc.SetAlpha(float64(n.A)/math.MaxUint8, "Normal")
}

func (c *canvas) Rotate(radians float64) {
	sin, cos := math.Sincos(radians)
	c.doc.Transform(fpdf.TransformMatrix{A: cos, B: sin, C: -sin, D: cos})
}

func (c *canvas) Translate(p vg.Point) {
	c.doc.Transform(fpdf.TransformMatrix{A: 1, D: 1, E: p.X.Points(), F: p.Y.Points()})
}

func (c *canvas) Scale(x, y float64) { c.doc.Transform(fpdf.TransformMatrix{A: x, D: y}) }

func (c *canvas) Push() {
	c.widths = append(c.widths, c.widths[len(c.widths)-1])
	c.doc.TransformBegin()
}

func (c *canvas) Pop() {
	c.widths = c.widths[:len(c.widths)-1]
	c.doc.TransformEnd()
}

func (c *canvas) Stroke(path vg.Path) {
	if c.widths[len(c.widths)-1] > 0 { // in a PDF, 0 is the thinnest line and not none
		c.drawPath(path, "D")
	}
}

func (c *canvas) Fill(path vg.Path) { c.drawPath(path, "F") }

func (c *canvas) drawPath(path vg.Path, style string) {
	for i, step := range path {
		x, y := c.xy(step.Pos)
		switch step.Type {
		case vg.MoveComp:
			c.doc.MoveTo(x, y)
		case vg.LineComp:
			c.doc.LineTo(x, y)
		case vg.ArcComp:
			const degrees = 180 / math.Pi
			r := step.Radius.Points()
			if i == 0 {
				c.doc.MoveTo(x+r*math.Cos(step.Start), y-r*math.Sin(step.Start))
			}
			c.doc.ArcTo(x, y, r, r, 0, step.Start*degrees, (step.Start+step.Angle)*degrees)
		case vg.CurveComp:
			x0, y0 := c.xy(step.Control[0])
			x1, y1 := c.xy(step.Control[len(step.Control)-1])
			c.doc.CurveBezierCubicTo(x0, y0, x1, y1, x, y)
		case vg.CloseComp:
			c.doc.ClosePath()
		}
	}
	c.doc.DrawPath(style)
}

func (c *canvas) FillString(f font.Face, at vg.Point, text string) {
	if f.Font.Size == 0 || strings.TrimSpace(text) == "" {
		return
	}
	c.embed(f)
	c.doc.SetFont(f.Name(), "", f.Font.Size.Points())
	encodable := strings.Map(func(r rune) rune {
		if r > math.MaxUint16 {
			return unicode.ReplacementChar
		}
		return r
	}, text)
	// fpdf does not kern, so the text is scaled to the width by which it was placed.
	scale := cmp.Or(f.Width(text).Points(), 1) / cmp.Or(c.doc.GetStringWidth(encodable), 1)
	c.Push()
	c.doc.Transform(fpdf.TransformMatrix{A: scale, D: 1, E: at.X.Points(), F: at.Y.Points()})
	c.doc.Text(0, c.height.Points(), encodable)
	c.Pop()
}

// embed adds the font to the document, once.
func (c *canvas) embed(f font.Face) {
	if c.fonts[f.Name()] {
		return
	}
	c.fonts[f.Name()] = true
	var source bytes.Buffer
	if _, err := f.Face.WriteSourceTo(nil, &source); err != nil {
		c.doc.SetError(err)
	} else if bytes.HasPrefix(source.Bytes(), []byte("OTTO")) {
		c.doc.SetErrorf("embed the font %s: it has PostScript outlines; want TrueType ones", f.Name())
	}
	c.doc.AddUTF8FontFromBytes(f.Name(), "", source.Bytes())
}

func (c *canvas) DrawImage(r vg.Rectangle, img image.Image) {
	var file bytes.Buffer
	if err := png.Encode(&file, img); err != nil {
		c.doc.SetError(err)
	}
	c.images++
	name := fmt.Sprint(c.images)
	options := fpdf.ImageOptions{ImageType: "png", AllowNegativePosition: true}
	c.doc.RegisterImageOptionsReader(name, options, &file)
	x, y := c.xy(vg.Point{X: r.Min.X, Y: r.Max.Y})
	c.doc.ImageOptions(name, x, y, r.Size().X.Points(), r.Size().Y.Points(), false, options, 0, "")
}
