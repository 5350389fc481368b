package measure

import (
	"cmp"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
)

func redefinedIn19(m Measure, o Outcome) bool {
	switch {
	case m.kind == kindDegraded:
		return o.FaultFrom != nil && missedSLOAtAll(o)
	case m.Name == rejoin:
		return mayMeetFaultInRejoin(o)
	case m.Name == ProcedureTime:
		return slices.ContainsFunc(o.Injections, isProcedure)
	case m.Name == NodeOutage:
		return false
	case m.IsOutage(), m.selector.Label == results.ByFault: // an injection counts until its outages end
		return mayJoinOutages(o)
	case m.OmitsUnanswered: // it is unbounded from the phase in which the last outage began
		return endedDown(o) && mayJoinOutages(o)
	}
	return false
}

func isProcedure(k results.Injection) bool { return trait.Has(k.Fault, reckon.Procedure) }

func missedSLOAtAll(o Outcome) bool {
	if o.Degradation == nil || o.Degradation.WithinSLO.All == nil {
		return false
	}
	return o.Degradation.WithinSLO.All.WithinSLO < o.Degradation.WithinSLO.All.Offered
}

// mayMeetFaultInRejoin reports whether a fault may have been active between a heal and the node's steady service, or
// have followed soon enough to excuse a stall.
func mayMeetFaultInRejoin(o Outcome) bool {
	if o.Rejoin == nil {
		return false
	}
	patience := 1e3
	if o.Setup != nil && o.Setup.LinkLatency != nil {
		patience = max(patience, 10*o.Setup.LinkLatency[1])
	}
	untilNextRequest := *cmp.Or(o.Unavailability.Usual, new(0.0))
	reach := (o.Rejoin.Took + 2*patience + untilNextRequest) / 1e3
	faults := faultSpans(o)
	for i := 1; i < len(faults); i++ {
		if faults[i][0] < faults[i-1][1]+reach {
			return true
		}
	}
	return false
}

// faultSpans returns the times of the injections that took effect, in the order of their starts.
func faultSpans(o Outcome) (spans [][2]float64) {
	for _, k := range o.Injections {
		if k.TookEffect() && k.Acted != nil {
			spans = append(spans, [2]float64{*k.Acted, *cmp.Or(k.Healed, new(math.Inf(1)))})
		}
	}
	slices.SortFunc(spans, func(a, b [2]float64) int { return cmp.Compare(a[0], b[0]) })
	return spans
}

// mayJoinOutages reports whether two outages of a part of the load may now be one. A summary does not say when
// operations were lost. So it must show that too few were lost in all, or that the cluster was healthy in between.
func mayJoinOutages(o Outcome) bool {
	parts := append(o.Outages.Parts(), results.PartGap{Gap: new(o.Unavailability.Total())})
	return slices.ContainsFunc(parts, func(p results.PartGap) bool {
		if p.Gap == nil || p.Usual == nil {
			return false
		}
		for i := 1; i < len(p.Outages); i++ {
			first := p.Outages[i-1]
			second := p.Outages[i]
			between := [2]float64{first[1], second[0]}
			if second[1]-first[0] <= longestHalfLost(o, p) && 1e3*longestHealthy(o, between) < *p.Usual {
				return true
			}
		}
		return false
	})
}

// longestHalfLost returns for how many seconds at most the part can have lost half of its operations.
func longestHalfLost(o Outcome, p results.PartGap) float64 {
	const margin = 1.5 // the rate varies by chance
	ops := o.Ops
	if p.Part != nil {
		ops = p.Part.Ops
	}
	lost := float64(ops.Failed + ops.Unknown)
	sent := float64(ops.Offered)
	ofKind := map[string]*results.AnswerStats{"reads": o.Answers.Reads, "writes": o.Answers.Writes}[p.Kind]
	switch {
	case lost == 0:
		return 0
	case o.ClosedLoop, o.hasUnevenLoad(), o.Outages.LocalReads, o.hasKeepAlives, o.Answers.All == nil:
		return math.Inf(1)
	case ofKind != nil:
		lost = min(lost, float64(ofKind.Unanswered))
		sent *= float64(ofKind.Sent) / float64(o.Answers.All.Sent)
	}
	return margin * 2 * lost / sent * o.LoadEnd
}

// longestHealthy returns the most seconds of the span in a row without a fault, an unclear gap or a node's outage. It
// returns 0 for a store that loses operations without a fault.
func longestHealthy(o Outcome, span [2]float64) (longest float64) {
	if before := o.Answers.Before; before == nil || before.Unanswered > 0 {
		return 0
	}
	unhealthy := slices.Concat(faultSpans(o), o.unclear)
	for _, node := range o.Outages.Members {
		for _, g := range []*results.Gap{&node.Gap, node.Reads, node.Writes} {
			if g != nil {
				unhealthy = slices.Concat(unhealthy, g.Outages, g.Possible)
			}
		}
	}
	slices.SortFunc(unhealthy, func(a, b [2]float64) int { return cmp.Compare(a[0], b[0]) })
	from := span[0]
	for _, at := range unhealthy {
		longest = max(longest, min(at[0], span[1])-from)
		from = max(from, at[1])
	}
	return max(longest, span[1]-from)
}
