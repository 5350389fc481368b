package measure

import (
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results"
)

func redefinedIn15(m Measure, o Outcome) bool {
	if m.selector.Label == results.ByFault || m.Name == NodeOutage || m.Name == rejoin {
		return mayHaveCutOffClient(o)
	}
	if m.Quantity != "throughput" || m.selects == nil || m.Control || o.FaultFrom == nil || o.Latency.All == nil {
		return false
	}
	heal := o.LoadEnd
	if o.FaultTo != nil {
		heal = min(heal, *o.FaultTo)
	}
	// Only an operation that was in flight at the end of a phase can count in another one.
	mayMove := func(edge float64) bool {
		inFlight := [2]float64{max(*o.FaultFrom, edge-o.Latency.All.Max/1e3), edge}
		return results.Overlap(inFlight, newlyUnable(o)...) > 0
	}
	switch m.selects.phase {
	case wholeLoad:
		return mayMove(o.LoadEnd)
	case phases[1]: // during the fault
		return mayMove(heal)
	}
	return mayMove(heal) || mayMove(o.LoadEnd)
}

// newlyUnable returns the times in which a node could not serve for another reason than an active cut, kill or pause:
// there was no leader, or the node had not started again.
func newlyUnable(o Outcome) (spans [][2]float64) {
	untilNextLeader := func(from float64) [2]float64 {
		for _, l := range o.Leaderships {
			if l.At > from && l.Node != "" {
				return [2]float64{from, l.At}
			}
		}
		return [2]float64{from, math.Inf(1)}
	}
	for _, l := range o.Leaderships {
		if l.Node == "" {
			spans = append(spans, untilNextLeader(l.At))
		}
	}
	for _, k := range o.Injections {
		if k.TookLeader && k.Acted != nil {
			spans = append(spans, untilNextLeader(*k.Acted))
		}
	}
	for _, node := range o.Outages.Members {
		for _, k := range o.Injections {
			if k.Healed == nil || !slices.Contains(k.Stops(), node.Name) {
				continue
			}
			for _, unable := range node.Unable {
				if unable[0] <= *k.Healed && *k.Healed < unable[1] {
					spans = append(spans, [2]float64{*k.Healed, unable[1]})
				}
			}
		}
	}
	return spans
}

// mayHaveCutOffClient reports whether faults may have separated one of several clients from every node. One partition
// that has a node on each side cannot do that.
func mayHaveCutOffClient(o Outcome) bool {
	if len(o.Outages.Clients) == 1 {
		return false
	}
	isNode := func(host string) bool { return strings.HasPrefix(host, "n") }
	end := math.Inf(-1) // of the earlier injections on clients' links
	for _, k := range o.Injections {
		if !k.Clients || k.Acted == nil {
			continue
		}
		splitsNodes := k.Action != nil && slices.ContainsFunc(k.Action.Hosts, isNode) && slices.ContainsFunc(k.Action.From, isNode)
		if !splitsNodes || *k.Acted < end {
			return true
		}
		end = math.Inf(1)
		if k.Healed != nil {
			end = *k.Healed
		}
	}
	return false
}
