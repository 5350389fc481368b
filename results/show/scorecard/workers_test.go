package scorecard

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

// mainJob returns the summary of a run with operations and workers, without its outage.
func mainJob() results.Summary {
	s := results.Summary{Verdict: results.StatusValid, Kibishii: &results.Kibishii{Distinct: 40}}
	s.Ops.Offered = 3000
	s.Answers.All = &results.AnswerStats{Sent: 3000, Unanswered: 70, P50: new(123.0)}
	s.Latency.All = &results.Quantiles{P50: 122, P99: 960}
	s.Degradation = &results.Degradation{Limit: 1220, Basis: "before"}
	s.Degradation.Good.All = &results.Share{Ratio: 0.967}
	s.Findings.Lost = &results.LostWrites{Of: 1595}
	s.Kibishii.Outcomes.Passed, s.Kibishii.LoadOutcomes.Passed = 29, 28
	s.Kibishii.Standstill.All = new(2190.0)
	return s
}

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
		"most unanswered":   {func(s *summary) { s.Answers.All.P50 = nil }, unanswered + passes + lost},
		"a targeted worker": {func(s *summary) { s.Kibishii.Targeted = true }, passes + lost + " 0 of 40 files damaged."},
		"damage":            {func(s *summary) { s.Kibishii.DistinctDamaged = 2 }, lost + " 2 of 40 files damaged."},
		"workers alone": {
			func(s *summary) { *s = summary{Verdict: s.Verdict, Kibishii: s.Kibishii} },
			"VALID  " + passes + "0 of 40 files damaged.",
		},
		"no pass passed": {
			func(s *summary) {
				s.Kibishii.LoadOutcomes = results.PassOutcomes{Incomplete: 4, Failed: 2, Damaged: 1}
				s.Kibishii.Outcomes = results.PassOutcomes{Passed: 1, Incomplete: 4, Failed: 2, Damaged: 1}
			},
			"1 of 8 passes passed, none in the load; longest stall 2.19 s. " + lost,
		},
		"passes only in the warm-up": {func(s *summary) { s.Kibishii.Standstill.All = nil }, "29 passes passed. " + lost},
		"a warm-up": {
			func(s *summary) { s.Kibishii.WarmupOutcomes.Passed = 3 },
			"29 of 29 passes passed, 3 in the warm-up; longest stall 2.19 s. " + lost,
		},
		"no pass in the load": {func(s *summary) { s.Kibishii = &results.Kibishii{} }, latency + lost},
		"an earlier release": {
			func(s *summary) { s.Kibishii.LoadOutcomes.Passed = 0 }, latency + passes + lost,
		},
		"a long reason leaves no room for the latency": {
			func(s *summary) { s.Verdict, s.Reason = results.StatusUnknown, strings.Repeat("why ", 30) },
			unanswered + passes + lost,
		},
		"a reason of one sentence keeps its advice": {
			func(s *summary) { s.Verdict, s.Reason = results.StatusUnknown, strings.Repeat("why ", 21)+"advice." },
			"advice. No outage. " + unanswered + lost,
		},
		"the passes give way to lost writes and files": {
			func(s *summary) {
				s.Verdict, s.Reason = results.StatusUnknown, strings.Repeat("why ", 30)
				s.Kibishii.Targeted, s.Kibishii.StalledAtEnd = true, true
			},
			unanswered + lost + " 0 of 40 files damaged.",
		},
	} {
		s := mainJob()
		tc.change(&s)
		if got := Answer(s); !strings.HasSuffix(got, tc.want) || len(strings.Fields(got)) > maxHeadlineWords {
			t.Errorf("%s: got %q, want at most 40 words that end in %q", name, got, tc.want)
		}
	}
}

func TestWorkerRowsHaveTheStallAndTheReasons(t *testing.T) {
	k := &results.Kibishii{}
	k.Standstill.All = new(9100.0)
	rows := func() (all []string) {
		for _, r := range workerRows(run{Summary: &results.Summary{Kibishii: k}})[2:] {
			all = append(all, r.Label+"|"+r.Value+"|"+r.Detail)
		}
		return all
	}
	const stall = "longest stall|9.10 s|of the job, as its caller on c1 saw it"
	if got, want := rows(), []string{stall}; !slices.Equal(got, want) {
		t.Errorf("an old summary: got %q, want %q", got, want)
	}
	k.StallFrom = new(3.42)
	k.Reasons = []results.PassReason{{Outcome: "incomplete", Why: "absent: c3", Passes: 10, From: 8, Ended: 8.6}}
	for i := range 5 {
		k.Reasons = append(k.Reasons, results.PassReason{Outcome: "failed", Why: fmt.Sprint("error ", i), Passes: 1})
	}
	k.Reasons[1].Ended = 5.2 // the others are as in an old summary
	want := []string{
		"  failed|1|error 0, ended at 5.2 s", "  failed|1|error 1", "  failed|1|error 2",
		"  failed||2 more reasons", "  incomplete|10|absent: c3, the first ended at 8.6 s",
		stall + ", until 12.5 s",
	}
	if got := rows(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPassesRowNamesThoseOutsideTheLoad(t *testing.T) {
	type passes = results.PassOutcomes
	for name, tc := range map[string]struct {
		all, inLoad passes
		want        string
	}{
		"a final verify":     {passes{Passed: 29}, passes{Passed: 28}, "1 began outside the load"},
		"all in the load":    {passes{Passed: 28}, passes{Passed: 28}, ""},
		"an earlier release": {passes{Passed: 29}, passes{}, ""},
		"a failed pass": {
			passes{Passed: 4, Failed: 1}, passes{Passed: 2, Failed: 1},
			"0 incomplete, 1 failed, 0 damaged; 2 began outside the load",
		},
	} {
		if got := passesRow(&results.Kibishii{Outcomes: tc.all, LoadOutcomes: tc.inLoad}).Detail; got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
