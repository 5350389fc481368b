package workloads

import (
	"math"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

// Records of earlier releases are compared with these times, to the nanosecond.
func TestSteadyLoadKeepsItsTimes(t *testing.T) {
	for _, rate := range []float64{0.3, 7, 100, 33333} {
		p := NewPace(reckon.Setting{Duration: time.Minute}, rate)
		for n := range 1000 {
			if got, want := p.Due(n), time.Duration(float64(n)/rate*float64(time.Second)); got != want {
				t.Fatalf("rate %v, operation %d: got %v, want %v", rate, n, got, want)
			}
		}
	}
}

func TestEachSecondHasItsRate(t *testing.T) {
	const seconds = 20
	for i := range uint64(50) {
		rng := seed.Stream(i, "spikes")
		rate := 1 + 99*rng.Float64()
		s := reckon.Setting{Duration: seconds * time.Second}
		want := [seconds]float64{}
		for at := range want {
			if want[at] = rate; rng.IntN(3) == 0 { // some spikes are adjacent, or lie at an end of the load
				want[at] = rate * (1 + 9*rng.Float64())
				from := time.Duration(at) * time.Second
				s.Spikes = append(s.Spikes, reckon.Spike{From: from, To: from + time.Second, Rate: want[at]})
			}
		}
		p := NewPace(s, rate)
		got := [seconds]float64{}
		n := 0
		for ; p.Due(n) < s.Duration; n++ {
			got[p.Due(n)/time.Second]++
			if p.Due(n+1) <= p.Due(n) {
				t.Fatalf("seed %d: operation %d: got %v, want it after %v", i, n+1, p.Due(n+1), p.Due(n))
			}
		}
		for at := range want {
			if math.Abs(got[at]-want[at]) > 1 {
				t.Errorf("seed %d, second %d: got %v operations, want %v", i, at, got[at], want[at])
			}
		}
		if math.Abs(p.Arrivals()-float64(n)) > 1 {
			t.Errorf("seed %d: got %v arrivals, want %d", i, p.Arrivals(), n)
		}
	}
}
