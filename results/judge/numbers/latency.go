package numbers

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// quantiles returns the quantiles of the samples, converted by unit, or nil if there are none. It overwrites the
// samples.
func quantiles(samples []time.Duration, unit func(time.Duration) float64) *results.Quantiles {
	if len(samples) == 0 {
		return nil
	}
	samples = stats.Ordered(samples)
	q := func(p float64) float64 { return unit(stats.Quantile(samples, p)) }
	sum := 0.0 // a sum of durations could overflow
	for _, d := range samples {
		sum += float64(d)
	}
	return &results.Quantiles{
		N: len(samples), P50: q(0.5), P90: q(0.9), P95: q(0.95), P99: q(0.99), P999: q(0.999), Max: q(1),
		Mean: unit(time.Duration(sum / float64(len(samples)))),
	}
}

// phase is a part of the load relative to its faults.
type phase int

// The phases: before the first fault, from then until the last heal, and after that.
const (
	Before phase = iota
	During
	After
)

// PhaseNames has the name of each phase.
var PhaseNames = [...]string{Before: "before", During: "during", After: "after"}

// phaseOf returns the phase of a span. It is During if the span overlaps the time from the first fault to the last
// heal.
func (r *Reading) phaseOf(from, to time.Duration) phase {
	switch {
	case r.FaultFrom < 0 || to < r.FaultFrom:
		return Before
	case from <= r.faultTo:
		return During
	}
	return After
}

// Latencies returns the latency samples by phase, and by kind (reads, writes), in the order of the record.
func (r *Reading) Latencies() (byPhase [3][]time.Duration, byKind [2][]time.Duration) {
	return r.LatenciesOf(results.Slice{})
}

// LatenciesOf is Latencies for the operations of a slice.
func (r *Reading) LatenciesOf(s results.Slice) (byPhase [3][]time.Duration, byKind [2][]time.Duration) {
	for i, o := range r.sliceOps(s) {
		if r.isMeasured(o) && r.Acknowledged(i, o) {
			p := r.phaseOf(o.Due, o.Return)
			byPhase[p] = append(byPhase[p], o.Latency())
			byKind[o.Kind] = append(byKind[o.Kind], o.Latency())
		}
	}
	return byPhase, byKind
}
