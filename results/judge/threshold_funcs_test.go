package judge

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// applyThresholds judges a summary by the holds, as if its record were gone.
func applyThresholds(s *results.Summary, thresholds []ThresholdFunc) {
	*s, _ = summary.OfRecord(&summary.Record{Stored: *s}, nil, joinThresholds(thresholds))
}

func TestEveryThresholdKeepsItsResult(t *testing.T) {
	thresholds := func(all ...check.Result) ThresholdFunc { return func(results.Summary) []check.Result { return all } }
	missed := check.Result{Name: "p99 < 1ms", Verdict: check.Invalid}
	met := check.Result{Name: "p50 < 1s", Verdict: check.Valid}
	var s results.Summary
	for range 2 { // judging again replaces the results
		applyThresholds(&s, []ThresholdFunc{thresholds(missed), thresholds(met), thresholds()})
		if got := s.Thresholds; len(got) != 2 || got[0].Name != missed.Name || got[1].Name != met.Name {
			t.Errorf("got %v", got)
		}
	}
}
