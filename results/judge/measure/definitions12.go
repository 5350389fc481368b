package measure

import (
	"slices"

	"github.com/reckon-bench/reckon/results"
)

func redefinedIn12(m Measure, o Outcome) bool {
	if m.selector.Label == results.ByFault { // older summaries lack these numbers
		return o.FaultFrom != nil
	}
	return m.IsDowntime && mayCountUnfinishedFailover(o, m.within.span(o))
}

// mayCountUnfinishedFailover reports whether a short failover in the span may not have ended when the load did.
func mayCountUnfinishedFailover(o Outcome, span [2]float64) bool {
	u := o.Unavailability
	return slices.ContainsFunc(ObservedFailovers(o.Leaderships, o.Injections), func(f Failover) bool {
		isCounted := results.Overlap(f.Span(), u.Failovers...) > 0 && results.Overlap(span, f.Span()) > 0
		isInLastGap := u.Lasted && u.Gap[0] <= f.To
		return isCounted && (f.To > o.LoadEnd-results.JustThen || isInLastGap)
	})
}
