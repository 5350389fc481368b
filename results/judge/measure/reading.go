package measure

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results"
)

// A Reading is a run's value of a measure, with whether it is exact, a lower bound or missing.
type Reading struct {
	// Value is NaN if it is missing, and +Inf if service did not recover or nothing was acknowledged.
	Value float64
	// MinSamples is how many operations or events the measure needs, if the value is missing for lack of them.
	MinSamples int

	most    float64 // the value if all unclear gaps were outages
	bound   bound
	why     string // explains bound
	omitted string // counts the operations that the value leaves out; may be ""
}

// A bound says why a value leaves out that service was still down when the load ended.
type bound int

const (
	noBound       bound = iota
	omitsUnserved       // it counts only what the store served
	omitsFault          // it counts only the faults from which service came back
	cutShort            // only the end of the load kept it from growing
)

// Read returns the run's value, and what the record shows of it.
func (m Measure) Read(o Outcome) (r Reading) {
	r.Value, r.MinSamples = m.of(o)
	r.most = r.Value
	if m.atMost != nil {
		r.most = m.atMost(o)
	}
	if m.whole == nil {
		r.bound, r.why, r.omitted = m.boundOf(o, r)
		return r
	}
	for _, slice := range m.slicesOf(o) {
		if one := m.whole.Read(slice); one.HidesEnd() {
			r.bound, r.why, r.omitted = one.bound, one.why, one.omitted
		}
	}
	return r
}

// HidesEnd reports whether the value is only a lower bound, because service was still down when the load ended.
func (r Reading) HidesEnd() bool { return r.bound != noBound }

// IsUnclear reports whether unclear gaps may add half a second to the value, or more than double it.
func (r Reading) IsUnclear() bool {
	return r.most > r.Value && (r.most-r.Value >= 1e3*results.JustThen || r.most > 2*r.Value)
}

func (m Measure) boundOf(o Outcome, r Reading) (_ bound, why, omitted string) {
	endsInUnclearGap := m.atMost != nil && math.IsInf(r.most, 1)
	switch {
	case o.slice != nil && m.ops != nil && m.ops.staysDown(o):
		return omitsUnserved, m.Title() + ": still down when the load ended", ""
	case m.ofAnswered != nil && m.ofAnswered.staysDown(o):
		return omitsUnserved, "the store did not recover", m.ofAnswered.unansweredText(o)
	case m.OmitsUnanswered && r.MinSamples == 0 && m.ops.heldUpShare(o) > m.tail:
		return omitsUnserved, "a node or client was still down when the load ended", m.ops.unansweredText(o)
	case m.Name == AfterHeal && slices.Contains(o.Unavailability.Censored, true):
		return omitsFault,
			m.Title() + " is not known, as service did not come back from every fault before the load ended", ""
	case m.needsLeader && endsWithoutLeader(o):
		return cutShort, "the cluster had no working leader when the load ended", ""
	case (m.growsUntilEnd || endsInUnclearGap) && m.waitsAtEnd(o):
		return cutShort, "service was still down when the load ended", ""
	}
	return noBound, "", ""
}

// waitsAtEnd reports whether those whom the measure describes were waiting for the store when the load ended.
func (m Measure) waitsAtEnd(o Outcome) bool {
	if m.OfWorkers {
		return o.Kibishii != nil && (o.Kibishii.StalledAtEnd || endsWithoutService(o))
	}
	return endsWithoutService(o) && !(m.ofReads && o.Outages.LocalReads)
}

// endsWithoutService reports whether the load ended without a majority, and no answer shows that the store needs none.
// Too few operations may have been due for an outage.
func endsWithoutService(o Outcome) bool {
	_, lost := majorityLostAtEnd(o)
	return lost && slices.ContainsFunc(o.unclear, func(at [2]float64) bool { return at[1] >= o.LoadEnd })
}

// endsWithoutLeader reports whether nobody led when the load ended, or only a node that had lost its majority.
func endsWithoutLeader(o Outcome) bool {
	_, lost := majorityLostAtEnd(o)
	return len(o.Leaderships) > 0 && (lost || results.Leaders{List: o.Leaderships}.Leading(o.LoadEnd) == "")
}
