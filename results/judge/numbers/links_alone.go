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

// A routeGroup stands for the acknowledged operations that are in the same slices and phase, and take equally long on
// the links alone.
type routeGroup struct {
	client, node string
	kind         history.Kind
	phase        phase
	latency      time.Duration
}

// addLinksAlone sets the median latency on the links alone, for the whole load and for each of its slices, and
// the excess of writes over it.
func addLinksAlone(r *record, window faultWindow, timeline *replay.Timeline, outcomes *opOutcomes, s *results.Summary) {
	if !r.Info.Raft || r.Info.Elsewhere || r.Info.Fronted {
		return
	}
	counts, excess := countRoutes(r, window, timeline, outcomes)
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
			if inSlice(r, g, slice) {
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
	r *record, window faultWindow, timeline *replay.Timeline, outcomes *opOutcomes,
) (counts map[routeGroup]int, excess [3][]time.Duration) {
	type route struct {
		state *replay.State
		tripRequest
	}
	model, known := tripModel{Nodes: r.Info.Nodes, HostRate: r.Info.HostRate}, map[route]time.Duration{}
	latency := func(k route) time.Duration {
		d, ok := known[k]
		if !ok {
			d = model.Latency(k.state, k.tripRequest)
			known[k] = d
		}
		return d
	}
	counts, payload := map[routeGroup]int{}, r.Info.Setup().Payload
	for i, o := range r.H.Rows() {
		if !r.isMeasured(o) || !outcomes.Acknowledged(i, o) {
			continue
		}
		client, node := r.hostsOf(i)
		if node == results.UnknownNode {
			continue
		}
		request := tripRequest{Client: client, Node: node, Local: needsNoMajority(r, i, o)}
		if o.Kind == history.Write && o.Plain() && !o.Delete() {
			request.Bytes = payload
		}
		// If the cluster changed meanwhile, the operation may have taken either route.
		first, last := timeline.At(o.Call), timeline.At(o.Return)
		least := latency(route{last, request})
		most := least
		if first != last && first.Leader != "" {
			earlier := latency(route{first, request})
			least, most = min(least, earlier), max(most, earlier)
		}
		p := window.phaseOf(o.Due, o.Return)
		counts[routeGroup{client, node, o.Kind, p, least}]++
		if o.Kind == history.Write && (o.Plain() || r.H.At(i).Lock == "") {
			excess[p] = append(excess[p], max(0, o.Latency()-most)) // jitter can shorten a route
		}
	}
	return counts, excess
}

// needsNoMajority reports whether a node may answer operation i without a round trip to a majority.
func needsNoMajority(r *record, i int, o *history.Row) bool {
	return r.isLocalRead(o) || r.isKeepAlive(i, o)
}

func inSlice(r *record, g routeGroup, s *results.Slice) bool {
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
