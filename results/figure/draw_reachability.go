package figure

import (
	"cmp"
	"fmt"
	"image/color"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results/canvas"
)

const (
	maxDiagrams     = 9 // further network states are only counted
	diagramsPerRow  = 3
	maxDiagramHosts = 12 // more cannot be told apart on a circle
)

// reachability draws which hosts could reach which, once for each network state.
func (v *view) reachability() *canvas.Figure {
	all := reachabilities(v.Reading)
	if len(all) == 0 {
		return nil
	}
	more := max(0, len(all)-maxDiagrams)
	all = all[:len(all)-more]
	f := reachabilityFigure(v, all, more, min(diagramsPerRow, len(all)))
	f.Narrow = reachabilityFigure(v, all, more, 1)
	return f
}

// reachabilityFigure draws the diagrams in rows; across is the number in each row.
func reachabilityFigure(v *view, all []reachability, more, across int) *canvas.Figure {
	f := &canvas.Figure{
		Name: "hearing", Title: "Who could reach whom", Wide: true, Across: across,
		Caption: "From the record of what was injected: one diagram per network state. " +
			"A thick outline marks the leader before the fault. Clients are shown where their links were affected.",
	}
	if more > 0 {
		f.Caption += fmt.Sprintf(" %d more are in events.jsonl.", more)
	}
	for i := 0; i < len(all); i += across {
		p := canvas.NewPlot()
		p.HideAxes()
		p.X.Min, p.X.Max, p.Y.Min, p.Y.Max = 0, float64(across), 0, 1
		p.Add(reachabilityDiagrams{v, all[i:min(i+across, len(all))], across})
		row := canvas.Panel{Plot: p, Height: 112}
		if i == 0 {
			row.Legend = reachabilityLegend(all, v.Info.Nodes)
		}
		f.Panels = append(f.Panels, row)
	}
	return f
}

// reachabilityLegend explains what is drawn.
func reachabilityLegend(all []reachability, nodes []string) (legend []canvas.Entry) {
	var connected, cut, oneWay, degraded bool
	for _, h := range all {
		for i, a := range nodes {
			for _, b := range nodes[i+1:] {
				_, there := h.links[link.Path{From: a, To: b}]
				_, back := h.links[link.Path{From: b, To: a}]
				bothAlive := !slices.Contains(h.dead, a) && !slices.Contains(h.dead, b)
				connected = connected || (bothAlive && !there && !back)
			}
		}
		for p, l := range h.links {
			back := h.links[link.Path{From: p.To, To: p.From}]
			cut, oneWay = cut || (l.Cut && back.Cut), oneWay || (l.Cut && !back.Cut)
			degraded = degraded || (!l.Cut && !back.Cut)
		}
	}
	if connected {
		legend = append(legend, canvas.Entry{Text: "connected", Mark: canvas.MarkLine, Color: canvas.Grey})
	}
	if cut {
		legend = append(legend, canvas.Entry{Text: "cut", Mark: canvas.MarkDashes, Color: canvas.Vermilion})
	}
	if degraded {
		legend = append(legend, canvas.Entry{Text: "degraded", Mark: canvas.MarkDots, Color: canvas.Blue})
	}
	if oneWay {
		legend = append(legend, canvas.Entry{
			Text: "cut one way: packets pass along the arrow", Mark: canvas.MarkWedge, Color: canvas.Vermilion,
		})
	}
	return legend
}

// reachabilityDiagrams draws reachability diagrams side by side.
type reachabilityDiagrams struct {
	v      *view
	all    []reachability
	across int
}

func (k reachabilityDiagrams) Plot(c draw.Canvas, _ *plot.Plot) {
	width := (c.Max.X - c.Min.X) / vg.Length(k.across)
	for i, h := range k.all {
		cell := c
		cell.Min.X = c.Min.X + width*vg.Length(i)
		cell.Max.X = cell.Min.X + width - 6
		k.draw(cell, h)
	}
}

// draw draws one diagram: its time, its faults, and the hosts on a circle with their links.
func (k reachabilityDiagrams) draw(c draw.Canvas, h reachability) {
	from, to := stats.Round(k.v.Since(h.from), 2), stats.Round(k.v.Since(h.to), 2)
	when := fmt.Sprintf("%s s to %s s", canvas.Number(from), canvas.Number(to))
	if h.times > 1 {
		when += fmt.Sprintf(", %d times", h.times)
	}
	y := c.Max.Y - 4
	c.FillText(canvas.Text(canvas.SmallSize, canvas.Black), vg.Point{X: c.Min.X, Y: y}, when)
	for _, line := range canvas.Wrap(strings.Join(h.details, "; "), 36, 2) {
		y -= 8.5
		c.FillText(canvas.Text(canvas.SmallSize, canvas.Dark), vg.Point{X: c.Min.X, Y: y}, line)
	}
	hosts, more := h.visibleHosts(k.v.Info.Nodes, k.v.Info.Clients)
	at := placeOnCircle(c, hosts, y-5)
	for i, a := range hosts {
		for _, b := range hosts[i+1:] {
			h.drawLink(c, a, b, at)
		}
	}
	h.labelDegradedLink(c, hosts, at)
	for _, host := range hosts {
		h.drawHost(c, host, at[host], slices.Contains(k.v.Info.Nodes, host))
	}
	if more > 0 {
		c.FillText(canvas.Text(canvas.SmallSize, canvas.Dark), vg.Point{X: c.Min.X, Y: c.Min.Y + 4},
			fmt.Sprintf("and %d more hosts", more))
	}
}

// visibleHosts returns the hosts to draw: nodes, and clients with faulty links. If there are too many, it keeps the
// dead or paused ones, the leader, and those with the most faulty links.
func (h reachability) visibleHosts(nodes, clients []string) (hosts []string, more int) {
	score := map[string]int{}
	for p := range h.links {
		score[p.From]++
		score[p.To]++
	}
	hosts = slices.Clone(nodes)
	for _, c := range clients {
		if score[c] > 0 {
			hosts = append(hosts, c)
		}
	}
	if more = len(hosts) - maxDiagramHosts; more <= 0 {
		return hosts, 0
	}
	bonus := len(h.links) + 1 // a host is on at most all of them
	score[h.leader] += bonus
	for _, host := range slices.Concat(h.dead, h.paused) {
		score[host] += 2 * bonus
	}
	ranked := slices.Clone(hosts)
	slices.SortStableFunc(ranked, func(a, b string) int { return cmp.Compare(score[b], score[a]) })
	hidden := ranked[maxDiagramHosts:]
	return slices.DeleteFunc(hosts, func(host string) bool { return slices.Contains(hidden, host) }), more
}

// placeOnCircle places the hosts, the first at the top.
func placeOnCircle(c draw.Canvas, hosts []string, top vg.Length) map[string]vg.Point {
	r := min((top-c.Min.Y)/2-9, (c.Max.X-c.Min.X)/2-12)
	mid := vg.Point{X: (c.Min.X + c.Max.X) / 2, Y: (c.Min.Y + top) / 2}
	at := map[string]vg.Point{}
	for i, host := range hosts {
		angle := math.Pi/2 - 2*math.Pi*float64(i)/float64(len(hosts))
		at[host] = vg.Point{X: mid.X + r*vg.Length(math.Cos(angle)), Y: mid.Y + r*vg.Length(math.Sin(angle))}
	}
	return at
}

const hostRadius = 8

// drawLink draws the link between two hosts.
func (h reachability) drawLink(c draw.Canvas, a, b string, at map[string]vg.Point) {
	if slices.Contains(h.dead, a) || slices.Contains(h.dead, b) || (isClient(a) && isClient(b)) {
		return
	}
	there, back := h.links[link.Path{From: a, To: b}], h.links[link.Path{From: b, To: a}]
	p, q := at[a], at[b]
	switch {
	case there.Cut && back.Cut:
		c.StrokeLine2(draw.LineStyle{Color: canvas.Vermilion, Width: 1, Dashes: canvas.Dashes}, p.X, p.Y, q.X, q.Y)
		canvas.Cross(c, canvas.Between(p, q, 0.5), 3)
	case there.Cut:
		drawOneWayArrow(c, q, p)
	case back.Cut:
		drawOneWayArrow(c, p, q)
	case there.Shape != "" || back.Shape != "":
		c.StrokeLine2(draw.LineStyle{Color: canvas.Blue, Width: 1.2, Dashes: canvas.Dots}, p.X, p.Y, q.X, q.Y)
	default:
		c.StrokeLine2(draw.LineStyle{Color: canvas.Grey, Width: 0.6}, p.X, p.Y, q.X, q.Y)
	}
}

// labelDegradedLink labels the first link that has each kind of impairment. That is enough, as the links are mostly
// alike.
func (h reachability) labelDegradedLink(c draw.Canvas, hosts []string, at map[string]vg.Point) {
	labelled := map[string]bool{}
	for i, a := range hosts {
		for _, b := range hosts[i+1:] {
			for _, p := range []link.Path{{From: a, To: b}, {From: b, To: a}} {
				text := h.links[p].Shape
				if text == "" || labelled[text] {
					continue
				}
				labelled[text] = true
				sty := canvas.Text(canvas.SmallSize, canvas.Blue)
				mid := canvas.Between(at[a], at[b], 0.5)
				w := sty.Width(text)
				mid.X = min(max(mid.X-w/2, c.Min.X), c.Max.X-w)
				canvas.FillRect(c, canvas.White, mid.X-1, mid.Y-3.5, mid.X+w+1, mid.Y+3.5)
				c.FillText(sty, mid, text)
			}
		}
	}
}

func isClient(host string) bool { return strings.HasPrefix(host, "c") }

// drawOneWayArrow draws an arrow: packets pass from p to q, and none come back.
func drawOneWayArrow(c draw.Canvas, p, q vg.Point) {
	c.StrokeLine2(draw.LineStyle{Color: canvas.Vermilion, Width: 1}, p.X, p.Y, q.X, q.Y)
	d := math.Hypot(float64(q.X-p.X), float64(q.Y-p.Y))
	tip := canvas.Between(p, q, 1-(hostRadius+1)/d)
	dx, dy := vg.Length(float64(q.X-p.X)/d), vg.Length(float64(q.Y-p.Y)/d)
	c.FillPolygon(canvas.Vermilion, []vg.Point{tip,
		{X: tip.X - 6*dx + 3*dy, Y: tip.Y - 6*dy - 3*dx}, {X: tip.X - 6*dx - 3*dy, Y: tip.Y - 6*dy + 3*dx}})
}

// drawHost draws a node as a circle, or a client as a square.
func (h reachability) drawHost(c draw.Canvas, name string, at vg.Point, node bool) {
	dead, paused := slices.Contains(h.dead, name), slices.Contains(h.paused, name)
	var fill color.Color = canvas.White
	if dead || paused {
		fill = canvas.Faint
	}
	edge := draw.LineStyle{Color: canvas.Dark, Width: 0.7}
	if name == h.leader {
		edge.Width = 2.2
	}
	if dead {
		canvas.Cross(c, at, hostRadius+1) // behind it, so that its name can be read
	}
	var outline vg.Path
	if node {
		outline = canvas.Circle(at, hostRadius)
	} else {
		r := vg.Length(hostRadius - 1)
		outline.Move(vg.Point{X: at.X - r, Y: at.Y - r})
		for _, p := range []vg.Point{{X: at.X + r, Y: at.Y - r}, {X: at.X + r, Y: at.Y + r}, {X: at.X - r, Y: at.Y + r}} {
			outline.Line(p)
		}
		outline.Close()
	}
	c.SetColor(fill)
	c.Fill(outline)
	c.SetLineStyle(edge)
	c.Stroke(outline)
	sty := canvas.Text(canvas.SmallSize, canvas.Black)
	sty.XAlign = draw.XCenter
	c.FillText(sty, at, name)
	if paused && !dead {
		for _, dx := range []vg.Length{-2, 2} {
			c.StrokeLine2(draw.LineStyle{Color: canvas.Vermilion, Width: 1.6}, at.X+dx, at.Y-hostRadius-5, at.X+dx,
				at.Y-hostRadius+1)
		}
	}
}
