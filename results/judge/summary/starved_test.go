package summary

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/results"
)

func TestStarvationExcusesOnlyLimitsOnSpeed(t *testing.T) {
	for limit, want := range map[string]results.Status{
		"p99 < 100ms":     results.StatusInconclusive,
		"lost writes < 1": results.StatusValid, // with a missed threshold
	} {
		s := results.Summary{
			Verdict: results.StatusValid, Setup: &results.Setup{ElectionTimeout: 1000},
			Findings:   results.Findings{WarningKinds: []results.WarningKind{results.WarnStarved}},
			Thresholds: []check.Result{{Name: limit, Verdict: check.Invalid}},
		}
		excuseStarved(nil, &s)
		isExcused := s.Thresholds[0].Verdict == check.Unknown
		assert.Equal(t, want, s.Verdict, "%s: %v", limit, s.Thresholds)
		assert.Equal(t, want == results.StatusInconclusive, isExcused, "%s: %v", limit, s.Thresholds)
	}
}

func TestADisturbanceExcusesOnlyWhatTheRestOfTheRunMeets(t *testing.T) {
	const outage, neverMet = "outage < 1s", "p50 < 115ms"
	during := [2]float64{1.3, 2.7}
	before := [2]float64{0.2, 0.9}
	for _, tc := range []struct {
		name       string
		at         [2]float64
		excuses    bool
		checks     []check.Result
		thresholds []string
		want       results.Status
		wantHeld   string
	}{
		{"during the outage", during, true, passed, []string{outage}, results.StatusInconclusive, outage + " unknown"},
		{"before it", before, true, passed, []string{outage}, results.StatusValid, outage + " invalid"},
		{"perhaps the store's", during, false, passed, []string{outage}, results.StatusValid, outage + " invalid"},
		{"a violation", during, true, violated, []string{outage}, results.StatusInvalid, outage + " invalid"},
		{
			"the rest misses another limit", during, true, passed, []string{outage, neverMet},
			results.StatusValid, outage + " unknown, " + neverMet + " invalid",
		},
	} {
		r := readRecord(t, failoverRecord)
		s, _ := OfRecord(r, tc.checks, thresholdsOf(tc.thresholds...))
		s.Disturbances = []results.Disturbance{{Cause: results.DisturbedByCPU, Span: tc.at, Excuses: tc.excuses}}
		for range 2 { // a run may be judged again
			excuseStarved(r.Dir, &s)
			got := verdictsOf(s.Thresholds)
			assert.Equal(t, tc.want, s.Verdict, tc.name)
			assert.Equal(t, tc.wantHeld, got, tc.name)
		}
	}
}

func TestARecordThatCannotBeReadExcusesNothing(t *testing.T) {
	r := readRecord(t, failoverRecord)
	s, _ := OfRecord(r, passed, thresholdsOf("outage < 1s"))
	s.Disturbances = []results.Disturbance{{Cause: results.DisturbedByCPU, Span: [2]float64{1.3, 2.7}, Excuses: true}}
	require.NoError(t, r.Dir.WriteSummary(s))
	require.NoError(t, r.Dir.WriteFile(results.OpsFile, nil))
	for _, dir := range []*results.Dir{r.Dir, nil} {
		excuseStarved(dir, &s)
		assert.Equal(t, results.StatusValid, s.Verdict, "want a missed threshold")
		assert.Equal(t, check.Invalid, s.Thresholds[0].Verdict, "want a missed threshold")
	}
}

// besideSteadyWork returns a real run with an outage, in which other work filled the CPUs and delayed no sample.
func besideSteadyWork(t *testing.T) *Record {
	t.Helper()
	r := readRecord(t, "recorded/isolate")
	end := r.History.Events[len(r.History.Events)-1].At
	events := slices.DeleteFunc(r.History.Events, func(e history.Event) bool { return e.Kind == history.Noise })
	for at := resources.SampleInterval; at < end; at += resources.SampleInterval {
		noise := map[string]float64{"busy_pct": 100, "psi_cpu_pct": 96, "other_cpu_pct": 90}
		events = append(events, history.NewNoise(noise).When(at))
	}
	slices.SortStableFunc(events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
	var lines strings.Builder
	for _, e := range events {
		require.NoError(t, json.NewEncoder(&lines).Encode(e))
	}
	require.NoError(t, r.Dir.WriteFile(results.EventsFile, []byte(lines.String())))
	r.History.Events = events
	return r
}

func TestSteadyWorkExcusesLatencyButNoOutage(t *testing.T) {
	r := besideSteadyWork(t)
	for limit, want := range map[string]string{
		"p99 < 200ms":       "INCONCLUSIVE  Reason: the run was disturbed by work that filled the CPUs",
		"throughput > 1000": "INCONCLUSIVE  Reason: the run was disturbed by work that filled the CPUs",
		"outage < 500ms":    "FAILED",
		"p50 < 1ms":         "FAILED", // the links rule it out
		"p50 < 1m":          "VALID",
	} {
		if s, _ := OfRecord(r, passed, thresholdsOf(limit)); !strings.HasPrefix(s.Answer, want) {
			t.Errorf("%s: got %q, want %s", limit, s.Answer, want)
		}
	}
}
