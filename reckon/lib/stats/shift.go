package stats

import (
	"cmp"
	"math"
	"slices"
	"sort"
)

// maxShiftable is the largest value that a shift moves. Larger ones stand for unbounded values.
const maxShiftable = 1e100

// Shift inverts the rank test, which is MannWhitney for one block and AlignedRanks for several. The estimate is the
// amount to subtract from the second sample so that neither sample ranks higher (Hodges and Lehmann, 1963). The
// interval has the amounts that the test does not reject at Level.
//
// The results are rounded to the eighth digit of the largest value. They may be infinite if values are unbounded or too
// few, and the estimate is NaN if every amount balances the samples.
func (blocks Blocks) Shift() (estimate float64, interval Interval) {
	perUnit := math.Pow10(7 - int(math.Floor(math.Log10(blocks.magnitude()))))
	// edge returns the amount at which isBelow becomes false. It tries those between two steps, to avoid ties.
	edge := func(isBelow func(shifted Blocks) bool) float64 {
		const steps = 200_000_001 // beyond the difference of any two values
		i := sort.Search(2*steps, func(i int) bool {
			return !isBelow(blocks.minusShift((float64(i-steps) + 0.5) / perUnit))
		})
		if i == 0 || i == 2*steps {
			return math.Inf(i - steps)
		}
		return float64(i-steps) / perUnit
	}
	interval.Low = edge(func(b Blocks) bool { return b.side() > 0 && b.differ() })
	interval.High = edge(func(b Blocks) bool { return b.side() >= 0 || !b.differ() })
	least := edge(func(b Blocks) bool { return b.side() > 0 })
	most := edge(func(b Blocks) bool { return b.side() >= 0 })
	return middle(least, most), interval
}

// magnitude returns the largest absolute value that is not unbounded, or 1 if that is 0.
func (blocks Blocks) magnitude() float64 {
	largest := 0.0
	for _, b := range blocks {
		for _, v := range slices.Concat(b[:]...) {
			if math.Abs(v) <= maxShiftable {
				largest = max(largest, math.Abs(v))
			}
		}
	}
	return cmp.Or(largest, 1)
}

// minusShift returns a copy with the amount subtracted from the second sample.
func (blocks Blocks) minusShift(amount float64) Blocks {
	moved := slices.Clone(blocks)
	for i, b := range blocks {
		moved[i][1] = make([]float64, len(b[1]))
		for j, v := range b[1] {
			moved[i][1][j] = v - amount
		}
	}
	return moved
}

// side returns 1 if the second sample ranks higher, and -1 if the first does.
func (blocks Blocks) side() int {
	if len(blocks) > 1 {
		ranked := blocks.alignAndRank()
		mean, _ := ranked.moments()
		return cmp.Compare(float64(ranked.sum()), mean)
	}
	a := blocks[0][0]
	b := blocks[0][1]
	u, _ := rankSorted(sortedCopy(a), sortedCopy(b))
	return cmp.Compare(u, float64(len(a)*len(b))/2)
}

// differ reports whether the test rejects at Level. For one block it ignores ties, as the usual interval does: that
// keeps its coverage, and is much faster.
func (blocks Blocks) differ() bool {
	if len(blocks) > 1 {
		p, _ := blocks.AlignedRanks()
		return p <= Level
	}
	a := blocks[0][0]
	b := blocks[0][1]
	u, _ := rankSorted(sortedCopy(a), sortedCopy(b))
	if len(a)+len(b) > exactUpTo {
		return approximate(u, 0, len(a), len(b)) <= Level
	}
	return distributionWithoutTies(len(a), len(b)).twoSided(u) <= Level
}
