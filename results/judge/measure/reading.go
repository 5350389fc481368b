package measure

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results"
)

// A State says what the record shows of a measure. Its text is stored in index.json.
type State string

// The states of a reading.
const (
	Missing State = ""
	TooFew  State = "too few"  // the run had too few operations or events
	Exact   State = "exact"    // or so nearly that no table marks it
	AtLeast State = "at least" // service was still down when the load ended
	Unclear State = "unclear"  // the record allows a clearly different value
	// NoAnswer is a latency that falls on an unanswered operation. It is untyped, because people see this text too.
	NoAnswer = "no answer"
)

// A Reading is a run's value of a measure, or the median of several, with its state. Every output shows readings.
type Reading struct {
	State State
	// Value is what a threshold compares. It is NaN if there is none, and +Inf for NoAnswer and for most of AtLeast.
	// To order readings, use Rank.
	Value float64
	// Low and High enclose the true value. Low is NaN for a reading of AtLeast whose lower bound is not known.
	Low, High float64
	// MinSamples is how many operations or events the measure needs, if the state is TooFew.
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

// Read returns the run's reading of the measure.
func (m Measure) Read(o Outcome) Reading {
	v, few := m.of(o)
	r := m.ReadingOf(v)
	r.MinSamples = few
	if m.atMost != nil {
		r.most = m.atMost(o)
	}
	if m.whole == nil {
		r.bound, r.why, r.omitted = m.boundOf(o, r)
	} else {
		for _, slice := range m.slicesOf(o) {
			if one := m.whole.Read(slice); one.HidesEnd() {
				r.bound = one.bound
				r.why = one.why
				r.omitted = one.omitted
			}
		}
	}
	return m.withState(o, r)
}

// ReadingOf returns the reading of a number of which nothing else is known. NaN stands for a missing one, and +Inf for
// an unbounded one.
func (m Measure) ReadingOf(v float64) Reading {
	r := Reading{State: Exact, Value: v, Low: v, High: v, most: v}
	switch {
	case math.IsNaN(v):
		r.State = Missing
	case math.IsInf(v, 1) && m.ops != nil:
		r.State = NoAnswer
	case math.IsInf(v, 1):
		r.State = AtLeast
		r.Low = math.NaN()
	}
	return r
}

// withState marks a reading by what the run shows beyond its value.
func (m Measure) withState(o Outcome, r Reading) Reading {
	isTime := m.Unit == "ms" && !m.Higher
	switch {
	case r.MinSamples > 0:
		r.State = TooFew
	case r.State == AtLeast:
		r.Low = m.seenUntilEnd(o)
	case r.State != Exact:
	case r.HidesEnd() && isTime:
		r.State = AtLeast
		r.High = math.Inf(1)
	case r.HidesEnd():
		r.State = Unclear
		r.High = math.Inf(1)
		if m.IsRegistered() { // nothing says in which direction the missing answers would move it
			r.Low = 0
		}
	case m.undecided != nil && m.undecided(o) > 0:
		r.State = Unclear
		r.High = r.Value + m.undecided(o)
	case r.mayBeClearlyLonger():
		r.State = Unclear
		r.High = r.most
	}
	return r
}

// seenUntilEnd returns how long an unfinished time had lasted when the load ended, or NaN if that is not known.
func (m Measure) seenUntilEnd(o Outcome) float64 {
	of := m.of
	if m.untilEnd != nil {
		of = m.untilEnd
	}
	if v, _ := of(o.cutOff()); !math.IsInf(v, 1) {
		return v
	}
	return math.NaN()
}

// HidesEnd reports whether the value is only a lower bound, because service was still down when the load ended.
func (r Reading) HidesEnd() bool { return r.bound != noBound }

// IsOfServedOnly reports whether the value leaves out the operations for which the store stayed down.
func (r Reading) IsOfServedOnly() bool { return r.bound == omitsUnserved }

// HasUnclearGaps reports whether the value is marked, and unclear gaps may make it clearly longer.
func (r Reading) HasUnclearGaps() bool { return r.IsMarked() && r.mayBeClearlyLonger() }

// mayBeClearlyLonger reports whether unclear gaps may add half a second to the value, or more than double it.
func (r Reading) mayBeClearlyLonger() bool {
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
	case m.Name == AfterHeal && (slices.Contains(o.Unavailability.Censored, true) || endsWithoutService(o)):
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
