package premise

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/expect"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

// never is the delay of what does not arrive. Sums of a few do not overflow.
const never = time.Duration(1 << 56)

// An effect is a held member or an impaired path, with the span for which it certainly lasted.
type effect struct {
	span
	held  string
	path  link.Path
	shape link.Shape
}

// delays gives the minimum delays between hosts. periods[i] applies between edges[i] and edges[i+1], and always applies
// at any time.
type delays struct {
	edges   []time.Duration
	periods []*period
	always  *period
}

// A period is a time during which no effect began or ended.
type period struct {
	*network
	slowed map[link.Path]time.Duration
	held   map[string]bool
	rounds map[string]time.Duration // by member, once asked for
}

// A network is what all periods share.
type network struct {
	links    link.Matrix
	hastened map[link.Path]bool // a fault lets packets there come sooner than planned, by jitter or by reordering
	members  []string
	majority int // 0 where it is not known
}

func (r *validator) newDelays(effects []effect) (d delays) {
	n := &network{links: r.p.Links, hastened: map[link.Path]bool{}, members: r.p.Setting.Nodes}
	n.majority = len(n.members)/2 + 1
	for _, a := range r.faults {
		for p, s := range a.overlay {
			n.hastened[p] = n.hastened[p] || s.Reorder > 0 || (s.Jitter > 0 && expect.Earliest(s) <= 0)
		}
		if a.regrouped {
			n.majority = 0
		}
	}
	for _, e := range effects {
		d.edges = append(d.edges, e.from, e.to)
	}
	slices.Sort(d.edges)
	d.edges, d.always = slices.Compact(d.edges), n.period()
	for range d.edges {
		d.periods = append(d.periods, n.period())
	}
	for _, e := range effects {
		for i, _ := slices.BinarySearch(d.edges, e.from); d.edges[i] < e.to; i++ {
			d.periods[i].addEffect(e)
		}
	}
	return d
}

func (n *network) period() *period {
	return &period{n, map[link.Path]time.Duration{}, map[string]bool{}, map[string]time.Duration{}}
}

func (p *period) addEffect(e effect) {
	sum, err := p.links[e.path].Then(e.shape)
	switch {
	case e.held != "":
		p.held[e.held] = true
	case e.shape.Cut:
		p.slowed[e.path] = never
	case err == nil && !p.hastened[e.path]:
		p.slowed[e.path] = max(p.slowed[e.path], expect.Earliest(sum))
	}
}

// periodOf returns the period that contains the whole operation, or d.always if there is none.
func (d *delays) periodOf(o *history.Op) *period {
	next, _ := slices.BinarySearch(d.edges, o.Call+1)
	if next == 0 || next == len(d.edges) || o.Return > d.edges[next] {
		return d.always
	}
	return d.periods[next-1]
}

// delay returns how long a packet takes on the path, at least.
func (p *period) delay(on link.Path) time.Duration {
	if p.hastened[on] {
		return p.slowed[on]
	}
	return max(p.slowed[on], expect.Earliest(p.links[on]))
}

// quorumRoundTrip returns the shortest time in which the member can reach a majority and get its replies, by way of any
// other members. A write and a linearizable read wait at least that long, whichever member leads.
func (p *period) quorumRoundTrip(member string) time.Duration {
	took, known := p.rounds[member]
	if known || p.majority == 0 || !slices.Contains(p.members, member) {
		return took
	}
	all := p.distances(member, func(near, far string) link.Path { return link.Path{From: near, To: far} })
	for i, back := range p.distances(member, func(near, far string) link.Path { return link.Path{From: far, To: near} }) {
		all[i] += back
	}
	slices.Sort(all)
	p.rounds[member] = all[p.majority-1]
	return p.rounds[member]
}

// distances returns the minimum delay between the member and every member, through running members only. It uses
// Dijkstra's algorithm.
func (p *period) distances(member string, path func(near, far string) link.Path) []time.Duration {
	all := slices.Repeat([]time.Duration{never}, len(p.members))
	var open []int
	for i, m := range p.members {
		if m == member {
			all[i] = 0
		}
		if !p.held[m] {
			open = append(open, i)
		}
	}
	for len(open) > 0 {
		near := slices.MinFunc(open, func(a, b int) int { return cmp.Compare(all[a], all[b]) })
		open = slices.DeleteFunc(open, func(i int) bool { return i == near })
		for _, far := range open {
			all[far] = min(all[far], all[near]+p.delay(path(p.members[near], p.members[far])))
		}
	}
	return all
}
