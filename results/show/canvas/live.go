package canvas

import (
	"encoding/json"
	"fmt"
	"html"
	"math"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// A live canvas draws for a page whose script (page.go) lets readers work with the figure: what
// belongs to a series, an entry of the legend, a label or the time axis is an SVG group of its own,
// and each panel says where its data are and which values they have.
//
//	data-d  the data of a panel, by its number     data-s  a series, by its name in the legend
//	data-k  an entry of the legend                 data-l  a label above the data: from and to, in seconds
//	data-x  a tick of the time axis                data-g  marks that zooming moves, and does not stretch
//	data-f  what zooming leaves where it is
//
// A Dot is a link.
type live struct {
	*vgsvg.Canvas
	panels []livePanel
}

// A livePanel is what the script is told of a panel.
type livePanel struct {
	Data [4]float64  `json:"d"`           // left, bottom, right, top; in points from the figure's lower left corner
	Time *[2]float64 `json:"t,omitempty"` // the seconds at the left and right edge; absent where x is no time
	Read []Readout   `json:"r,omitempty"`
}

// A Readout is what a page says of a series at the time that a reader points to.
type Readout struct {
	Name string `json:"n"`
	Unit string `json:"u,omitempty"`
	// Values are those of windows of Width seconds, the first of which begins at From; or, with At,
	// those of samples or of windows that begin there.
	From   float64     `json:"f,omitempty"`
	Width  float64     `json:"w,omitempty"`
	At     []float64   `json:"x,omitempty"`
	Values []value     `json:"v,omitempty"`
	Spans  []TimedText `json:"b,omitempty"` // in place of values
}

// A TimedText is what holds from one time to another.
type TimedText struct {
	From, To float64
	Text     string
}

// MarshalJSON writes an array of three.
func (t TimedText) MarshalJSON() ([]byte, error) {
	return json.Marshal([]any{value(t.From), value(t.To), t.Text})
}

// A value is written with five significant digits, and as null where there is none.
type value float64

func (v value) MarshalJSON() ([]byte, error) {
	if math.IsNaN(float64(v)) || math.IsInf(float64(v), 0) {
		return []byte("null"), nil
	}
	return strconv.AppendFloat(nil, float64(v), 'g', 5, 64), nil
}

// Readout returns the series as it is now for readers of a page.
func (s Series) Readout(name, unit string) Readout {
	r := Readout{Name: name, Unit: unit, From: s.From, Width: s.Width}
	for _, edge := range s.Edges {
		r.At = append(r.At, stats.Round(edge, 3))
	}
	for _, v := range s.Values {
		r.Values = append(r.Values, value(v))
	}
	return r
}

// Samples returns a series of samples for readers of a page.
func Samples(pts plotter.XYs, name, unit string) Readout {
	r := Readout{Name: name, Unit: unit}
	for _, pt := range pts {
		r.At = append(r.At, stats.Round(pt.X, 3))
		r.Values = append(r.Values, value(pt.Y))
	}
	return r
}

// A Part is a part of a plot by the name that the legend has for it. On a page readers can hide it,
// and read its values.
type Part struct {
	Name string
	plot.Plotter
	Read []Readout
}

// Plot implements plot.Plotter.
func (part Part) Plot(c draw.Canvas, p *plot.Plot) {
	if l := liveIn(c); l != nil && len(l.panels) > 0 {
		at := &l.panels[len(l.panels)-1]
		at.Read = append(at.Read, part.Read...)
	}
	Within(c, part.Name, func() { part.Plotter.Plot(c, p) })
}

// Within has what is drawn belong to the series of that name.
func Within(c draw.Canvas, name string, drawn func()) { within(c, 's', name, drawn) }

// within has what is drawn be a group of its own on a page.
func within(c draw.Canvas, kind byte, of string, drawn func()) {
	if l := liveIn(c); l != nil && of != "" {
		l.begin(kind, of)
		defer l.end()
	}
	drawn()
}

// drawLink calls drawShape. On a page, what that draws becomes a link to the address to, named by text.
func drawLink(c draw.Canvas, to, text string, drawShape func()) {
	if l := liveIn(c); l != nil && to != "" {
		l.begin(link, to)
		l.begin(title, text)
		defer l.mark(endLink)
	}
	drawShape()
}

// A Timeline draws data over the time of a run. On a page, all of them are zoomed together.
type Timeline []plot.Plotter

// Plot implements plot.Plotter.
func (t Timeline) Plot(c draw.Canvas, p *plot.Plot) {
	number := ""
	if l := liveIn(c); l != nil && len(l.panels) > 0 {
		number = strconv.Itoa(len(l.panels) - 1)
		l.panels[len(l.panels)-1].Time = &[2]float64{p.X.Min, p.X.Max}
	}
	within(c, 'd', number, func() {
		for _, q := range t {
			q.Plot(c, p)
		}
	})
}

// liveIn returns the live canvas that c draws on, through those that plots put around it; nil where
// it is another.
func liveIn(c draw.Canvas) *live {
	for {
		switch on := c.Canvas.(type) {
		case *live:
			return on
		case draw.Canvas:
			c = on
		default:
			return nil
		}
	}
}

// panel begins a panel whose data are there.
func (l *live) panel(data vg.Rectangle) {
	p := livePanel{}
	for i, x := range []vg.Length{data.Min.X, data.Min.Y, data.Max.X, data.Max.Y} {
		p.Data[i] = stats.Round(x.Points(), 3)
	}
	l.panels = append(l.panels, p)
}

// A group is begun and ended by texts that no record can have, since FillString makes theirs
// printable. groups replaces them.
const control = "\x01"

var controlFace = Text(SmallSize, Black).Handler.Cache().Lookup(face(SmallSize), SmallSize)

func (l *live) mark(what string) {
	l.Canvas.FillString(controlFace, vg.Point{}, control+what+control)
}

func (l *live) begin(kind byte, of string) { l.mark(string(kind) + history.Printable(of)) }

func (l *live) end() { l.mark("") }

// Kinds that are no groups.
const (
	link, title = 'a', 't'
	endLink     = "/"
)

// groups replaces each text element that mark wrote with the tag that it stands for.
func groups(svg string) string {
	var b strings.Builder
	for {
		before, rest, found := strings.Cut(svg, control)
		if !found {
			b.WriteString(svg)
			return b.String()
		}
		what, after, _ := strings.Cut(rest, control+"</text>")
		before, _, _ = strings.CutLast(before, "<text ")
		b.WriteString(before)
		b.WriteString(tagOf(what))
		svg = strings.TrimLeft(after, " \t\n")
	}
}

// tagOf returns the tag for the text of a mark. That text is escaped, so it can be an attribute.
func tagOf(what string) string {
	switch {
	case what == "":
		return "</g>\n"
	case what == endLink:
		return "</a>\n"
	case what[0] == link:
		return fmt.Sprintf(`<a href="%s">`, what[1:])
	case what[0] == title:
		return fmt.Sprintf("<title>%s</title>", what[1:])
	}
	return fmt.Sprintf("<g data-%c=\"%s\">", what[0], what[1:])
}

// below is how far below the data the labels of a time axis are, at least; those of the other axis
// may reach below it by half a line.
const below = 5

// FillString implements vg.Canvas.
func (l *live) FillString(f font.Face, at vg.Point, s string) {
	s = history.Printable(s)
	if _, err := strconv.ParseFloat(s, 64); err == nil && len(l.panels) > 0 && at.Y.Points() < l.panels[len(l.panels)-1].Data[1]-below {
		l.begin('x', strconv.Itoa(len(l.panels)-1))
		defer l.end()
	}
	l.Canvas.FillString(f, at, s)
}

// Stroke implements vg.Canvas. A vertical line that ends at the data's lower edge is a tick.
func (l *live) Stroke(path vg.Path) {
	if len(path) == 2 && len(l.panels) > 0 && path[0].Pos.X == path[1].Pos.X {
		if high := max(path[0].Pos.Y, path[1].Pos.Y).Points(); high < l.panels[len(l.panels)-1].Data[1]+0.01 {
			l.begin('x', strconv.Itoa(len(l.panels)-1))
			defer l.end()
		}
	}
	l.Canvas.Stroke(path)
}

// Inline returns the figure as two elements of a page, one for wide windows and one for narrow ones,
// of which the page shows one. They take the width that the page gives them, and refer to nothing
// but the caption, whose id is the figure's name and "-caption".
func (f *Figure) Inline() string {
	narrow := f.Narrow
	if narrow == nil {
		narrow = f
	}
	return f.inline(Page, "wide") + narrow.inline(Column, "narrow")
}

func (f *Figure) inline(room format, class string) string {
	in := f.fittedFormat(room)
	return f.element(in, func(panels []livePanel) string {
		about, _ := json.Marshal(panels) // numbers and texts
		attributes := fmt.Sprintf(`class="%s" role="img" aria-describedby="%s-caption" data-live="%s" `, class, html.EscapeString(f.Name), html.EscapeString(string(about)))
		if in.width < room.width {
			attributes += fmt.Sprintf(`style="max-width:%.1f%%" `, 100*float64(in.width/room.width))
		}
		return attributes
	})
}

// Inline returns the chart as an element of a page, as wide as that makes it, whose dots are links.
func (c Chart) Inline() string {
	f, in := c.figure()
	return f.element(in, func([]livePanel) string { return `role="group" ` })
}

// element returns the figure as an element of a page with the attributes.
func (f *Figure) element(in format, attributes func([]livePanel) string) string {
	w := in.width
	h := f.height(in)
	l := &live{Canvas: vgsvg.NewWith(vgsvg.UseWH(w, h))}
	f.draw(draw.NewCanvas(l, w, h), in)
	svg := string(plainFonts([]byte(history.Printable(groups(drawnBytes(l.Canvas))))))
	root, content, _ := strings.Cut(svg[strings.Index(svg, "<svg "):], ">")
	root = svgSpace.ReplaceAllLiteralString(root, "")
	label := fmt.Sprintf(`aria-label="%s" `, html.EscapeString(history.Printable(f.Title)))
	return useThemeColors(svgSize.ReplaceAllLiteralString(root, label+attributes(l.panels)+"viewBox") + ">" + content)
}

// drawnBytes returns what was drawn.
func drawnBytes(c *vgsvg.Canvas) string {
	var b strings.Builder
	_, _ = c.WriteTo(&b) // it takes everything
	return b.String()
}
