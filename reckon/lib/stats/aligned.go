package stats

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/stat/combin"
	"gonum.org/v1/gonum/stat/distuv"
)

// Blocks are two samples, divided into groups of values that were measured under the same circumstances. Each block
// needs values of both samples.
type Blocks [][2][]float64

// SmallestP returns the P of AlignedRanks if the samples overlap in no block. It depends only on the blocks' sizes.
func (blocks Blocks) SmallestP() float64 {
	logWays := 0.0
	for _, b := range blocks {
		logWays += combin.LogGeneralizedBinomial(float64(len(b[0])+len(b[1])), float64(len(b[1])))
	}
	return min(1, 2/math.Round(math.Exp(logWays)))
}

// AlignedRanks returns the two-sided P of the test of Hodges and Lehmann, "Rank Methods for Combination of Independent
// Experiments in Analysis of Variance" (Annals of Mathematical Statistics, 1962). It subtracts each block's median,
// ranks all values together, and permutes them within their blocks. P is exact for the sizes at which MannWhitney's is.
//
// side is 1 if the second sample's values tend to be the larger ones, and -1 if those of the first do.
func (blocks Blocks) AlignedRanks() (p float64, side int) {
	ranked := blocks.alignAndRank()
	mean, _ := ranked.moments()
	return ranked.null()(ranked.sum()), cmp.Compare(float64(ranked.sum()), mean)
}

// rankedBlocks has twice the ranks of the aligned values, which are whole numbers even with ties.
type rankedBlocks [][2][]int

func (blocks Blocks) alignAndRank() rankedBlocks {
	var aligned []float64
	for _, b := range blocks {
		values := slices.Concat(b[:]...)
		for i, v := range values {
			values[i] = min(v, math.MaxFloat64) // Inf - Inf is no number
		}
		median := Median(values)
		for _, v := range values {
			aligned = append(aligned, v-median)
		}
	}
	sorted := sortedCopy(aligned)
	ofSorted := doubledRanks(aligned, nil)
	ranks := make([]int, len(aligned))
	for i, v := range aligned {
		place, _ := slices.BinarySearch(sorted, v)
		ranks[i] = ofSorted[place]
	}
	ranked := make(rankedBlocks, len(blocks))
	for i, b := range blocks {
		for side, values := range b {
			ranked[i][side] = ranks[:len(values)]
			ranks = ranks[len(values):]
		}
	}
	return ranked
}

// sum returns the test's statistic, which is the sum of the second sample's ranks.
func (blocks rankedBlocks) sum() (sum int) {
	for _, b := range blocks {
		for _, rank := range b[1] {
			sum += rank
		}
	}
	return sum
}

// moments returns those of the statistic if the samples do not differ.
func (blocks rankedBlocks) moments() (mean, variance float64) {
	for _, b := range blocks {
		n := float64(len(b[0]))
		m := float64(len(b[1]))
		sum := 0.0
		squares := 0.0
		for _, rank := range slices.Concat(b[:]...) {
			sum += float64(rank)
			squares += float64(rank) * float64(rank)
		}
		mean += m * sum / (n + m)
		variance += n * m / (n + m) / (n + m - 1) * (squares - sum*sum/(n+m))
	}
	return mean, variance
}

// null returns the function that gives the P of a statistic: twice its smaller tail.
func (blocks rankedBlocks) null() func(sum int) float64 {
	n := 0
	m := 0
	for _, b := range blocks {
		n = n + len(b[0])
		m = m + len(b[1])
	}
	if n+m > exactUpTo && (m > smallSample || n > largeSample) {
		mean, variance := blocks.moments()
		return func(sum int) float64 {
			if distance := math.Abs(float64(sum)-mean) - 1; distance > 0 { // less half a rank, for continuity
				return 2 * distuv.UnitNormal.Survival(distance/math.Sqrt(variance))
			}
			return 1
		}
	}
	below := []float64{1}
	for _, b := range blocks {
		below = addChoices(below, slices.Sorted(slices.Values(slices.Concat(b[:]...))), len(b[1]))
	}
	above := slices.Clone(below)
	slices.Reverse(above)
	below = cumulativeShares(below)
	above = cumulativeShares(above)
	return func(sum int) float64 { return min(1, 2*below[sum], 2*above[len(above)-1-sum]) }
}

// Detectable is like the function of that name, for AlignedRanks on pairs. It resamples the differences within the
// pairs, each with a random sign. A larger block counts as the pairs that it has room for.
func (blocks Blocks) Detectable(level float64, rng *rand.Rand) (shift float64, ok bool) {
	var differences []float64
	var pairs Blocks
	for _, b := range blocks {
		for i := range min(len(b[0]), len(b[1])) {
			differences = append(differences, b[1][i]-b[0][i])
			pairs = append(pairs, [2][]float64{{0}, {float64(len(differences))}})
		}
	}
	if slices.ContainsFunc(differences, math.IsNaN) {
		return 0, false
	}
	pool, whole := residuals(differences)
	for _, d := range pool {
		pool = append(pool, -d)
	}
	pOf := pairs.alignAndRank().null() // without ties
	return smallestShift(pool, whole, [2]int{0, len(pairs)}, rng, func(_, shifted []float64) bool {
		for i, d := range shifted {
			pairs[i][1][0] = max(d, -math.MaxFloat64)
		}
		return pOf(pairs.alignAndRank().sum()) <= level
	})
}
