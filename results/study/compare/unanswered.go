package compare

import (
	"fmt"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// rankedValues returns a side's values for the rank test. A latency of "no answer" ranks above all finite ones, and
// among its like by the run's unanswered share.
func (r *Result) rankedValues(side int) []float64 {
	values := slices.Clone(r.Values[side])
	for i, share := range r.unanswered[side] {
		if math.IsInf(values[i], 1) && share > 0 {
			values[i] = share * math.MaxFloat64
		}
	}
	r.levelServed(side, values)
	return values
}

// flatteredLatency is misleadingValues for a result that favours a side that left clearly more operations unanswered:
// significantly more, and by a notable share. A result without a difference favours B, as it passes a gate.
func (r *Result) flatteredLatency() (reason string, p float64) {
	favoured := 1
	if r.Regression {
		favoured = 0
	} else if r.gate != nil && r.gate.TestsUnanswered {
		return "", 1
	}
	own, other := r.unanswered[favoured], r.unanswered[1-favoured]
	if !r.of.OmitsUnanswered || stats.Median(own)-stats.Median(other) <= measure.NotableShare {
		return "", 1
	}
	p = stats.MannWhitney(own, other).P
	mayBeChance := !r.Differs && slices.Min(own) <= slices.Max(other)
	if p > stats.Level || mayBeChance {
		return "", 1
	}
	return fmt.Sprintf("%s left %s of the operations unanswered, and %s only %s", r.sideName(favoured),
		human.Share(stats.Median(own)), r.sideName(1-favoured), human.Share(stats.Median(other))), p
}

// notComparableText explains NotComparable, and what to compare instead.
func (r *Result) notComparableText() string {
	if !r.of.OmitsUnanswered {
		return r.Title() + ": not comparable: " + r.NotComparable
	}
	return fmt.Sprintf("%s: not comparable: %s; use unanswered, or a measure such as 'p99 all'",
		r.Title(), r.NotComparable)
}
