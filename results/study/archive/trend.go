package archive

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
)

const (
	// level is the most probable a false alarm is: of a hundred series in which nothing changed, one
	// has a change point.
	level = 0.01
	// most is how many of the last values are looked at.
	most = 400
	// least is how many values are on each side of a change.
	least = 3
	// shuffles is how often a series is shuffled to learn what chance does.
	shuffles = 999
)

// changes returns where the values change, each the index of the first value that is different: by
// E-divisive (Matteson & James, "A Nonparametric Approach for Multiple Change Point Analysis of
// Multivariate Data", 2014), on ranks, so that neither an outlier nor an infinite value counts for
// more than being the largest.
//
// The split into two parts that differ most, by their energy distance, is a change if fewer than one
// in a hundred shuffled series have one that differs as much; then both parts are searched. Since a
// series is searched further only where it changed, the probability of a false alarm is that of one
// test. With fewer than nine values or so, no change can be that certain.
func changes(values []float64, rng *rand.Rand) []int {
	skipped := max(0, len(values)-most)
	var found []int
	var search func(from, to int)
	search = func(from, to int) {
		at, ok := change(ranks(values[from:to]), rng)
		if ok {
			search(from, from+at)
			found = append(found, from+at)
			search(from+at, to)
		}
	}
	search(skipped, len(values))
	return found
}

// change returns the best split, and whether it is more than chance.
func change(x []float64, rng *rand.Rand) (at int, ok bool) {
	at, distance := split(x)
	if at == 0 {
		return 0, false
	}
	shuffled := slices.Clone(x)
	as := 0
	for range shuffles {
		rng.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
		if _, d := split(shuffled); d >= distance {
			// Sequential Monte Carlo p-values: Besag & Clifford, Biometrika 78 (1991). Most series
			// did not change, and a few shuffles say so.
			if as++; float64(as+1) > level*(shuffles+1) {
				return 0, false
			}
		}
	}
	return at, true
}

// split returns the split whose parts have the largest energy distance, scaled by their sizes; 0
// where there are too few values.
func split(x []float64) (at int, distance float64) {
	n := len(x)
	left := 0.0
	right := 0.0 // sums of the distances within each part
	for i := range x {
		for _, y := range x[:i] {
			right += math.Abs(x[i] - y)
		}
	}
	total := right
	for m := 1; m <= n-least; m++ { // m values are on the left
		for _, y := range x[:m-1] {
			left += math.Abs(x[m-1] - y)
		}
		for _, y := range x[m:] {
			right -= math.Abs(x[m-1] - y)
		}
		if m < least {
			continue
		}
		a := float64(m)
		b := float64(n - m)
		between := total - left - right
		d := a * b / (a + b) * (2*between/(a*b) - 2*left/(a*(a-1)) - 2*right/(b*(b-1)))
		if at == 0 || d > distance {
			at = m
			distance = d
		}
	}
	return at, distance
}

// ranks returns the rank of each value; equal ones share the mean of theirs.
func ranks(x []float64) []float64 {
	order := make([]int, len(x))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(x[a], x[b]) })
	r := make([]float64, len(x))
	for i := 0; i < len(order); {
		j := i
		for j < len(order) && x[order[j]] == x[order[i]] {
			j++
		}
		for _, k := range order[i:j] {
			r[k] = float64(i+j-1) / 2
		}
		i = j
	}
	return r
}
