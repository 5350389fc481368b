package numbers

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// severeLoss is the share of lost packets from which TCP's backoff can keep a healthy node out for seconds. Nearly half
// of the round trips then fail, and each failure doubles the wait.
const severeLoss = 0.25

// linkLimits decides which impairments keep a healthy node from serving, as a cut does. It judges only their size. The
// node's answers cannot decide it, because a slow return under a mild fault looks the same.
type linkLimits struct {
	nodes, clients []string
	leaderless     bool
	patience       time.Duration         // how long an answer may take
	usualRate      map[link.Path]float64 // what each path carried before the first fault, in bits per second
	// usualSharedRate has the sum of those for the paths from each region to each other.
	usualSharedRate map[link.Path]float64
}

func newLinkLimits(r *record, window faultWindow, state *faultState, patience time.Duration) linkLimits {
	l := linkLimits{
		nodes: state.members, clients: state.clients, leaderless: r.Info.Leaderless, patience: patience,
		usualRate: map[link.Path]float64{}, usualSharedRate: map[link.Path]float64{},
	}
	limitsRate := func(e history.Event) bool {
		return slices.ContainsFunc(e.Overlay, func(l history.Layer) bool { return l.Rate > 0 })
	}
	if !slices.ContainsFunc(r.H.Events, limitsRate) {
		return l
	}
	samples := link.ReadTraffic(r.H)
	if before, _ := slices.BinarySearch(samples.To, r.Since(window.FaultFrom)); before > 0 {
		for path, kBps := range samples.Rates {
			l.usualRate[path] = 8e3 * stats.Median(slices.Sorted(slices.Values(kBps[:before])))
			regions := link.Path{From: r.Info.Regions[path.From], To: r.Info.Regions[path.To]}
			l.usualSharedRate[regions] += l.usualRate[path]
		}
	}
	return l
}

// isSevere reports whether the layer loses too many packets, makes a round trip longer than the patience, or leaves its
// path or its shared queue less than the usual rate.
func (l linkLimits) isSevere(layer history.Layer) bool {
	usual := l.usualRate[link.Path{From: layer.From, To: layer.To}]
	if layer.FromRegion != "" {
		usual = l.usualSharedRate[link.Path{From: layer.FromRegion, To: layer.ToRegion}]
	}
	isTooSlow := 0 < layer.Rate && float64(layer.Rate) < usual
	return layer.Loss >= severeLoss || 2*layer.Delay > l.patience || isTooSlow
}

// separates reports whether faults impair either direction between the hosts severely.
func (l linkLimits) separates(s *replay.State, a, b string) bool {
	path := link.Path{From: a, To: b}
	return l.isSevere(s.Impairment(path)) || l.isSevere(s.Impairment(path.Back()))
}

// hinders reports whether severe impairments separate the node from the leader, from a majority or from all clients.
func (l linkLimits) hinders(s *replay.State, node string) bool {
	if len(s.Overlays) == 0 {
		return false
	}
	reached := func(hosts []string) (n int) {
		for _, host := range hosts {
			if !l.separates(s, node, host) {
				n++
			}
		}
		return n
	}
	if len(l.clients) > 0 && reached(l.clients) == 0 {
		return true
	}
	if l.leaderless {
		return false
	}
	return l.separates(s, node, s.LastLeader) || (node == s.LastLeader && 2*reached(l.nodes) <= len(l.nodes))
}

// mildInjections returns the numbers of the injections that only added a mild loss or delay.
func (l linkLimits) mildInjections(events []history.Event) map[int]bool {
	mayStall := func(layer history.Layer) bool {
		isKnown := layer.Loss > 0 || (layer.Delay > 0 && !layer.Lossy)
		return !isKnown || layer.Rate > 0 || l.isSevere(layer)
	}
	mild := map[int]bool{}
	for _, e := range events {
		injection, ofFault := e.InjectionNumber()
		wasMild, seen := mild[injection]
		switch {
		case !ofFault || (seen && !wasMild):
		case e.Kind == history.Held:
			mild[injection] = false
		case e.Kind == history.Degraded:
			mild[injection] = !slices.ContainsFunc(e.Overlay, mayStall)
		}
	}
	return mild
}
