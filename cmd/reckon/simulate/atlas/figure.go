package atlas

import (
	"bytes"
	"fmt"
	"image/color"
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/sim/digraph"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// figure draws the study: every graph where there are few, and shares of them where there are many.
func figure(s Study, done map[run]outcome) (svg []byte, err error) {
	if s.Nodes > 3 && !s.BothWays {
		svg, err = shares(s, done)
	} else {
		svg = drawings(s, done)
	}
	return bytes.Replace(svg, []byte("<g "), []byte(`<rect width="100%" height="100%" fill="#fff"/><g `), 1), err
}

// drawings draws every graph.
func drawings(s Study, done map[run]outcome) []byte {
	f := &canvas.Figure{
		Name: "atlas", Title: fmt.Sprintf("Every way in which %d members can be connected", s.Nodes), Across: 4,
		Caption: "Each diagram is a connectivity graph with the leader at one place. Below it is when service was back: medians, with pre-vote and without.",
	}
	each := byCell(done)
	for i, group := range []struct {
		title     string
		prospects []digraph.Prospect
		color     color.Color
		numbers   bool // below the diagrams
	}{
		{"Service goes on: the leader still exchanges messages both ways with a majority", []digraph.Prospect{digraph.Stays}, canvas.Green, false},
		{"Service comes back: another member is elected that does. Median seconds, with pre-vote | without", []digraph.Prospect{digraph.Elects, digraph.Blocked}, canvas.Orange, true},
		{"No service: no member exchanges messages both ways with a majority", []digraph.Prospect{digraph.NeedsRelay, digraph.Impossible}, canvas.Vermilion, false},
	} {
		d := diagrams{title: group.title, color: group.color, each: each, across: 8, row: 58}
		switch {
		case s.Nodes == 3:
		case group.numbers:
			d.across = 9
			d.row = 62
		default:
			d.across = 11
			d.row = 49
		}
		for _, p := range group.prospects {
			for _, g := range s.Graphs() {
				if g.Prospect() == p {
					d.graphs = append(d.graphs, g)
				}
			}
		}
		p := canvas.NewPlot()
		p.HideAxes()
		p.X.Min = 0
		p.X.Max = 1
		p.Y.Min = 0
		p.Y.Max = 1
		p.Add(d)
		panel := canvas.Panel{Plot: p, Height: (heading + d.row*vg.Length(d.rows()) + 4) / pageStretch}
		if i == 0 {
			panel.Legend = []canvas.Entry{{Text: "messages arrive both ways", Mark: canvas.MarkLine, Color: canvas.Dark}}
			if !s.BothWays {
				panel.Legend = append(panel.Legend, canvas.Entry{Text: "one way, along the arrow", Mark: canvas.MarkWedge, Color: canvas.Blue})
			}
			panel.Legend = append(panel.Legend, canvas.Entry{Text: "L led when the connections were cut", Mark: canvas.MarkBlock, Color: canvas.Silver})
		}
		f.Panels = append(f.Panels, panel)
	}
	return f.SVG(canvas.Page)
}

const (
	heading     = vg.Length(14)
	pageStretch = 1.3            // what canvas.Page makes of a panel's height
	radius      = vg.Length(4.6) // of a node
)

// diagrams draws graphs under a title.
type diagrams struct {
	title  string
	color  color.Color
	graphs []digraph.Graph
	each   map[cell]*tally
	across int       // so many side by side
	row    vg.Length // height of a row
}

func (d diagrams) rows() int { return (len(d.graphs) + d.across - 1) / d.across }

func (d diagrams) Plot(c draw.Canvas, _ *plot.Plot) {
	top := c.Max.Y
	canvas.FillRect(c, d.color, c.Min.X, top-heading+3, c.Min.X+3, top-2)
	c.FillText(canvas.Text(8, canvas.Black), vg.Point{X: c.Min.X + 7, Y: top - heading/2}, d.title)
	width := (c.Max.X - c.Min.X) / vg.Length(d.across)
	for i, g := range d.graphs {
		at := vg.Point{X: c.Min.X + width*(vg.Length(i%d.across)+0.5), Y: top - heading - d.row*vg.Length(i/d.across) - 9}
		d.diagram(c, g, at)
	}
}

// diagram draws one graph with its leader at the top.
func (d diagrams) diagram(c draw.Canvas, g digraph.Graph, top vg.Point) {
	at := places(g.Nodes, top)
	for a := range g.Nodes {
		for b := range g.Nodes {
			switch {
			case a < b && g.Both(a, b):
				c.StrokeLine2(draw.LineStyle{Color: canvas.Dark, Width: 1.6}, at[a].X, at[a].Y, at[b].X, at[b].Y)
			case g.Has(a, b) && !g.Has(b, a):
				arrow(c, at[a], at[b])
			}
		}
	}
	for i, p := range at {
		fill := color.Color(canvas.White)
		if i == 0 {
			fill = canvas.Silver
		}
		disc(c, p, fill)
		if i == 0 {
			sty := canvas.Text(canvas.SmallSize, canvas.OnPale)
			sty.XAlign = draw.XCenter
			c.FillText(sty, p, "L")
		}
	}
	sty := canvas.Text(canvas.SmallSize, canvas.Black)
	sty.XAlign = draw.XCenter
	below := vg.Point{X: top.X, Y: top.Y - 37}
	with := d.each[cell{Graph: g, PreVote: true}]
	without := d.each[cell{Graph: g}]
	if with != nil && without != nil && len(with.Again)+len(without.Again) > 0 {
		c.FillText(sty, below, fmt.Sprintf("%s | %s", number(with), number(without)))
		below.Y -= 8
	}
	if k := known(g); k != nil {
		c.FillText(sty, below, k.Name)
		if k.Short != "" {
			c.FillText(sty, vg.Point{X: below.X, Y: below.Y - 8}, k.Short)
		}
	}
}

// places returns where nodes are drawn: node 0 at the top, the others around.
func places(nodes int, top vg.Point) (at []vg.Point) {
	if nodes == 3 {
		return []vg.Point{top, {X: top.X - 17, Y: top.Y - 26}, {X: top.X + 17, Y: top.Y - 26}}
	}
	const r = 14.5
	for i := range nodes {
		angle := math.Pi/2 + 2*math.Pi*float64(i)/float64(nodes)
		at = append(at, vg.Point{X: top.X + r*vg.Length(math.Cos(angle)), Y: top.Y - r + r*vg.Length(math.Sin(angle))})
	}
	return at
}

// number returns the median time until service was back, in seconds.
func number(t *tally) string {
	if len(t.Again) == 0 {
		return "none"
	}
	return fmt.Sprintf("%.1f", t.median().Seconds())
}

func disc(c draw.Canvas, at vg.Point, fill color.Color) {
	p := canvas.Circle(at, radius)
	c.SetColor(fill)
	c.Fill(p)
	c.SetLineStyle(draw.LineStyle{Color: canvas.Dark, Width: 0.7})
	c.Stroke(p)
}

// arrow draws a connection that works one way.
func arrow(c draw.Canvas, from, to vg.Point) {
	d := vg.Length(math.Hypot(float64(to.X-from.X), float64(to.Y-from.Y)))
	dx := (to.X - from.X) / d
	dy := (to.Y - from.Y) / d
	tip := vg.Point{X: to.X - (radius+0.5)*dx, Y: to.Y - (radius+0.5)*dy}
	c.StrokeLine2(draw.LineStyle{Color: canvas.Blue, Width: 0.8}, from.X, from.Y, tip.X-4*dx, tip.Y-4*dy)
	c.FillPolygon(canvas.Blue, []vg.Point{tip,
		{X: tip.X - 6*dx + 2.6*dy, Y: tip.Y - 6*dy - 2.6*dx}, {X: tip.X - 6*dx - 2.6*dy, Y: tip.Y - 6*dy + 2.6*dx}})
}
