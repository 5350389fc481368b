package measure

import (
	"math"
	"slices"
)

// rates returns the throughput, the goodput and the share of errors, each by phase.
func rates() []Measure {
	var throughputs, goodputs, errors []Measure
	for _, p := range phases {
		ops := &opSet{phase: p}
		throughputs = append(throughputs, Measure{
			Name: "throughput" + p.name, Label: "throughput" + p.label, kind: kindThroughput,
			Doc:    "acknowledged operations per second" + p.label + ", also those that missed the SLO",
			Higher: true, Compared: p == wholeLoad, Control: p.index == 0, needsFault: p.needsFault(),
			selects: ops, of: throughput(p),
		})
		goodputs = append(goodputs, Measure{
			Name: "goodput" + p.name, Label: "goodput" + p.label, kind: kindThroughput,
			Doc:    "operations per second" + p.label + " that were acknowledged within the SLO",
			Higher: true, ByLimit: true, Control: p.index == 0, needsFault: p.needsFault(), selects: ops, of: goodput(p),
		})
		errors = append(errors, Measure{
			Name: Errors + p.name, Label: Unanswered + p.label, kind: kindShare, LeastChange: leastShareChange,
			Doc:     "unanswered operations" + p.label,
			Control: p.index == 0, needsFault: p.needsFault(), selects: ops, of: errorPercent(p),
		})
	}
	return slices.Concat(throughputs, goodputs, errors)
}

// PhaseSeconds returns the length of the phase whose operations the measure counts. For other measures, it is that of
// the load after the warm-up.
func (m Measure) PhaseSeconds(o Outcome) float64 {
	if m.selects == nil {
		return wholeLoad.seconds(o)
	}
	return m.selects.phase.seconds(o)
}

func throughput(p phase) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		if o.isOfFault() && o.Throughput.Goodput == nil { // it is too short for a rate
			return math.NaN(), 0
		}
		return ifAnyOpSent(o, orNaN(in(p, o.Throughput.ByPhase())))
	}
}

func goodput(p phase) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		return orNaN(in(p, o.Throughput.GoodputByPhase())), 0
	}
}

func errorPercent(p phase) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		if a := (opSet{phase: p}).answers(o); a != nil {
			return 100 * a.UnansweredShare(), 0
		}
		return math.NaN(), 0
	}
}

// Acknowledged returns how many operations after the warm-up were acknowledged, and how many were sent. The
// count is at most that of the served operations, which leaves out those that an outage held up at the end.
func (o Outcome) Acknowledged() (acknowledged, sent int) {
	all := o.Answers.All
	if all == nil {
		return o.Ops.OK, o.Ops.Offered
	}
	served := all.Sent - all.Unanswered
	switch {
	case o.Warmup == 0:
		return min(o.Ops.OK, served), o.Ops.Offered
	case o.Latency.All == nil:
		return 0, all.Sent
	}
	return min(o.Latency.All.N, served), all.Sent
}

func acknowledgedPercent(o Outcome) (float64, int) {
	acknowledged, sent := o.Acknowledged()
	return ifAnyOpSent(o, 100*float64(acknowledged)/float64(max(1, sent)))
}
