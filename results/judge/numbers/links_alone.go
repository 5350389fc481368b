package numbers

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// An opGroup stands for the operations that are in the same slices.
type opGroup struct {
	client, node string
	kind         history.Kind
}

func (r *record) groupOf(i int, o *history.Row) opGroup {
	client, node := r.hostsOf(i)
	return opGroup{client, node, o.Kind}
}

// A routeGroup stands for the acknowledged operations that are in the same slices and phase, and take equally long on
// the links alone.
type routeGroup struct {
	opGroup
	phase   phase
	latency time.Duration
}

// addLinksAlone sets the median latency on the links alone, for the whole load and for each of its slices, and
// the excess of writes over it.
func addLinksAlone(r *record, window faultWindow, timeline *replay.Timeline, outcomes *opOutcomes, s *results.Summary) {
	routes := newRouteTimer(r, timeline)
	if !routes.hasModel {
		return
	}
	counts, excess := countRoutes(r, window, routes, outcomes)
	s.Excess = results.ByPhase[*float64]{
		All:    medianMillis(slices.Concat(excess[:]...)),
		Before: medianMillis(excess[Before]), During: medianMillis(excess[During]), After: medianMillis(excess[After]),
	}
	groups := slices.SortedFunc(maps.Keys(counts), func(a, b routeGroup) int { return cmp.Compare(a.latency, b.latency) })
	sizes := make([]int, len(groups))
	for i, g := range groups {
		sizes[i] = counts[g]
	}
	medians := func(slice *results.Slice) results.ByPhase[*float64] {
		const whole = After + 1
		var totals, seen [whole + 1]int
		var found [whole + 1]*float64
		var selected []int
		for i, g := range groups {
			if inSlice(r, g.opGroup, slice) {
				selected = append(selected, i)
				totals[g.phase] += sizes[i]
				totals[whole] += sizes[i]
			}
		}
		for _, i := range selected {
			for _, p := range []phase{groups[i].phase, whole} {
				if seen[p] += sizes[i]; found[p] == nil && 2*seen[p] >= totals[p] {
					found[p] = new(human.Millis(groups[i].latency))
				}
			}
		}
		return results.ByPhase[*float64]{
			All: found[whole], Before: found[Before], During: found[During], After: found[After],
		}
	}
	s.LinksAlone = medians(&results.Slice{})
	for i := range s.Slices {
		s.Slices[i].LinksAlone = medians(&s.Slices[i])
	}
}

// medianMillis returns nil if there are no samples. It overwrites them.
func medianMillis(samples []time.Duration) *float64 {
	if len(samples) == 0 {
		return nil
	}
	return new(human.Millis(stats.Quantile(stats.Ordered(samples), 0.5)))
}

// countRoutes groups the operations that have a latency, and that went through a known node. It also returns the excess
// of each write over its route, by phase.
func countRoutes(
	r *record, window faultWindow, routes *routeTimer, outcomes *opOutcomes,
) (counts map[routeGroup]int, excess [3][]time.Duration) {
	counts = map[routeGroup]int{}
	for i, o := range r.H.Rows() {
		if !r.isMeasured(o) || !outcomes.Acknowledged(i, o) {
			continue
		}
		g := r.groupOf(i, o)
		route, known := routes.timeOf(i, o, g)
		if !known {
			continue
		}
		p := window.phaseOf(o.Due, o.Return)
		counts[routeGroup{g, p, route.linksAlone}]++
		if route.hasExcess {
			excess[p] = append(excess[p], route.excess)
		}
	}
	return counts, excess
}

// A routeTimer divides the latency of operations into the time on the links and the rest.
type routeTimer struct {
	rec      *record
	timeline *replay.Timeline
	hasModel bool // the system has a model of its round trips
	model    tripModel
	payload  int
	known    map[route]time.Duration
}

type route struct {
	state *replay.State
	tripRequest
}

// A routeTime is the latency of one operation, divided. Only a write without a lock has an excess.
type routeTime struct {
	linksAlone, excess time.Duration
	hasExcess          bool
}

func newRouteTimer(r *record, timeline *replay.Timeline) *routeTimer {
	return &routeTimer{
		rec: r, timeline: timeline, hasModel: r.Info.Raft && !r.Info.Elsewhere && !r.Info.Fronted,
		model: tripModel{Nodes: r.Info.Nodes, HostRate: r.Info.HostRate}, payload: r.Info.Setup().Payload,
		known: map[route]time.Duration{},
	}
}

// timeOf divides the latency of acknowledged operation i, whose row is o. known is false if its route is not.
func (t *routeTimer) timeOf(i int, o *history.Row, g opGroup) (_ routeTime, known bool) {
	if !t.hasModel || g.node == results.UnknownNode {
		return routeTime{}, false
	}
	request := tripRequest{Client: g.client, Node: g.node, Local: needsNoMajority(t.rec, i, o)}
	if o.Kind == history.Write && o.Plain() && !o.Delete() {
		request.Bytes = t.payload
	}
	// If the cluster changed meanwhile, the operation may have taken either route.
	first := t.timeline.At(o.Call)
	last := t.timeline.At(o.Return)
	least := t.latency(route{last, request})
	most := least
	if first != last && first.Leader != "" {
		earlier := t.latency(route{first, request})
		least = min(least, earlier)
		most = max(most, earlier)
	}
	return routeTime{
		linksAlone: least,
		excess:     max(0, o.Latency()-most), // jitter can shorten a route
		hasExcess:  o.Kind == history.Write && (o.Plain() || t.rec.H.At(i).Lock == ""),
	}, true
}

func (t *routeTimer) latency(k route) time.Duration {
	d, ok := t.known[k]
	if !ok {
		d = t.model.Latency(k.state, k.tripRequest)
		t.known[k] = d
	}
	return d
}

// needsNoMajority reports whether a node may answer operation i without a round trip to a majority.
func needsNoMajority(r *record, i int, o *history.Row) bool {
	return r.isLocalRead(o) || r.isKeepAlive(i, o)
}

func inSlice(r *record, g opGroup, s *results.Slice) bool {
	if s.Kind != "" && s.Kind != kindNames[g.kind] {
		return false
	}
	switch s.Label {
	case results.ByRegion:
		return r.Info.Regions[g.client] == s.Name
	case results.ByClient:
		return g.client == s.Name
	case results.ByNode:
		return g.node == s.Name
	case results.ByRole:
		return slices.Contains(s.Nodes, g.node)
	}
	return true
}
