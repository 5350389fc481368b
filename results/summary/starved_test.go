package summary

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

func TestStarvationExcusesOnlyLimitsOnSpeed(t *testing.T) {
	for limit, want := range map[string]results.Status{
		"p99 < 100ms":     results.StatusHarness,
		"lost writes < 1": results.StatusValid, // with a missed threshold
	} {
		s := results.Summary{
			Verdict: results.StatusValid, Setup: &results.Setup{ElectionTimeout: 1000},
			Findings:   results.Findings{Doubts: []results.Doubt{results.DoubtStarved}},
			Thresholds: []check.Result{{Name: limit, Verdict: check.Invalid}},
		}
		excuseStarved(nil, &s)
		isExcused := s.Thresholds[0].Verdict == check.Unknown
		if s.Verdict != want || isExcused != (want == results.StatusHarness) {
			t.Errorf("%s: got %s with %v, want %s", limit, s.Verdict, s.Thresholds, want)
		}
	}
}
