package measure

import (
	"cmp"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// Rank returns the number by which readings are ordered and drawn. A lower bound and no answer are +Inf, and so rank
// above all other values. It is NaN without a value.
func (r Reading) Rank() float64 {
	switch r.State {
	case Exact, Unclear:
		return r.Value
	case AtLeast, NoAnswer:
		return math.Inf(1)
	}
	return math.NaN()
}

// Compare orders readings by their ranks, and those of one rank by their lower bounds.
func (r Reading) Compare(other Reading) int {
	return cmp.Or(cmp.Compare(r.Rank(), other.Rank()), cmp.Compare(r.Low, other.Low))
}

// Median returns the median of those readings that have a value. It is exact only if no marked reading could change it.
func Median(all []Reading) Reading { return summarize(all, stats.Median) }

// Quantile is Median for the quantile p, by nearest rank.
func Quantile(all []Reading, p float64) Reading {
	return summarize(all, func(values []float64) float64 {
		return stats.Quantile(slices.Sorted(slices.Values(values)), p)
	})
}

// summarize returns a statistic of the readings. It must not fall if one of its values rises.
func summarize(all []Reading, statistic func([]float64) float64) Reading {
	var ranks, lows, highs []float64
	for _, r := range all {
		if !r.HasValue() {
			continue
		}
		low := r.Low
		if math.IsNaN(low) {
			low = 0
		}
		ranks = append(ranks, r.Rank())
		lows = append(lows, low)
		highs = append(highs, r.High)
	}
	if len(ranks) == 0 {
		return Measure{}.ReadingOf(math.NaN())
	}
	result := Reading{State: Exact, Value: statistic(ranks), Low: statistic(lows), High: statistic(highs)}
	switch {
	case math.IsInf(result.Low, 1):
		result.State = NoAnswer
	case math.IsInf(result.Value, 1):
		result.State = AtLeast
		lacksBound := func(r Reading) bool { return r.State == AtLeast && math.IsNaN(r.Low) }
		if result.Low == 0 && slices.ContainsFunc(all, lacksBound) {
			result.Low = math.NaN()
		}
	case result.Low != result.High:
		result.State = Unclear
	}
	return result
}
