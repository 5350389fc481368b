package judge

import (
	"testing"

	"github.com/stretchr/testify/assert"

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
		got := s.Thresholds
		if assert.Len(t, got, 2) {
			assert.Equal(t, missed.Name, got[0].Name)
			assert.Equal(t, met.Name, got[1].Name)
		}
	}
}
