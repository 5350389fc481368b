package measure

import (
	"slices"

	"github.com/reckon-bench/reckon/results"
)

func redefinedIn16(m Measure, o Outcome) bool {
	return m.IsDowntime && mayBeginFailoverEarly(o, m.within.span(o))
}

// mayBeginFailoverEarly reports whether a failover in the span begins with a fault that the leader may have outlasted.
// Such a fault took the leader only together with an earlier one, which ended well before the new leader was seen.
func mayBeginFailoverEarly(o Outcome, span [2]float64) bool {
	all := slices.Concat(ObservedFailovers(o.Leaderships, o.Injections),
		ShortFailover(o.Unavailability, o.Leaderships, o.Injections))
	return slices.ContainsFunc(all, func(f Failover) bool {
		if results.Overlap(span, f.Span()) == 0 {
			return false
		}
		return slices.ContainsFunc(o.Injections, func(k results.Injection) bool {
			if !k.TookLeader || k.Acted == nil || k.InEffect == nil || *k.InEffect != f.From || hitsLeaderItself(o, k) {
				return false
			}
			return slices.ContainsFunc(o.Injections, func(other results.Injection) bool {
				overlaps := other.Acted != k.Acted && other.InForce(*k.Acted)
				return overlaps && other.Healed != nil && *other.Healed+results.JustThen < f.To
			})
		})
	})
}

// hitsLeaderItself reports whether the injection stopped or isolated the node that led then.
func hitsLeaderItself(o Outcome, k results.Injection) bool {
	leader := ""
	for _, l := range o.Leaderships {
		if l.At <= *k.Acted && l.Node != "" {
			leader = l.Node
		}
	}
	return slices.Contains(k.Stops(), leader) || k.CutOff(leader)
}
