package stats

import (
	"math"
	"math/rand/v2"
	"slices"
)

// power is the probability of detecting a difference above which the data is said to be able to
// show it.
const power = 0.8

// drawn is how many pairs of samples are simulated, which determines the probability to within
// 0.06.
const drawn = 200

// Detectable returns the smallest difference that samples like these could have shown: the shift of
// all of one sample at which the rank test, two-sided at the level given, finds it with a chance of
// at least Power. It is found by simulation: both samples, each about its median, make one pool of
// what the values are without any difference; two samples of their sizes are drawn from it again
// and again, and one is shifted. Whole numbers are shifted by whole numbers.
//
// It returns false if no shift is found often enough, as with three values in each sample, and if
// all values of the pool are the same, which does not show how they vary.
func Detectable(a, b []float64, level float64, rng *rand.Rand) (shift float64, ok bool) {
	pool, whole := residuals(a, b)
	return smallestShift(pool, whole, [2]int{len(a), len(b)}, rng, func(a, b []float64) bool {
		u, ties := rankSorted(a, b)
		return quickP(u, ties, len(a), len(b)) <= level
	})
}

// A detector reports whether two sorted samples differ significantly.
type detector func(a, b []float64) bool

// smallestShift returns the shift that is detected with the probability Power, in samples of these sizes from the pool.
func smallestShift(pool []float64, whole bool, sizes [2]int, rng *rand.Rand, differ detector) (shift float64, ok bool) {
	spread := spreadOf(pool)
	if spread == 0 {
		return 0, false
	}
	pairs := make([][2][]float64, drawn)
	for i := range pairs {
		pairs[i] = [2][]float64{drawSorted(pool, sizes[0], rng), drawSorted(pool, sizes[1], rng)}
	}
	step := 0.0
	if whole {
		step = 1
	}
	// Beyond the spread, samples do not even overlap.
	far := math.Ceil(spread) + 1
	if powerAt(pairs, far, differ) < power {
		return 0, false
	}
	low := 0.0
	high := far
	for range 30 {
		mid := low + (high-low)/2
		if step > 0 {
			mid = math.Floor(mid)
		}
		if mid <= low || high-low <= high/50 && step == 0 {
			break
		}
		if powerAt(pairs, mid, differ) >= power {
			high = mid
		} else {
			low = mid
		}
	}
	return high, true
}

// residuals returns all values less the median of their sample, and whether all values
// are whole numbers; none where a median is no number.
func residuals(samples ...[]float64) (pool []float64, whole bool) {
	whole = true
	for _, x := range samples {
		m := Median(x)
		if math.IsNaN(m) || math.IsInf(m, 0) {
			return nil, false
		}
		for _, v := range x {
			whole = whole && (v == math.Trunc(v)) // an infinite value counts as whole
		}
		if whole {
			m = math.Round(m)
		}
		for _, v := range x {
			pool = append(pool, v-m)
		}
	}
	return pool, whole
}

// spreadOf returns the distance between the least and the greatest of the finite values.
func spreadOf(x []float64) float64 {
	lo := math.Inf(1)
	hi := math.Inf(-1)
	for _, v := range x {
		if !math.IsInf(v, 0) {
			lo = min(lo, v)
			hi = max(hi, v)
		}
	}
	return max(0, hi-lo)
}

func drawSorted(pool []float64, n int, rng *rand.Rand) []float64 {
	x := make([]float64, n)
	for i := range x {
		x[i] = pool[rng.IntN(len(pool))]
	}
	slices.Sort(x)
	return x
}

// powerAt returns the share of the pairs in which the test sees the second sample's shift.
func powerAt(pairs [][2][]float64, shift float64, differ detector) float64 {
	seen := 0
	var shifted []float64
	for _, p := range pairs {
		shifted = shifted[:0]
		for _, v := range p[1] {
			shifted = append(shifted, v+shift)
		}
		if differ(p[0], shifted) {
			seen++
		}
	}
	return float64(seen) / float64(len(pairs))
}

// quickP is MannWhitney's P, but with ties the smaller of the approximation and of what there would
// be without ties, at a U no farther from the middle. Where ties are few the approximation is too
// large by half: drawing with replacement makes them within each sample, and would have nothing
// detectable in small ones.
func quickP(u, ties float64, n, m int) float64 {
	if n+m > exactUpTo {
		return approximate(u, ties, n, m)
	}
	d := distributionWithoutTies(n, m)
	if ties == 0 {
		return d.twoSided(u)
	}
	nearer := math.Ceil(min(u, float64(n*m)-u))
	return max(min(approximate(u, ties, n, m), d.twoSided(nearer)), min(1, 2*d[0]))
}
