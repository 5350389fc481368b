package link

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// readTrips reads round trips in milliseconds. It returns the sorted round trips of all pairs of delays, and the notes.
func readTrips(t *testing.T, trips []float64) (sums []float64, notes string) {
	t.Helper()
	file := "rtt\n" + strings.ReplaceAll(strings.Trim(fmt.Sprintf("%.4f", trips), "[]"), " ", "\n")
	trace, err := ReadTrace(strings.NewReader(file))
	require.NoError(t, err)
	table := trace.Table()
	for _, there := range table {
		for _, back := range table {
			sum := 2*float64(trace.Mean) + float64(trace.Jitter)*(float64(there)+float64(back))/Scale
			sums = append(sums, sum/float64(time.Millisecond))
		}
	}
	slices.Sort(sums)
	return sums, strings.Join(trace.notes, "\n")
}

// A file without spikes may also be missed, if a note says so.
func TestRoundTripsHaveTheQuantilesOfTheirFile(t *testing.T) {
	usual := []func(*rand.Rand) float64{
		func(*rand.Rand) float64 { return 0 },
		func(r *rand.Rand) float64 { return r.ExpFloat64() },
		func(r *rand.Rand) float64 { return 4 * r.Float64() },
		func(r *rand.Rand) float64 { return 4 + r.NormFloat64() },
		func(r *rand.Rand) float64 { return math.Exp(r.NormFloat64() / 2) },
	}
	spike := []func(*rand.Rand) float64{
		func(*rand.Rand) float64 { return 1 },
		func(r *rand.Rand) float64 { return 0.2 + r.Float64() },
		func(r *rand.Rand) float64 { return r.ExpFloat64() },
		func(r *rand.Rand) float64 { return math.Pow(1-r.Float64(), -0.7) },
	}
	for seed := range uint64(testenv.Sized(100, 5)) {
		r := rand.New(rand.NewPCG(seed, 1))
		trips := make([]float64, 100+r.IntN(2000))
		fastest := 1 + 200*r.Float64()
		spread := 3 * r.Float64()
		height := 20 + 500*r.Float64()
		spikes := int(float64(len(trips)) * (0.01 + 0.04*r.Float64()))
		if seed%7 == 0 {
			spikes = 0
			spread += 0.1
		}
		for i := range trips {
			trips[i] = fastest + spread*usual[(seed+1)%5](r) + 1e-3*r.Float64()
			if i < spikes {
				trips[i] += height * spike[seed%4](r)
			}
		}
		got, notes := readTrips(t, trips)
		slices.Sort(trips)
		tolerance := max((stats.Quantile(trips, 0.99)-trips[0])/10, 1)
		miss := 0.
		for _, q := range []float64{0.5, 0.99} {
			miss = max(miss, math.Abs(stats.Quantile(got, q)-stats.Quantile(trips, q)))
		}
		if spikes > 0 && miss > tolerance {
			t.Errorf("seed %d: got a quantile that is off by %.1f ms, want at most %.1f", seed, miss, tolerance)
		}
		if got[0] < trips[0]-tolerance/100 { // the table is rounded
			t.Errorf("seed %d: got a round trip of %.1f ms, want at least %.1f", seed, got[0], trips[0])
		}
		if got, want := strings.Contains(notes, "p99"), miss > tolerance; got != want {
			t.Errorf("seed %d: got the notes %q, want one about the p99: %t", seed, notes, want)
		}
	}
}

func TestARareSpikeKeepsItsHeight(t *testing.T) {
	got, _ := readTrips(t, append(slices.Repeat([]float64{40}, 127), 940))
	for q, want := range map[float64]float64{0.99: 40, 0.995: 940} {
		if got := stats.Quantile(got, q); math.Abs(got-want) > 1 {
			t.Errorf("p%v: got %.1f ms, want %v", 100*q, got, want)
		}
	}
}

// Two independent directions cannot be either both fast or both slow.
func TestRoundTripsThatCannotBeSplitGetANote(t *testing.T) {
	got, notes := readTrips(t, slices.Repeat([]float64{40, 40, 40, 140, 140}, 40))
	p99 := time.Duration(stats.Quantile(got, 0.99) * 1e6).Round(time.Millisecond)
	want := fmt.Sprintf("a p99 of %v on the links, and a p50 of 40ms and a p99 of 140ms in the file", p99)
	if !strings.Contains(notes, want) {
		t.Errorf("got %q, want %q", notes, want)
	}
}
