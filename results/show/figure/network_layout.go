package figure

import (
	"math"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/plot/vg"

	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// A networkLayout places hosts on a circle around the origin, so that no line between two of them meets a third. All
// diagrams of a run share it.
type networkLayout struct {
	info                  summary.Info
	farDelays, nearDelays []time.Duration // see plannedDelays
	varying               varyingParts
	sites                 []*site
	vertices              []*vertex
	edges                 []edge
	hidden                int // hosts that are not drawn
	delayLabels           []label
	bounds                vg.Rectangle
}

// An edge is a link that is drawn. a is a node.
type edge struct{ a, b *vertex }

type label struct {
	text string
	box  vg.Rectangle
}

const (
	nodeRadius       = 8
	largeRadius      = 90 // from which a label may hide a part of another link, rather than enlarge the diagram
	maxLabelledSites = 5  // above that, the description has the range of the delays
)

// newNetworkLayout returns the layout on the smallest circle that has room for everything.
func newNetworkLayout(info summary.Info, states []reachability) *networkLayout {
	l := &networkLayout{info: info}
	l.farDelays, l.nearDelays = plannedDelays(info)
	l.varying = varyingPartsOf(info)
	l.sites, l.hidden = groupHosts(info, states)
	for _, s := range l.sites {
		l.vertices = append(l.vertices, s.ring...)
		if s.beside != nil {
			l.vertices = append(l.vertices, s.beside)
		}
	}
	for i, a := range l.vertices {
		for k, b := range l.vertices {
			if a.clients == 0 && (k > i || b.clients > 0) && (b != b.site.beside || a.site == b.site) {
				l.edges = append(l.edges, edge{a, b})
			}
		}
	}
	const minRadius, maxRadius = 38, 240
	for radius := vg.Length(minRadius); !l.place(radius) && radius < maxRadius; {
		radius += 4
	}
	return l
}

// place places everything, and reports whether there was room.
func (l *networkLayout) place(radius vg.Length) bool {
	const siteGap = 0.8 // in steps from one vertex to the next
	steps := 0.
	for _, s := range l.sites {
		steps += float64(len(s.ring)) + siteGap
	}
	step := 2 * math.Pi / steps
	first := float64(len(l.sites[0].ring))
	angle := math.Pi/2 + step*(first-1)/2 // the first site is at the top
	if n := len(l.sites); n == 2 || (n%2 == 0 && first == 1) {
		angle += math.Pi / float64(n) // a row or a square is less high
	}
	var sites, hosts []vg.Rectangle
	l.bounds = vg.Rectangle{}
	for _, s := range l.sites {
		s.place(radius, angle, step)
		angle -= step * (float64(len(s.ring)) + siteGap)
		sites = append(sites, grow(s.box, 4))
		l.bounds = union(l.bounds, s.box)
		for _, v := range s.ring {
			hosts = append(hosts, grow(v.box, 5))
		}
	}
	needsLabels := (len(l.farDelays) > 1 || l.varying != varyingParts{}) && len(l.sites) <= maxLabelledSites
	return !anyOverlap(sites) && !anyOverlap(hosts) && (!needsLabels || l.placeDelays(radius >= largeRadius))
}

// place puts the site's vertices on the circle, clockwise from the angle. Its clients and its name go outside.
func (s *site) place(radius vg.Length, angle, step float64) {
	const maxNameWidth, clientGap = 70, 11
	for i, v := range s.ring {
		v.placeAt(direction(angle - step*float64(i)).Scale(radius))
		s.box = union(s.box, v.box)
		if i == 0 {
			s.box = v.box
		}
	}
	if s.name.text == "" {
		return
	}
	outward := direction(angle - step*float64(len(s.ring)-1)/2)
	hosts := s.box
	side := vg.Length(math.Copysign(1, float64(outward.X)+1e-9))
	if v := s.beside; v != nil {
		away := outward
		if len(s.ring) == 1 && step > 0.5 { // in a small ring, lines leave a node steeply enough to miss its side
			away = vg.Point{X: side}
		}
		v.placeAt(outward.Scale(radius))
		for slices.ContainsFunc(s.ring, func(n *vertex) bool { return overlap(grow(n.box, clientGap), v.box) }) {
			v.placeAt(centre(v.box).Add(away))
		}
		s.box = union(s.box, v.box)
	}
	at := vg.Point{X: centre(s.box).X, Y: s.box.Max.Y + 6}
	if outward.Y < -0.01 {
		at.Y = s.box.Min.Y - 6
	}
	s.name = newLabel(canvas.Fit(s.name.text, maxNameWidth), at)
	if side*outward.X > 0.9 { // at the left and right, lines pass above and below the nodes
		inner := min(side*hosts.Min.X, side*hosts.Max.X) + nodeRadius/2
		at.X = side * max(side*at.X, inner+s.name.box.Size().X/2)
		s.name = newLabel(s.name.text, at)
	}
	s.box = grow(union(s.box, s.name.box), 3)
}

func (v *vertex) placeAt(at vg.Point) {
	v.box = grow(vg.Rectangle{Min: at, Max: at}, nodeRadius)
	if v.clients > 0 {
		v.box = grow(newLabel(v.name(), at).box, 1.5)
	}
}

// placeDelays labels one edge between each two sites, and reports whether there was room. A label covers no site and no
// other label.
func (l *networkLayout) placeDelays(mayCoverEdges bool) bool {
	var taken []vg.Rectangle
	for _, s := range l.sites {
		taken = append(taken, s.box)
	}
	l.delayLabels = nil
	for i, a := range l.sites {
		for _, b := range l.sites[i+1:] {
			if a.ring[0].clients > 0 && b.ring[0].clients > 0 {
				continue
			}
			best, clearance := l.bestLabel(a, b, taken)
			if best.text == "" || (clearance < 0 && !mayCoverEdges) {
				return false
			}
			l.delayLabels = append(l.delayLabels, best)
			taken = append(taken, best.box)
		}
	}
	return true
}

// bestLabel returns the label between two sites that is farthest from other edges, or an empty one.
func (l *networkLayout) bestLabel(a, b *site, taken []vg.Rectangle) (best label, bestClearance float64) {
	for _, e := range l.edges {
		if ends := [2]*site{e.a.site, e.b.site}; ends != [2]*site{a, b} && ends != [2]*site{b, a} {
			continue
		}
		text := l.linkLabel(e.a.host, e.b.host)
		for _, share := range []float64{0.5, 0.3, 0.7, 0.42, 0.58, 0.22, 0.78} {
			c := newLabel(text, canvas.Between(centre(e.a.box), centre(e.b.box), share))
			covers := slices.ContainsFunc(taken, func(r vg.Rectangle) bool { return overlap(r, grow(c.box, 3)) })
			if clearance := l.clearance(c.box, e); !covers && (best.text == "" || clearance > bestClearance) {
				best = c
				bestClearance = clearance
			}
		}
	}
	return best, bestClearance
}

// clearance returns 0 if no other edge crosses the box, and less the deeper one does.
func (l *networkLayout) clearance(box vg.Rectangle, own edge) (least float64) {
	for _, e := range l.edges {
		if p, q := centre(e.a.box), centre(e.b.box); e != own && e.b != e.b.site.beside {
			normal := vg.Point{X: q.Y - p.Y, Y: p.X - q.X}.Scale(vg.Length(1 / distance(p, q)))
			reach := box.Size().Dot(vg.Point{X: max(normal.X, -normal.X), Y: max(normal.Y, -normal.Y)}) / 2
			least = min(least, math.Abs(float64(centre(box).Sub(p).Dot(normal)))-float64(reach))
		}
	}
	return least
}

func newLabel(text string, at vg.Point) label {
	half := vg.Point{X: canvas.TextStyle(canvas.Black).Width(text)/2 + 1, Y: 4}
	half.Y += lineHeight / 2 * vg.Length(strings.Count(text, "\n"))
	return label{text, vg.Rectangle{Min: at.Sub(half), Max: at.Add(half)}}
}

func direction(angle float64) vg.Point {
	return vg.Point{X: vg.Length(math.Cos(angle)), Y: vg.Length(math.Sin(angle))}
}

func distance(p, q vg.Point) float64 { return math.Hypot(float64(q.X-p.X), float64(q.Y-p.Y)) }

func centre(r vg.Rectangle) vg.Point { return canvas.Between(r.Min, r.Max, 0.5) }

func grow(r vg.Rectangle, by vg.Length) vg.Rectangle {
	return vg.Rectangle{Min: r.Min.Sub(vg.Point{X: by, Y: by}), Max: r.Max.Add(vg.Point{X: by, Y: by})}
}

func union(a, b vg.Rectangle) vg.Rectangle {
	return vg.Rectangle{
		Min: vg.Point{X: min(a.Min.X, b.Min.X), Y: min(a.Min.Y, b.Min.Y)},
		Max: vg.Point{X: max(a.Max.X, b.Max.X), Y: max(a.Max.Y, b.Max.Y)},
	}
}

func overlap(a, b vg.Rectangle) bool {
	return a.Min.X < b.Max.X && b.Min.X < a.Max.X && a.Min.Y < b.Max.Y && b.Min.Y < a.Max.Y
}

func anyOverlap(all []vg.Rectangle) bool {
	for i, a := range all {
		if slices.ContainsFunc(all[:i], func(b vg.Rectangle) bool { return overlap(a, b) }) {
			return true
		}
	}
	return false
}
