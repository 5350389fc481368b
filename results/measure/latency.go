package measure

import (
	"math"

	"github.com/reckon-bench/reckon/results"
)

// A statistic is one number of a distribution of latencies.
type statistic struct {
	short, name string
	of          func(results.Quantiles) float64
	// least is how many operations it needs. Of fewer, a quantile would be the slowest.
	least    int
	compared bool // by default, in each phase
}

var statistics = []statistic{
	{"p50", "p50", func(q results.Quantiles) float64 { return q.P50 }, 2, true},
	{"p90", "p90", func(q results.Quantiles) float64 { return q.P90 }, 10, false},
	{"p99", "p99", func(q results.Quantiles) float64 { return q.P99 }, 100, true},
	{"p99.9", "p99.9", func(q results.Quantiles) float64 { return q.P999 }, 1000, true},
	{"mean", "mean latency", mean, 1, false},
	{"max", "max latency", func(q results.Quantiles) float64 { return q.Max }, 1, false},
}

// mean returns NaN for the summaries of earlier releases, which have no mean.
func mean(q results.Quantiles) float64 {
	if q.Mean == 0 && q.Max > 0 {
		return math.NaN()
	}
	return q.Mean
}

// A phase is a part of the load, or all of it.
type phase struct {
	name, label string // each with a space before it
	index       int    // in Outcome.lengths; -1 for the whole load
}

var phases = []phase{
	{" before", " before the fault", 0}, {" during", " during the fault", 1}, {" after", " after the fault", 2}, {"", "", -1},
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
		for _, s := range statistics {
			m := Measure{
				Name: s.name + p.name, Label: s.short + " latency" + p.label, Unit: "ms", Quantity: "latency",
				Control: p.index == 0, Compared: s.compared && p.name != "", anyRun: !s.compared && !p.needsFault(),
				of: s.inPhase(p),
			}
			if s.short != s.name {
				m.Short = s.short + p.name
			}
			all = append(all, m)
		}
	}
	for _, kind := range []string{"read", "write"} {
		for _, s := range statistics {
			all = append(all, Measure{
				Name: s.name + " of " + kind + "s", Short: s.short + " " + kind + "s", Label: s.short + " " + kind + " latency",
				Unit: "ms", Quantity: "latency", anyRun: true, of: s.ofKind(kind),
			})
		}
	}
	return all
}

func (s statistic) inPhase(p phase) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		l, length := o.Latency, o.LoadEnd-o.Warmup
		q := in(p, results.ByPhase[*results.Quantiles]{All: l.All, Before: l.Before, During: l.During, After: l.After})
		if p.index >= 0 {
			length = o.lengths()[p.index]
		}
		due := o.Throughput.Offered * length * nearly
		switch {
		case o.Ops.Offered == 0 || (q == nil && length <= 0):
			return math.NaN(), 0 // there was no such phase, or no load
		case due < float64(s.least): // counting what was acknowledged would leave out the worse runs
			return math.NaN(), s.least
		case q == nil:
			return math.Inf(1), 0 // operations were due, and none was acknowledged
		}
		return s.of(*q), 0
	}
}

func (s statistic) ofKind(kind string) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		q, service := o.Latency.Reads, o.Outages.Reads
		if kind == "write" {
			q, service = o.Latency.Writes, o.Outages.Writes
		}
		switch {
		case q == nil && service.Measured():
			return math.Inf(1), 0 // some were due, and none was acknowledged
		case q == nil:
			return math.NaN(), 0
		case q.N < s.least:
			return math.NaN(), s.least
		}
		return s.of(*q), 0
	}
}
