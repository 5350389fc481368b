package plot

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestBandOfACDFCoversTheRunsAndNoMore(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		samples := make([]sample, 2+rng.IntN(4))
		for i := range samples {
			samples[i].unanswered = rng.IntN(50)
			for range 1 + rng.IntN(800) {
				samples[i].values = append(samples[i].values, float64(i)+5*rng.Float64())
			}
		}
		points := cdfPoints(poolSamples(samples), false)
		for i, step := range rangeOfSamples(samples, points) {
			var percents []float64
			for _, s := range samples {
				n := 0
				for _, v := range s.values {
					if v <= points[i].X {
						n++
					}
				}
				percents = append(percents, 100*float64(n)/float64(len(s.values)+s.unanswered))
			}
			if step.lowest != slices.Min(percents) || step.highest != slices.Max(percents) {
				t.Fatalf("seed %d: got %+v, want the range of %v", seed, step, percents)
			}
			if y := points[i].Y; y < step.lowest-1e-9 || y > step.highest+1e-9 {
				t.Fatalf("seed %d: the curve is at %v, outside %+v", seed, y, step)
			}
		}
	}
}

func TestBandIncludesTheCurveAtEqualValues(t *testing.T) {
	samples := []sample{{values: []float64{1, 1, 1}}, {values: []float64{1, 1, 2}}}
	points := cdfPoints(poolSamples(samples), false)
	for i, step := range rangeOfSamples(samples, points) {
		if y := points[i].Y; y < step.lowest || y > step.highest {
			t.Errorf("the curve is at %v, outside %+v", y, step)
		}
	}
}

func TestOnlyRepeatsGiveACDFABand(t *testing.T) {
	one := realRuns(t, recordedRelease)
	for n := 1; n <= 2; n++ {
		drawn := shapesOf(sheetOf(t, slices.Repeat(one, n), "cdf"))
		got := slices.ContainsFunc(drawn, func(s shape) bool { return s.color == bandTint(colours[0]) })
		if want := n > 1; got != want {
			t.Errorf("%d runs: has a band: got %t, want %t", n, got, want)
		}
	}
}
