package link

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// A Traffic is the traffic of one run.
type Traffic struct {
	From, To []float64          // of each sample, in seconds since the load started
	Rates    map[Path][]float64 // in each sample, in kB/s
	// Sockets has the paths with unsent bytes at the end of each sample. A map is nil if TCP's state is not known.
	Sockets []map[Path]Sockets
}

// ReadTraffic returns the traffic in the history. Observed runs, and those of earlier releases, have no samples.
func ReadTraffic(h *history.History) Traffic {
	start, _ := h.PhaseStart("load")
	var samples []history.Event
	backlogs := map[time.Duration]map[Path]Sockets{}
	for _, e := range h.Events {
		if e.Kind == BacklogKind {
			backlogs[e.At] = readBacklog(e)
		}
		if e.Kind == TrafficKind && e.Data[spanKey] > 0 && e.At > start {
			samples = append(samples, e)
		}
	}
	t := Traffic{Rates: map[Path][]float64{}}
	for i, e := range samples {
		end := (e.At - start).Seconds()
		span := e.Data[spanKey]
		t.From = append(t.From, max(0, end-span))
		t.To = append(t.To, end)
		t.Sockets = append(t.Sockets, backlogs[e.At])
		for name, bytes := range e.Data {
			from, to, isPath := strings.Cut(name, ">")
			if !isPath {
				continue
			}
			path := Path{From: from, To: to}
			if t.Rates[path] == nil {
				t.Rates[path] = make([]float64, len(samples))
			}
			t.Rates[path][i] = bytes / span / 1000
		}
	}
	return t
}

// Paths returns the paths that delivered anything, in the order of their hosts.
func (t Traffic) Paths() []Path { return slices.SortedFunc(maps.Keys(t.Rates), comparePaths) }

// A TrafficPair is the traffic between two hosts, in both directions together.
type TrafficPair struct {
	Name  string    // "n1–n2", or Others
	Rates []float64 // in each sample, in kB/s
}

// trafficOthers is the name of the Pair that stands for all pairs without one of their own. It has their highest rate.
const trafficOthers = "busiest other pair"

// A TrafficGroup selects pairs of hosts. Its value is the label of an axis.
type TrafficGroup string

// The groups of pairs.
const (
	TrafficBetweenNodes TrafficGroup = "nodes (kB/s)"
	TrafficWithClients  TrafficGroup = "clients (kB/s)"
)

func groupOf(p Path) TrafficGroup {
	if strings.HasPrefix(p.From, "n") && strings.HasPrefix(p.To, "n") {
		return TrafficBetweenNodes
	}
	return TrafficWithClients
}

// Pairs returns the group's pairs in the order of their hosts. If there are more than limit, it returns the limit-1
// busiest, and then Others.
func (t Traffic) Pairs(g TrafficGroup, limit int) (all []TrafficPair) {
	rates := map[Path][]float64{}
	totals := map[Path]float64{}
	for _, path := range t.Paths() {
		if groupOf(path) != g {
			continue
		}
		pair := slices.MinFunc([]Path{path, path.Back()}, comparePaths)
		if rates[pair] == nil {
			rates[pair] = make([]float64, len(t.To))
		}
		for i, rate := range t.Rates[path] {
			rates[pair][i] += rate
			totals[pair] += rate
		}
	}
	named := slices.SortedFunc(maps.Keys(rates), func(a, b Path) int {
		return cmp.Or(cmp.Compare(totals[b], totals[a]), comparePaths(a, b))
	})
	var others []TrafficPair
	if len(named) > limit {
		for _, pair := range named[limit-1:] {
			others = append(others, TrafficPair{Rates: rates[pair]})
		}
		named = named[:limit-1]
		others = []TrafficPair{{trafficOthers, highestRates(others)}}
	}
	slices.SortFunc(named, comparePaths)
	for _, pair := range named {
		all = append(all, TrafficPair{pair.From + "–" + pair.To, rates[pair]})
	}
	return append(all, others...)
}

// TrafficAxisTop returns the highest rate that a figure of the pairs should show. It cuts off short bursts, such as a snapshot
// for a node that catches up, which would flatten all other lines. There must be a pair.
func TrafficAxisTop(pairs []TrafficPair) float64 {
	const usual, headroom = 0.8, 2.5
	highest := highestRates(pairs)
	slices.Sort(highest)
	peak := highest[len(highest)-1]
	return cmp.Or(min(peak, headroom*stats.Quantile(highest, usual)), peak)
}

// highestRates returns the highest rate of any pair in each sample.
func highestRates(pairs []TrafficPair) []float64 {
	highest := make([]float64, len(pairs[0].Rates))
	for _, pair := range pairs {
		for i, rate := range pair.Rates {
			highest[i] = max(highest[i], rate)
		}
	}
	return highest
}
