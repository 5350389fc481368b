package archive

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Of many series in which nothing changes, no more have a change point than Level says.
func TestFalseAlarms(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	draws := map[string]func() float64{
		"normal": rng.NormFloat64,
		"tail":   func() float64 { return math.Exp(2 * rng.NormFloat64()) },
		"ties":   func() float64 { return float64(rng.IntN(3)) },
	}
	for _, name := range slices.Sorted(maps.Keys(draws)) { // in one order, so that each gets the same numbers in every run
		const series = 1000
		alarms := 0
		for range series {
			x := make([]float64, 12+rng.IntN(30))
			for i := range x {
				x[i] = draws[name]()
			}
			if len(changes(x, rng)) > 0 {
				alarms++
			}
		}
		// Five standard deviations above what is expected.
		if limit := series*level + 5*math.Sqrt(series*level); float64(alarms) > limit {
			t.Errorf("%s: %d of %d series, at most %.0f", name, alarms, series, limit)
		}
	}
}

func TestChangesAreFoundWhereTheyAre(t *testing.T) {
	rng := rand.New(rand.NewPCG(2, 2))
	for range 50 {
		var x []float64
		for i := range 60 {
			level := 1000.0
			if i >= 20 {
				level = 1400
			}
			if i >= 45 {
				level = 1100
			}
			x = append(x, level*(1+0.03*rng.NormFloat64()))
		}
		x[7] = math.Inf(1)
		x[30] = 9000 // outliers are no change
		found := changes(x, rng)
		near := func(want int) bool {
			return slices.ContainsFunc(found, func(at int) bool { return at >= want-2 && at <= want+2 })
		}
		assert.True(t, near(20), "found %v, want 20 and 45", found)
		assert.True(t, near(45), "found %v, want 20 and 45", found)
		assert.LessOrEqual(t, len(found), 3)
	}
	for _, few := range [][]float64{nil, {1}, {1, 2}, {1, 1, 1, 9, 9, 9}} {
		if found := changes(few, rng); found != nil {
			t.Errorf("%v changes at %v", few, found)
		}
	}
}
