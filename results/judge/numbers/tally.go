package numbers

import (
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// A tally holds what became of the measured operations of one kind in one phase.
type tally struct {
	sent                  int
	latencies             []time.Duration // of acknowledged operations
	refusals              []time.Duration // the latencies of the other answered operations
	unanswered, withinSLO int
	heldUp                int // of the unanswered
	// These count operations by the phases of rateWindows.
	throughput, goodput rateCount
}

// tallies has a tally for each kind and phase.
type tallies [2][3]tally

// tallyOp adds measured operation i, whose row is o, to each of the tallies.
func (oc *opOutcomes) tallyOp(i int, o *history.Row, slo time.Duration, all ...*tally) {
	acknowledged := oc.Acknowledged(i, o)
	served := oc.Served(i, o)
	withinSLO := oc.withinSLO(i, o, slo)
	for _, t := range all {
		t.sent++
		switch {
		case acknowledged:
			t.latencies = append(t.latencies, o.Latency())
		case served:
			t.refusals = append(t.refusals, o.Latency())
		case !oc.rec.cancelledAtEnd(o, slo):
			t.unanswered++
			if o.Outcome == history.OK {
				t.heldUp++
			}
		}
		if withinSLO {
			t.withinSLO++
		}
	}
}

// sort orders the latencies. From then on tallies are only merged, which is faster than sorting again.
func (all *tallies) sort() {
	for kind := range all {
		for p := range all[kind] {
			all[kind][p].sort()
		}
	}
}

func (t *tally) sort() {
	t.latencies = stats.Ordered(t.latencies)
	t.refusals = stats.Ordered(t.refusals)
}

func (t tally) plus(u tally) tally {
	return tally{
		sent: t.sent + u.sent, latencies: merge(t.latencies, u.latencies), refusals: merge(t.refusals, u.refusals),
		unanswered: t.unanswered + u.unanswered, withinSLO: t.withinSLO + u.withinSLO, heldUp: t.heldUp + u.heldUp,
		throughput: t.throughput.plus(u.throughput), goodput: t.goodput.plus(u.goodput),
	}
}

// sumTallies adds sorted tallies. It halves the list, so that a latency is copied only a few times.
func sumTallies(all []*tallies) *tallies {
	switch len(all) {
	case 0:
		return new(tallies)
	case 1:
		return all[0]
	}
	a := sumTallies(all[:len(all)/2])
	b := sumTallies(all[len(all)/2:])
	sum := new(tallies)
	for kind := range sum {
		for p := range sum[kind] {
			sum[kind][p] = a[kind][p].plus(b[kind][p])
		}
	}
	return sum
}

// merge returns the elements of two sorted lists in order. The result may be one of them.
func merge(a, b []time.Duration) []time.Duration {
	if len(a) == 0 {
		return b
	}
	if len(b) == 0 {
		return a
	}
	merged := make([]time.Duration, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		if a[0] <= b[0] {
			merged = append(merged, a[0])
			a = a[1:]
		} else {
			merged = append(merged, b[0])
			b = b[1:]
		}
	}
	return append(append(merged, a...), b...)
}

// noAnswer is the latency of an operation that the store did not serve. It ranks above all others.
const noAnswer = time.Duration(math.MaxInt64)

// answerStats returns nil if no operation counts.
func (t tally) answerStats() *results.AnswerStats {
	all := merge(merge(t.latencies, t.refusals), slices.Repeat([]time.Duration{noAnswer}, t.unanswered))
	if len(all) == 0 {
		return nil
	}
	q := func(p float64) *float64 {
		if d := stats.Quantile(all, p); d != noAnswer {
			return new(human.Millis(d))
		}
		return nil
	}
	return &results.AnswerStats{
		Sent: len(all), Unanswered: t.unanswered, HeldUp: t.heldUp,
		P50: q(0.5), P90: q(0.9), P95: q(0.95), P99: q(0.99), P999: q(0.999), Max: q(1),
	}
}

func (t tally) share() results.Share {
	return results.Share{WithinSLO: t.withinSLO, Offered: len(t.latencies) + len(t.refusals) + t.unanswered}
}

// numbersOf returns the numbers of sorted tallies, one for each phase.
func numbersOf(rates *rateWindows, phases [3]tally) results.Slice {
	before := phases[Before]
	during := phases[During]
	after := phases[After]
	all := before.plus(during).plus(after)
	return results.Slice{
		Latency: results.ByPhase[*results.Quantiles]{
			All: quantiles(all.latencies, human.Millis), Before: quantiles(before.latencies, human.Millis),
			During: quantiles(during.latencies, human.Millis), After: quantiles(after.latencies, human.Millis),
		},
		Answers: results.ByPhase[*results.AnswerStats]{
			All: all.answerStats(), Before: before.answerStats(), During: during.answerStats(),
			After: after.answerStats(),
		},
		Throughput: rates.throughput(before, during, after),
		WithinSLO:  sharesByPhase([3]results.Share{before.share(), during.share(), after.share()}),
	}
}
