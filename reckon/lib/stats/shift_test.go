package stats

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestShiftFollowsFromTheDifferences(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 3))
	for _, shift := range []float64{-30, -1, 0, 0.5, 30} {
		single := unequalBlocks(1, 10, 10, shift, rng.NormFloat64)
		var differences []float64
		for _, a := range single[0][0] {
			for _, b := range single[0][1] {
				differences = append(differences, b-a)
			}
		}
		slices.Sort(differences)
		const critical = 23 // of U at 5 %, for ten values on each side
		estimate, interval := single.Shift()
		got := []float64{interval.Low, estimate, interval.High}
		want := []float64{differences[critical], Median(differences), differences[99-critical]}
		if !slices.EqualFunc(got, want, func(a, b float64) bool { return math.Abs(a-b) < 1e-4 }) {
			t.Errorf("one block: got %v, want %v", got, want)
		}

		pairs := unequalBlocks(10, 1, 1, shift, rng.NormFloat64)
		var means []float64
		for _, p := range pairs {
			for _, q := range pairs {
				means = append(means, (p[1][0]-p[0][0]+q[1][0]-q[0][0])/2)
			}
		}
		estimate, interval = pairs.Shift()
		if want := Median(means); math.Abs(estimate-want) > 1e-4 {
			t.Errorf("pairs: got %v, want %v", estimate, want)
		}
		for amount, want := range map[float64]bool{
			interval.Low - 1e-4: true, interval.Low + 1e-4: false,
			interval.High - 1e-4: false, interval.High + 1e-4: true,
		} {
			if got := enumeratedP(pairs.minusShift(amount)) <= Level; got != want {
				t.Errorf("pairs with the interval %v: %v is rejected: got %v, want %v", interval, amount, got, want)
			}
		}
	}
}

func TestShiftOfExtremeValues(t *testing.T) {
	inf := math.Inf(1)
	for _, tc := range []struct{ n, a, b, low, estimate, high float64 }{
		{8, 0, 0, 0, 0, 0},
		{8, 1, 3, 2, 2, 2},
		{60, 0.3, 0.1, -0.2, -0.2, -0.2},
		{2, 1, 3, -inf, 2, inf},
		{8, 1, inf, inf, inf, inf},
		{8, math.MaxFloat64 / 4, 1, -inf, -inf, -inf},
		{8, inf, inf, -inf, math.NaN(), inf},
	} {
		a := []float64{tc.a}
		b := []float64{tc.b}
		n := int(tc.n)
		oneBlock := Blocks{{slices.Repeat(a, n), slices.Repeat(b, n)}}
		for _, blocks := range []Blocks{oneBlock, slices.Repeat(Blocks{{a, b}}, n)} {
			estimate, interval := blocks.Shift()
			got := []float64{interval.Low, estimate, interval.High}
			if slices.Compare(got, []float64{tc.low, tc.estimate, tc.high}) != 0 {
				t.Errorf("%d blocks: got %v, want %+v", len(blocks), got, tc)
			}
		}
	}
}
