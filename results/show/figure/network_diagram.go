package figure

import (
	"image/color"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/results/show/canvas"
)

// A diagram shows the network in one state.
type diagram struct {
	*networkLayout
	state       reachability
	title, text string
	labels      []label // on links
}

// The marks of hosts and links. Those of hosts have the colours of the overview's lanes.
var (
	plainDisc     = canvas.Entry{Color: canvas.White}
	leaderDisc    = leading.disc()
	deadDisc      = dead.disc()
	pausedDisc    = paused.disc()
	connectedLine = canvas.Entry{Color: canvas.Dark}
	unusedLine    = canvas.Entry{Color: canvas.Faint}
	cutLine       = canvas.Entry{Text: "cut", Mark: canvas.MarkDashes, Color: canvas.Vermilion}
	oneWayLine    = canvas.Entry{Text: "packets pass only along the arrow", Color: canvas.Vermilion}
	degradedLine  = canvas.Entry{Text: "degraded", Mark: canvas.MarkDots, Color: conditions[degraded].color}
)

func (c condition) disc() canvas.Entry {
	return canvas.Entry{Text: c.String(), Mark: canvas.MarkDisc, Color: conditions[c].color}
}

func (r reachability) discOf(host string) canvas.Entry {
	switch {
	case slices.Contains(r.dead, host):
		return deadDisc
	case slices.Contains(r.paused, host):
		return pausedDisc
	case host == r.leader:
		return leaderDisc
	}
	return plainDisc
}

func (r reachability) lineOf(e edge) canvas.Entry {
	switch s := r.between(e.a.host, e.b.host); {
	case r.discOf(e.a.host) == deadDisc || r.discOf(e.b.host) == deadDisc:
		return unusedLine
	case s == linkState{cutPath, cutPath}:
		return cutLine
	case s.there == cutPath || s.back == cutPath:
		return oneWayLine
	case s != linkState{}:
		return degradedLine
	}
	return connectedLine
}

// These sizes are in points.
const (
	pageWidth     = 496
	diagramMargin = 5
	lineHeight    = 8.5
)

// diagramFigure puts the diagrams in rows of equal length, as few as a page has room for.
func diagramFigure(name, title, caption string, all []diagram) *canvas.Figure {
	width := vg.Length(pageWidth / 4)
	for _, d := range all {
		width = max(width, d.bounds.Size().X+2*diagramMargin, newLabel(d.title, vg.Point{}).box.Size().X*1.2)
	}
	rows := math.Ceil(float64(len(all)) / max(1, math.Floor(float64(pageWidth/width))))
	inRows := func(across int) *canvas.Figure {
		f := &canvas.Figure{Name: name, Title: title, Caption: caption, Wide: true, Across: across}
		f.DiagramWidth = max(width, pageWidth/vg.Length(max(across, 3)))
		for diagrams := range slices.Chunk(all, across) {
			f.Panels = append(f.Panels, diagramRow{diagrams: diagrams, across: across, width: f.DiagramWidth}.panel())
		}
		f.Panels[0].Legend = diagramLegend(all)
		return f
	}
	f := inRows(int(math.Ceil(float64(len(all)) / rows)))
	f.Narrow = inRows(1)
	return f
}

// diagramLegend explains the marks that the diagrams have.
func diagramLegend(all []diagram) []canvas.Entry {
	used := map[canvas.Entry]bool{}
	for _, d := range all {
		for _, e := range d.edges {
			used[d.state.lineOf(e)] = true
			used[d.state.discOf(e.a.host)] = true
			used[d.state.discOf(e.b.host)] = true
		}
	}
	marks := []canvas.Entry{leaderDisc, deadDisc, pausedDisc, cutLine, oneWayLine, degradedLine}
	return slices.DeleteFunc(marks, func(e canvas.Entry) bool { return !used[e] })
}

// A diagramRow draws diagrams side by side, each below its title and text.
type diagramRow struct {
	diagrams          []diagram
	across            int
	width, textHeight vg.Length // of each
}

func (r diagramRow) textLines(d diagram) (lines []string) {
	const characterWidth, maxLines = 3.5, 3
	for line := range strings.Lines(d.text) {
		lines = append(lines, canvas.Wrap(line, int(r.width/characterWidth), maxLines)...)
	}
	return lines
}

func (r diagramRow) panel() canvas.Panel {
	var height vg.Length
	for _, d := range r.diagrams {
		height = max(height, d.bounds.Size().Y)
		r.textHeight = max(r.textHeight, lineHeight*vg.Length(2+len(r.textLines(d))))
	}
	p := canvas.NewPlot()
	p.HideAxes()
	p.BackgroundColor = nil
	p.Add(r)
	return canvas.Panel{Plot: p, Height: r.textHeight + height + 2*diagramMargin}
}

func (r diagramRow) Plot(c draw.Canvas, _ *plot.Plot) {
	cell := c.Size().X / vg.Length(r.across)
	for i, d := range r.diagrams {
		c.Push()
		c.Translate(vg.Point{X: c.Min.X + cell*(vg.Length(i)+0.5), Y: c.Max.Y})
		if scale := float64(cell / r.width); scale < 0.99 { // as on a narrow page
			c.Scale(scale, scale)
		}
		drawCentred(c, d.title, canvas.TextSize, canvas.Black, vg.Point{Y: -5})
		for k, line := range r.textLines(d) {
			at := vg.Point{Y: -15 - lineHeight*vg.Length(k)}
			drawCentred(c, canvas.Fit(line, r.width-2), canvas.SmallSize, canvas.Grey, at)
		}
		c.Translate(vg.Point{X: -centre(d.bounds).X, Y: -r.textHeight - d.bounds.Max.Y})
		d.draw(c)
		c.Pop()
	}
}

var regionShade = canvas.Mix(canvas.Grey, 0.1)

// isStar reports whether all paths are equal, as if the hosts were connected to one switch.
func (d diagram) isStar() bool {
	return len(d.info.Regions) == 0 && len(d.farDelays) == 1 && len(d.state.links) == 0
}

func (d diagram) draw(c draw.Canvas) {
	for _, s := range d.sites {
		if s.name.text != "" {
			c.SetColor(regionShade)
			c.Fill(roundedBox(s.box, 4))
			drawCentred(c, s.name.text, canvas.SmallSize, canvas.Dark, centre(s.name.box))
		}
	}
	if d.isStar() {
		for _, v := range d.vertices {
			d.drawLink(c, edge{&vertex{}, v})
		}
		canvas.FillRect(c, canvas.Grey, -3, -3, 3, 3)
	} else {
		for _, e := range d.edges {
			d.drawLink(c, e)
		}
	}
	for _, l := range d.labels {
		canvas.FillRect(c, canvas.White, l.box.Min.X, l.box.Min.Y, l.box.Max.X, l.box.Max.Y)
		for k, line := range strings.Split(l.text, "\n") {
			at := vg.Point{X: centre(l.box).X, Y: l.box.Max.Y - 4 - lineHeight*vg.Length(k)}
			drawCentred(c, line, canvas.SmallSize, canvas.Black, at)
		}
	}
	for _, v := range d.vertices {
		d.drawVertex(c, v)
	}
}

func (d diagram) drawLink(c draw.Canvas, e edge) {
	const maxBoldEdges = 20 // more would hide the faulty ones
	mark := d.state.lineOf(e)
	p := centre(e.a.box)
	q := centre(e.b.box)
	style := canvas.LineStyle(mark)
	style.Width = 0.9
	if mark == degradedLine {
		style.Width = 1.6
	} else if mark == connectedLine && !d.isStar() && (e.b.clients > 0 || len(d.edges) > maxBoldEdges) {
		style.Color = canvas.Grey
		style.Width = 0.4
	}
	c.StrokeLine2(style, p.X, p.Y, q.X, q.Y)
	if mark != oneWayLine {
		return
	}
	receiver := e.b
	if d.state.between(e.a.host, e.b.host).there == cutPath {
		p, q = q, p
		receiver = e.a
	}
	back := p.Sub(q).Scale(vg.Length(1 / distance(p, q)))
	half := receiver.box.Size().Scale(0.5)
	tip := q.Add(back.Scale(min(half.X, half.Y/max(back.Y, -back.Y))))
	base := tip.Add(back.Scale(6.5))
	wing := vg.Point{X: back.Y, Y: -back.X}.Scale(2.5)
	c.FillPolygon(mark.Color, []vg.Point{tip, base.Add(wing), base.Sub(wing)})
}

// drawVertex draws a node as a circle, and clients as a box.
func (d diagram) drawVertex(c draw.Canvas, v *vertex) {
	outline := canvas.Circle(centre(v.box), nodeRadius)
	mark := d.state.discOf(v.host)
	ink := canvas.White
	if v.clients > 0 {
		outline = roundedBox(v.box, 1.5)
	}
	switch mark {
	case plainDisc:
		ink = canvas.Black
	case pausedDisc:
		ink = canvas.OnPale
	}
	c.SetColor(mark.Color)
	c.Fill(outline)
	c.SetLineStyle(draw.LineStyle{Color: canvas.Dark, Width: 0.6})
	c.Stroke(outline)
	drawCentred(c, v.name(), canvas.SmallSize, ink, centre(v.box))
}

func drawCentred(c draw.Canvas, text string, size float64, ink color.Color, at vg.Point) {
	style := canvas.Text(size, ink)
	style.XAlign = draw.XCenter
	c.FillText(style, at.Add(vg.Point{Y: 0.5}), text) // most of these texts have no descenders
}

func roundedBox(r vg.Rectangle, radius vg.Length) (p vg.Path) {
	in := grow(r, -radius)
	p.Move(vg.Point{X: r.Max.X, Y: in.Max.Y})
	for i, corner := range []vg.Point{in.Max, {X: in.Min.X, Y: in.Max.Y}, in.Min, {X: in.Max.X, Y: in.Min.Y}} {
		angle := float64(i) * math.Pi / 2
		p.Line(corner.Add(direction(angle).Scale(radius)))
		p.Arc(corner, radius, angle, math.Pi/2)
	}
	p.Close()
	return p
}
