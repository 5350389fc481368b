package compare

import (
	"math"
	"testing"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// Runs of the lab are compared seed by seed, in whatever order they were made; others are not.
func TestLabRunsAreComparedBySeed(t *testing.T) {
	side := func(name string, lab bool, ttr ...float64) Side {
		return load(t, resultstest.ComparedSide(t, t.TempDir(), name, len(ttr), func(i int) resultstest.ComparedRun {
			m := resultstest.ComparedRun{TTR: []float64{ttr[i]}, Gap: 1000, P50: 40, Rate: 90}
			if name == "b" {
				m.System = "etcd-no-pre-vote"
				i = len(ttr) - 1 - i
			}
			if lab {
				m.Lab = uint64(i + 1)
			}
			return m
		}))
	}
	a := side("a", true, 1000, 1200, 1400, 1600, math.NaN())
	b := side("b", true, math.NaN(), 1500, 1450, 1200, 1020) // from the last seed to the first
	c := compared(t, a, b)
	if got, want := *c.Cells[0].Result(measure.TimeToRecover).BySeed, (BySeed{Seeds: 5, Equal: 2, Larger: 2, Median: 0}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	wantText(t, textOf(c), "Of 5 seeds, B is longer under 2, shorter under 1 and equal under 2; median difference ")
	if r := compared(t, side("a", false, 1000, 1200), side("b", false, 1000, 1200)).Cells[0].Result(measure.TimeToRecover); r.BySeed != nil {
		t.Errorf("runs outside the lab were compared by seed: %+v", r.BySeed)
	}
}
