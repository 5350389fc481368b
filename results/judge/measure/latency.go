package measure

import (
	"math"

	"github.com/reckon-bench/reckon/results"
)

// A statistic is one number of a distribution of latencies.
type statistic struct {
	short, name string
	of          func(results.Quantiles) float64
	ofAll       func(results.AnswerStats) *float64 // with the unanswered operations; nil if it is no quantile
	// least is how many operations it needs. Of fewer, a quantile would be the slowest.
	least    int
	compared bool // by default, in each phase
	// tail is the share of the operations that can be slow without deciding it. It is 0 for the mean and the maximum.
	tail float64
}

var statistics = []statistic{
	{
		short: "p50", name: "p50", least: 2, tail: 0.5, compared: true,
		of:    func(q results.Quantiles) float64 { return q.P50 },
		ofAll: func(a results.AnswerStats) *float64 { return a.P50 },
	},
	{
		short: "p90", name: "p90", least: 10, tail: 0.1,
		of:    func(q results.Quantiles) float64 { return q.P90 },
		ofAll: func(a results.AnswerStats) *float64 { return a.P90 },
	},
	{
		short: "p95", name: "p95", least: 20, tail: 0.05,
		of:    func(q results.Quantiles) float64 { return ifRecorded(q, q.P95) },
		ofAll: func(a results.AnswerStats) *float64 { return a.P95 },
	},
	{
		short: "p99", name: "p99", least: 100, tail: 0.01, compared: true,
		of:    func(q results.Quantiles) float64 { return q.P99 },
		ofAll: func(a results.AnswerStats) *float64 { return a.P99 },
	},
	{
		short: "p99.9", name: "p99.9", least: 1000, tail: 0.001, compared: true,
		of:    func(q results.Quantiles) float64 { return q.P999 },
		ofAll: func(a results.AnswerStats) *float64 { return a.P999 },
	},
	{
		short: "mean", name: "mean latency", least: 1,
		of: func(q results.Quantiles) float64 { return ifRecorded(q, q.Mean) },
	},
	{
		short: "max", name: "max latency", least: 1,
		of:    func(q results.Quantiles) float64 { return q.Max },
		ofAll: func(a results.AnswerStats) *float64 { return a.Max },
	},
}

// ifRecorded returns v, a field of q, or NaN if q is from an earlier release that lacked the field.
func ifRecorded(q results.Quantiles, v float64) float64 {
	if v == 0 && q.Max > 0 {
		return math.NaN()
	}
	return v
}

// A phase is a part of the load, or all of it.
type phase struct {
	name, label string // each with a space before it
	index       int    // in Outcome.lengths; -1 for the whole load
}

var phases = []phase{
	{" before", " before the fault", 0}, {" during", " during the fault", 1}, {" after", " after the fault", 2},
	wholeLoad,
}

var wholeLoad = phase{index: -1}

// seconds returns the length of the phase in the run.
func (p phase) seconds(o Outcome) float64 {
	if o.isOfFault() {
		return results.Overlap([2]float64{o.Warmup, o.LoadEnd}, o.slice.Spans...) / 1e3
	}
	if p == wholeLoad {
		return o.LoadEnd - o.Warmup
	}
	return o.lengths()[p.index]
}

// needsFault reports whether only a run with a fault has the phase.
func (p phase) needsFault() bool { return p.index > 0 }

// in returns the phase's value.
func in[T any](p phase, by results.ByPhase[T]) T {
	return [...]T{by.All, by.Before, by.During, by.After}[p.index+1]
}

// latencies returns every statistic of every phase, of reads and of writes.
func latencies() (all []Measure) {
	for _, p := range phases {
		ops := &opSet{phase: p}
		for _, s := range statistics {
			m := Measure{
				Name: s.name + p.name, Label: s.short + " latency" + p.label, kind: kindLatency,
				Control: p.index == 0, Compared: s.compared && p.name != "", needsFault: p.needsFault(),
				ops: ops, ofAnswered: ops, OmitsUnanswered: true, tail: s.tail, isQuantile: s.ofAll != nil,
				of: s.inPhase(p), ofAll: s.ofAll,
			}
			m.Printed = "latency " + s.short + p.name
			if s.short != s.name {
				m.Short = s.short + p.name
			}
			all = append(all, m)
		}
	}
	for _, kind := range []string{"read", "write"} {
		ops := &opSet{wholeLoad, kind}
		for _, s := range statistics {
			all = append(all, Measure{
				Name: s.name + " of " + kind + "s", Short: s.short + " " + kind + "s", Label: s.short + " " + kind + " latency",
				Printed: "latency " + s.short + " " + kind + "s", kind: kindLatency,
				of: s.ofKind(kind), ofAll: s.ofAll,
				ops: ops, ofAnswered: ops, OmitsUnanswered: true, tail: s.tail, isQuantile: s.ofAll != nil,
			})
		}
	}
	return all
}

func (s statistic) inPhase(p phase) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		q := opSet{phase: p}.latency(o)
		length := p.seconds(o)
		due := o.Throughput.Offered * length * nearly
		switch a := (opSet{phase: p}).answers(o); {
		case a == nil && o.slice != nil:
			return math.NaN(), 0
		case a != nil && o.hasUnevenLoad():
			due = float64(a.Sent) * nearly
		}
		switch {
		case o.Ops.Offered == 0 || (q == nil && length <= 0):
			return math.NaN(), 0 // there was no such phase, or no load
		case due < float64(s.least): // counting what was acknowledged would leave out the worse runs
			return math.NaN(), s.least
		case q == nil:
			return math.Inf(1), 0 // operations were due, and none was acknowledged
		}
		return s.ofAnswered(opSet{phase: p}, o), 0
	}
}

// ofAnswered returns the statistic of the set's latencies. It is +Inf if the store stayed down, and the operations that
// it held up would have decided the statistic. Without them, the store would look as fast as before it went down.
func (s statistic) ofAnswered(ops opSet, o Outcome) float64 {
	if ops.heldUpShare(o) > s.tail && ops.staysDown(o) {
		return math.Inf(1)
	}
	return s.of(*ops.latency(o))
}

func (s statistic) ofKind(kind string) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		ops := opSet{wholeLoad, kind}
		q := ops.latency(o)
		service := ops.service(o)[0]
		switch {
		case q == nil && service.Measured():
			return math.Inf(1), 0 // some were due, and none was acknowledged
		case q == nil:
			return math.NaN(), 0
		case q.N < s.least:
			return math.NaN(), s.least
		}
		return s.ofAnswered(ops, o), 0
	}
}
