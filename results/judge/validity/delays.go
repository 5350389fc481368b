package validity

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

// infiniteDelay is the delay of a cut path. It is small enough that the sum of a few does not overflow.
const infiniteDelay = time.Duration(1 << 56)

// An effect is a held member or an impaired path, with the span for which it certainly lasted.
type effect struct {
	during history.Span
	held   string
	path   link.Path
	shape  link.Shape
}

// delays gives the minimum delays between hosts. periods[i] applies between edges[i] and edges[i+1]. baseline has no
// effects, so its delays are lower bounds at any time.
type delays struct {
	edges    []time.Duration
	periods  []*period
	baseline *period
}

// A period is a time during which no effect began or ended.
type period struct {
	*network
	faultDelays map[link.Path]time.Duration // the minimum delays of impaired paths
	held        map[string]bool             // the members that are dead or paused
	quorumTrips map[string]time.Duration    // caches quorumRoundTrip
}

// A network is what all periods share.
type network struct {
	links      link.Matrix
	mayBeEarly map[link.Path]bool // jitter or reordering by a fault lets packets arrive sooner than planned
	members    []string
	majority   int // 0 where it is not known
}

func (c *answerChecker) newDelays(effects []effect) (d delays) {
	n := &network{links: c.plan.Links, mayBeEarly: map[link.Path]bool{}, members: c.plan.Setting.Nodes}
	n.majority = len(n.members)/2 + 1
	for _, f := range c.faults {
		for p, s := range f.overlay {
			n.mayBeEarly[p] = n.mayBeEarly[p] || s.Reorder > 0 || (s.Jitter > 0 && link.ProbeEarliest(s) <= 0)
		}
		if f.membershipChanged {
			n.majority = 0
		}
	}
	for _, e := range effects {
		d.edges = append(d.edges, e.during.From, e.during.To)
	}
	slices.Sort(d.edges)
	d.edges = slices.Compact(d.edges)
	d.baseline = n.period()
	for range d.edges {
		d.periods = append(d.periods, n.period())
	}
	for _, e := range effects {
		for i, _ := slices.BinarySearch(d.edges, e.during.From); d.edges[i] < e.during.To; i++ {
			d.periods[i].addEffect(e)
		}
	}
	return d
}

func (n *network) period() *period {
	return &period{
		network:     n,
		faultDelays: map[link.Path]time.Duration{},
		held:        map[string]bool{},
		quorumTrips: map[string]time.Duration{},
	}
}

func (p *period) addEffect(e effect) {
	sum, err := p.links[e.path].Then(e.shape)
	switch {
	case e.held != "":
		p.held[e.held] = true
	case e.shape.Cut:
		p.faultDelays[e.path] = infiniteDelay
	case err == nil && !p.mayBeEarly[e.path]:
		p.faultDelays[e.path] = max(p.faultDelays[e.path], link.ProbeEarliest(sum))
	}
}

// periodOf returns the period that contains the whole operation, or d.baseline if there is none.
func (d *delays) periodOf(o *history.Op) *period {
	next, _ := slices.BinarySearch(d.edges, o.Call+1)
	if next == 0 || next == len(d.edges) || o.Return > d.edges[next] {
		return d.baseline
	}
	return d.periods[next-1]
}

// delay returns the minimum delay of the path.
func (p *period) delay(path link.Path) time.Duration {
	if p.mayBeEarly[path] {
		return p.faultDelays[path]
	}
	return max(p.faultDelays[path], link.ProbeEarliest(p.links[path]))
}

// quorumRoundTrip returns the shortest time in which the member can reach a majority and get its replies, by way of any
// other members. A write and a linearizable read wait at least that long, whichever member leads.
func (p *period) quorumRoundTrip(member string) time.Duration {
	took, known := p.quorumTrips[member]
	if known || p.majority == 0 || !slices.Contains(p.members, member) {
		return took
	}
	outward := func(near, far string) link.Path { return link.Path{From: near, To: far} }
	inward := func(near, far string) link.Path { return link.Path{From: far, To: near} }
	trips := p.distances(member, outward)
	for i, back := range p.distances(member, inward) {
		trips[i] += back
	}
	slices.Sort(trips)
	p.quorumTrips[member] = trips[p.majority-1]
	return p.quorumTrips[member]
}

// distances returns the minimum delay between the member and every member, through running members only. It uses
// Dijkstra's algorithm.
func (p *period) distances(member string, path func(near, far string) link.Path) []time.Duration {
	dist := slices.Repeat([]time.Duration{infiniteDelay}, len(p.members))
	var unvisited []int
	for i, m := range p.members {
		if m == member {
			dist[i] = 0
		}
		if !p.held[m] {
			unvisited = append(unvisited, i)
		}
	}
	for len(unvisited) > 0 {
		near := slices.MinFunc(unvisited, func(a, b int) int { return cmp.Compare(dist[a], dist[b]) })
		unvisited = slices.DeleteFunc(unvisited, func(i int) bool { return i == near })
		for _, far := range unvisited {
			dist[far] = min(dist[far], dist[near]+p.delay(path(p.members[near], p.members[far])))
		}
	}
	return dist
}
