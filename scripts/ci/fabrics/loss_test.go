package fabrics

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// A bound is how far the medians of a measure may differ between the fabrics, in the measure's unit.
type bound struct {
	measure string
	apart   float64
}

// lossBounds has the rows of scripts/studies/fabrics/run whose numbers vary little between seeds. The length of an
// election does not belong here, because it is random.
var lossBounds = map[string][]bound{
	"none":              {{"unanswered", 0.5}, {"mean", 6}, {"p90", 14}},
	"partial-partition": {{"outage", 300}, {"missed SLO", 4}},
}

// lossyRuns returns runs of that study with three seeds.
func lossyRuns(t *testing.T, fabric, fault, loss string) (runs []results.Summary) {
	t.Helper()
	command := "etcd simple uniform " + fault + " --duration 15s --rate 60 --slo 1s --link-loss " + loss
	if fault != "none" {
		command += " --fault-at 3s --fault-for 9s"
	}
	for seed := 1; seed <= 3; seed++ {
		s := runInLab(t, fabric, command, "--seed", strconv.Itoa(seed))
		if s.Verdict != results.StatusValid {
			t.Fatalf("%s, seed %d: got %s (%s), want valid", fabric, seed, s.Verdict, s.Reason)
		}
		runs = append(runs, s)
	}
	return runs
}

// exceededBounds returns an error for each measure whose medians are too far apart, or missing.
func exceededBounds(t *testing.T, bounds []bound, netem, userspace []results.Summary) (exceeded error) {
	t.Helper()
	for _, b := range bounds {
		m, err := measure.Find(b.measure)
		require.NoError(t, err)
		x := medianOf(m, netem)
		y := medianOf(m, userspace)
		text := fmt.Sprintf("%s: %s under netem and %s under the switch", b.measure, m.Format(x), m.Format(y))
		t.Log(text)
		if agree := math.Abs(x-y) <= b.apart; !agree {
			exceeded = errors.Join(exceeded, fmt.Errorf("%s, want at most %s apart", text, m.Format(b.apart)))
		}
	}
	return exceeded
}

func medianOf(m measure.Measure, runs []results.Summary) float64 {
	var values []float64
	for _, s := range runs {
		v := m.Read(measure.From(s)).Value
		values = append(values, v)
	}
	return stats.Median(values)
}

func TestFabricsAgreeUnderLoss(t *testing.T) {
	for fault, bounds := range lossBounds {
		t.Run(fault, func(t *testing.T) {
			netem := lossyRuns(t, "netem", fault, "1")
			userspace := lossyRuns(t, "userspace", fault, "1")
			if err := exceededBounds(t, bounds, netem, userspace); err != nil {
				t.Error(err)
			}
			if fault != "none" {
				return
			}
			// This is the control.
			if exceededBounds(t, bounds, lossyRuns(t, "netem", fault, "0"), userspace) == nil {
				t.Error("netem without loss keeps the bounds, want it to miss them")
			}
		})
	}
}
