package measure

import (
	"fmt"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// NotableShare is the share of unanswered operations above which figures and tables mark a latency that omits them.
const NotableShare = 0.01

// OmissionMark returns the mark for a latency in a table if its run had that percentage of errors, or "" if it needs
// none. OmissionLegend explains it.
func OmissionMark(errorPercent float64) string {
	if errorPercent > 100*NotableShare {
		return "†"
	}
	return ""
}

// OmissionLegend explains OmissionMark.
const OmissionLegend = "† marks a latency that leaves out over 1 % of the operations, as they were unanswered."

// An opSet selects the operations of a phase, or those of a kind.
type opSet struct {
	phase phase
	kind  string // "read", "write", or "" for both
}

func selectOps[T any](s opSet, byPhase results.ByPhase[T], reads, writes T) T {
	switch s.kind {
	case "read":
		return reads
	case "write":
		return writes
	}
	return in(s.phase, byPhase)
}

func (s opSet) latency(o Outcome) *results.Quantiles {
	return selectOps(s, o.Latency.ByPhase(), o.Latency.Reads, o.Latency.Writes)
}

func (s opSet) answers(o Outcome) *results.AnswerStats {
	return selectOps(s, o.Answers.ByPhase(), o.Answers.Reads, o.Answers.Writes)
}

// service returns the gaps that concern the operations: those of the outcome's slice, or else those of all clients.
// The gap of their own kind comes first.
func (s opSet) service(o Outcome) []*results.Gap {
	total := o.Unavailability.Total()
	reads := o.Outages.Reads
	writes := o.Outages.Writes
	if p := o.part(); p != nil {
		total = p.Gap
		reads = p.Reads
		writes = p.Writes
	}
	if o.slice != nil {
		s.kind = o.slice.Kind
	}
	switch {
	case s.kind == "read" && o.Outages.LocalReads:
		return []*results.Gap{reads}
	case s.kind == "read":
		return []*results.Gap{reads, &total}
	case s.kind == "write":
		return []*results.Gap{writes, &total}
	}
	return []*results.Gap{&total, reads, writes}
}

// staysDown reports whether the store was down in the operations' phase, and from then until the load ended.
func (s opSet) staysDown(o Outcome) bool {
	// Clients may leave a node before it fails any of their operations.
	if a := s.answers(o); !o.isOfNodes() && (a == nil || a.Unanswered == 0) { // then the latencies hide nothing
		return false
	}
	var downFrom []float64
	for _, g := range s.service(o) {
		if g.DownAtEnd(o.LoadEnd) {
			downFrom = append(downFrom, g.Outages[len(g.Outages)-1][0])
		}
	}
	if from, lost := majorityLostAtEnd(o); lost && !o.Outages.LocalReads {
		downFrom = append(downFrom, from) // too few operations may have been due for an outage
	}
	return slices.ContainsFunc(downFrom, func(from float64) bool {
		switch {
		case o.isOfFault():
			return slices.ContainsFunc(o.slice.Spans, func(at [2]float64) bool { return from <= at[1] })
		case s.phase.index == 0 && o.FaultFrom != nil:
			return from < *o.FaultFrom-results.JustThen // a fault's outage begins with the operations in flight
		case s.phase.index == 1 && o.FaultTo != nil:
			return from <= *o.FaultTo
		}
		return true
	})
}

// heldUpShare returns the share of the acknowledged operations that have no latency, because an outage held them up
// when the load ended.
func (s opSet) heldUpShare(o Outcome) float64 {
	a := s.answers(o)
	q := s.latency(o)
	if a == nil || q == nil || a.HeldUp == 0 {
		return 0
	}
	return float64(a.HeldUp) / float64(a.HeldUp+q.N)
}

// majorityLostAtEnd reports whether there was no majority when the load ended, and since which second.
func majorityLostAtEnd(o Outcome) (from float64, lost bool) {
	for _, at := range o.Outages.NoMajority {
		if at[0] < o.LoadEnd && o.LoadEnd <= at[1] {
			return at[0], true
		}
	}
	return 0, false
}

// UnansweredShare returns the share of a latency measure's operations that the store did not serve, from 0 to 1. It
// returns 0 for other measures. Of several slices it returns the highest share, even if that slice is not the slowest.
func (m Measure) UnansweredShare(o Outcome) (share float64) {
	if m.ops == nil {
		return 0
	}
	all := []Outcome{o}
	if m.whole != nil {
		all = m.slicesOf(o)
	}
	for _, one := range all {
		if a := m.ops.answers(one); a != nil {
			share = max(share, a.UnansweredShare())
		}
	}
	return share
}

// UnansweredOf returns the measure of the unanswered share of a latency's operations.
func UnansweredOf(latency Measure) Measure {
	m, _ := Find(Unanswered + latency.ops.phase.name) // every phase has one
	if s := latency.Selector(); s != (Selector{}) {
		m = m.forSlice(s)
	}
	return m
}

// unansweredText counts the set's unanswered operations. The set must not be empty.
func (s opSet) unansweredText(o Outcome) string {
	a := s.answers(o)
	return fmt.Sprintf("%s of %s operations unanswered", human.Count(a.Unanswered), human.Count(a.Sent))
}

// omittedText returns a remark on the operations that the measure leaves out, or "" if there are none.
func (m Measure) omittedText(o Outcome) string {
	if !m.OmitsUnanswered {
		return ""
	}
	all := m.ops.answers(o)
	counted := m.ops.latency(o)
	if all == nil || counted == nil || counted.N >= all.Sent {
		return ""
	}
	return fmt.Sprintf("it leaves out %s of %s operations", human.Count(all.Sent-counted.N), human.Count(all.Sent))
}

// latenciesOfAll returns the quantiles in which an unanswered operation ranks above all others.
func latenciesOfAll() (all []Measure) {
	add := func(ops opSet, suffix, label string) {
		for _, s := range statistics {
			if s.ofAll != nil {
				all = append(all, Measure{
					Name: s.short + " all" + suffix, Label: s.short + " of all " + label, kind: kindLatency,
					Printed: s.short + " all" + suffix,
					Doc:     s.short + " latency of all " + label + "; unanswered ones rank above the rest",
					Control: ops.phase.index == 0, needsFault: ops.phase.needsFault(),
					ops: &ops, tail: s.tail, isQuantile: true, of: s.withUnanswered(ops),
				})
			}
		}
	}
	for _, p := range phases {
		add(opSet{phase: p}, p.name, "operations"+p.label)
	}
	add(opSet{wholeLoad, "read"}, " reads", "reads")
	add(opSet{wholeLoad, "write"}, " writes", "writes")
	return all
}

func (s statistic) withUnanswered(ops opSet) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		switch a := ops.answers(o); {
		case a == nil:
			return math.NaN(), 0
		case float64(a.Sent)*nearly < float64(s.least):
			return math.NaN(), s.least
		case s.ofAll(*a) == nil:
			return math.Inf(1), 0
		default:
			return *s.ofAll(*a), 0
		}
	}
}
