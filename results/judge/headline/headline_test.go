package headline_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/resultstest"
)

func TestHeadlineHasLatencyAndPasses(t *testing.T) {
	const (
		unanswered = "70 of 3,000 operations unanswered. "
		latency    = "Latency p50 122 ms, p99 960 ms. "
		passes     = "29 of 29 passes passed; longest stall 2.19 s. "
		lost       = "0 of 1,595 acknowledged writes lost."
	)
	type summary = results.Summary
	for name, tc := range map[string]struct {
		change func(*summary)
		want   string // the end of the headline
	}{
		"the main job": {func(*summary) {}, unanswered + latency + passes + lost},
		"an SLO": {
			func(s *summary) { s.Degradation.Basis = "flag" },
			unanswered + "3.3 % missed the SLO of 1.22 s. " + passes + lost,
		},
		"most unanswered": {func(s *summary) { s.Answers.All.P50 = nil }, unanswered + passes + lost},
		"a targeted worker": {
			func(s *summary) { s.Kibishii.Targeted = true }, passes + lost + " 0 of 40 files damaged.",
		},
		"damage": {func(s *summary) { s.Kibishii.DistinctDamaged = 2 }, lost + " 2 of 40 files damaged."},
		"workers alone": {
			func(s *summary) { *s = summary{Verdict: s.Verdict, Kibishii: s.Kibishii} },
			"VALID  " + passes + "0 of 40 files damaged.",
		},
		"no pass passed": {
			func(s *summary) {
				s.Kibishii.LoadOutcomes = results.PassOutcomes{Incomplete: 4, Failed: 2, Damaged: 1}
				s.Kibishii.Outcomes = results.PassOutcomes{Passed: 1, Incomplete: 4, Failed: 2, Damaged: 1}
			},
			"1 of 8 passes passed, none during the load; longest stall 2.19 s. " + lost,
		},
		"passes only in the warm-up": {
			func(s *summary) { s.Kibishii.Standstill.All = nil }, "29 passes passed. " + lost,
		},
		"a warm-up": {
			func(s *summary) { s.Kibishii.WarmupOutcomes.Passed = 3 },
			"29 of 29 passes passed, 3 in the warm-up; longest stall 2.19 s. " + lost,
		},
		"no pass in the load": {func(s *summary) { s.Kibishii = &results.Kibishii{} }, latency + lost},
		"an earlier release": {
			func(s *summary) { s.Kibishii.LoadOutcomes.Passed = 0 }, latency + passes + lost,
		},
		"a long reason leaves no room for the latency": {
			func(s *summary) {
				s.Verdict = results.StatusUnknown
				s.Reason = strings.Repeat("why ", 30)
			},
			unanswered + passes + lost,
		},
		"a reason of one sentence keeps its advice": {
			func(s *summary) {
				s.Verdict = results.StatusUnknown
				s.Reason = strings.Repeat("why ", 21) + "advice."
			},
			"advice. No outage. " + unanswered + lost,
		},
		"the passes give way to lost writes and files": {
			func(s *summary) {
				s.Verdict = results.StatusUnknown
				s.Reason = strings.Repeat("why ", 30)
				s.Kibishii.Targeted = true
				s.Kibishii.StalledAtEnd = true
			},
			unanswered + lost + " 0 of 40 files damaged.",
		},
	} {
		s := resultstest.MainJob()
		tc.change(&s)
		got := headline.Answer(s)
		assert.True(t, strings.HasSuffix(got, tc.want),
			"%s: got %q, want at most 40 words that end in %q", name, got, tc.want)
		assert.LessOrEqual(t, len(strings.Fields(got)), 40, "%s: want at most 40 words that end in %q", name, tc.want)
	}
}
