package stats

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestOrdered(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	for _, n := range []int{0, 1, 100, 5000} {
		for _, most := range []int64{1, 1 << 10, 1 << 40, math.MaxInt64} {
			m := make([]int64, n)
			for i := range m {
				m[i] = rng.Int64N(most)
			}
			if want := slices.Sorted(slices.Values(m)); !slices.Equal(Ordered(m), want) {
				t.Errorf("%d values below %d are not in order", n, most)
			}
		}
	}
	if m := ([]int64{3, -1, 2}); !slices.IsSorted(Ordered(m)) {
		t.Error("instants before the epoch are not in order")
	}
}
