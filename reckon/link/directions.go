package link

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// This file splits measured round trips into the delays of two directions, which draw independently. Halves fit steady
// round trips. They would make a spike half as high and twice as frequent, so a table is then fitted.

// directionSize is the number of delays in a fitted table. A packet and its reply draw one each, so a delay is part
// of one round trip in traceSize.
const directionSize = 2 * traceSize

// splitRoundTrips returns the sorted table of a direction for sorted round trips, and whether that is their halves. Not
// every distribution is the sum of two independent ones, so a note says if the table misses their p50 or p99.
func splitRoundTrips(trips []float64) (table []float64, isHalved bool, notes []string) {
	want := quantilesOf(trips)
	tolerance := max((want.p99-trips[0])/10, float64(time.Millisecond))
	table = equalParts(halves(trips))
	got := roundTripQuantiles(table)
	isHalved = true
	if got.distance(want) > tolerance/2 {
		fitted := fitDirection(trips)
		if other := roundTripQuantiles(fitted); other.distance(want) < got.distance(want) {
			table = fitted
			got = other
			isHalved = false
		}
	}
	if got.distance(want) > tolerance {
		notes = []string{fmt.Sprintf("independent directions cannot reproduce how these round trips vary: "+
			"they have %v on the links, and %v in the file", got, want)}
	}
	return table, isHalved, notes
}

func halves(trips []float64) []float64 {
	all := make([]float64, len(trips))
	for i, trip := range trips {
		all[i] = trip / 2
	}
	return all
}

// tripQuantiles are those that links must reproduce, in nanoseconds.
type tripQuantiles struct{ p50, p99 float64 }

func quantilesOf(sorted []float64) tripQuantiles {
	return tripQuantiles{p50: stats.Quantile(sorted, 0.5), p99: stats.Quantile(sorted, 0.99)}
}

// roundTripQuantiles returns the quantiles of the sum of two delays from the table.
func roundTripQuantiles(table []float64) tripQuantiles {
	sums := make([]float64, 0, len(table)*len(table))
	for _, there := range table {
		for _, back := range table {
			sums = append(sums, there+back)
		}
	}
	slices.Sort(sums)
	return quantilesOf(sums)
}

func (q tripQuantiles) distance(other tripQuantiles) float64 {
	return max(math.Abs(q.p50-other.p50), math.Abs(q.p99-other.p99))
}

func (q tripQuantiles) String() string {
	return fmt.Sprintf("a p50 of %v and a p99 of %v",
		time.Duration(q.p50).Round(time.Microsecond), time.Duration(q.p99).Round(time.Microsecond))
}

// fitDirection returns sorted delays, two of which add up to a round trip like the sorted measured ones. Each round
// moves a delay by how much the round trips with it miss the measured ones of the same rank.
func fitDirection(trips []float64) []float64 {
	const rounds = 6 // each takes a few milliseconds, and more gain little
	target := equalParts(trips)
	// The mean of the part that has the p99 would be neither a spike nor a usual round trip.
	target[traceSize*99/100] = stats.Quantile(trips, 0.99)
	fastest := target[0] / 2

	// The first guess fits if one direction causes all that a round trip takes longer than the fastest.
	delays := make([]float64, directionSize)
	for i := range delays {
		share := (float64(i) + 0.5) / directionSize
		delays[i] = target[int(share*share*traceSize)] - fastest
	}
	for range rounds {
		for i, excess := range medianExcesses(delays, target) {
			delays[i] = max(fastest, delays[i]-excess/2) // the other direction corrects the other half
		}
		slices.Sort(delays)
	}
	return delays
}

// A delayPair is one round trip: two indexes of a table of delays, and the sum of those delays.
type delayPair struct {
	sum            float64
	slower, faster int
}

// sortedPairs returns each pair of the sorted delays once, by ascending sum.
func sortedPairs(delays []float64) []delayPair {
	pairs := make([]delayPair, 0, len(delays)*(len(delays)+1)/2)
	for slower, delay := range delays {
		for faster, other := range delays[:slower+1] {
			pairs = append(pairs, delayPair{sum: delay + other, slower: slower, faster: faster})
		}
	}
	slices.SortFunc(pairs, func(a, b delayPair) int {
		if a.sum != b.sum {
			return cmp.Compare(a.sum, b.sum)
		}
		return cmp.Or(a.slower-b.slower, a.faster-b.faster)
	})
	return pairs
}

// medianExcesses returns, for each delay, by how much the round trips with it exceed the target of the same rank. A
// mean would let one huge spike move all delays.
func medianExcesses(delays, target []float64) []float64 {
	excesses := make([][]float64, len(delays))
	pairs := sortedPairs(delays)
	for rank, p := range pairs {
		excess := p.sum - target[rank*len(target)/len(pairs)]
		excesses[p.slower] = append(excesses[p.slower], excess)
		excesses[p.faster] = append(excesses[p.faster], excess)
	}
	medians := make([]float64, len(delays))
	for i, all := range excesses {
		slices.Sort(all)
		medians[i] = stats.Quantile(all, 0.5)
	}
	return medians
}
