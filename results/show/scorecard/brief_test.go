package scorecard

import (
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
)

func TestBriefCardShowsWhatIsNews(t *testing.T) {
	type summary = results.Summary
	for name, tc := range map[string]struct {
		change func(*summary)
		want   string // the labels beyond those of a healthy run
	}{
		"a healthy run":   {func(*summary) {}, ""},
		"a lost write":    {func(s *summary) { s.Findings.Lost.N = 1 }, "lost writes"},
		"late answers":    {func(s *summary) { s.Answers.Writes = &results.AnswerStats{HeldUp: 1} }, "lost writes"},
		"a stale read":    {func(s *summary) { s.Findings.Stale.N = 1 }, "stale reads"},
		"no linearizable": {func(s *summary) { s.Checks = s.Checks[1:] }, "stale reads"},
		"stale serializable reads": {
			func(s *summary) { s.Findings.Serializable = &results.StaleReads{N: 1, Of: 9} }, "stale reads,stale reads",
		},
		"files not verified": {func(s *summary) { s.Checks = s.Checks[:1] }, "damaged files"},
		"a failed pass":      {func(s *summary) { s.Kibishii.Outcomes.Failed = 1 }, "passes passed"},
		"a long stall":       {func(s *summary) { s.Kibishii.Standstill.All = new(3300.0) }, "longest stall"},
		"a needless change":  {func(s *summary) { s.Findings.Changes = new(1) }, "leader changes"},
		"a suspect node": {
			func(s *summary) { s.Answers.WorstNode = &results.NodeUnanswered{Node: "n2", Unanswered: 60} }, "unanswered",
		},
		"a higher p99": {func(s *summary) { s.Answers.Before.P99 = new(1100.0) }, "p99 all"},
		"a busy machine": {
			func(s *summary) { s.Findings.WarningKinds = []results.WarningKind{results.WarnBusy} }, "warning",
		},
		"a starved and busy machine": {
			func(s *summary) {
				s.Findings.WarningKinds = []results.WarningKind{results.WarnStarved, results.WarnBusy}
			}, "warning",
		},
	} {
		s := resultstest.MainJob()
		s.Checks = []check.Result{{Name: "linearizable", Verdict: check.Valid}, {Name: "kibishii", Verdict: check.Valid}}
		s.Findings.Stale = &results.StaleReads{Of: 100}
		s.Findings.Changes = new(0)
		s.Unavailability.LongestGap = 1200
		s.Answers.Before = s.Answers.All
		s.Latency.Before = s.Latency.All
		tc.change(&s)
		var got []string
		card := Brief(s)
		for _, row := range card.Rows {
			if !slices.Contains([]string{"fault", "outage", "checks"}, row.Label) {
				got = append(got, row.Label)
			}
		}
		if slices.ContainsFunc(card.Phases.Rows, func(row TableRow) bool { return row.Label == "p99 all" }) {
			got = append(got, "p99 all")
		}
		if strings.Join(got, ",") != tc.want {
			t.Errorf("%s: got the rows %q, want %q", name, got, tc.want)
		}
	}
}

func TestOnlyANodeThatStandsOutIsNamed(t *testing.T) {
	down := func(n1, n2 float64) []results.MemberDown {
		return []results.MemberDown{{Member: "n1", Length: n1}, {Member: "n2", Length: n2}}
	}
	for name, tc := range map[string]struct {
		down       []results.MemberDown
		fault      results.Injection
		unanswered int // through n2
		want       bool
	}{
		"it was down alone":      {down(0, 5000), results.Injection{}, 3, true},
		"it was down far longer": {down(1200, 5000), results.Injection{TookLeader: true}, 40, true},
		"all were down":          {down(4900, 5000), results.Injection{}, 40, false},
		"a survivor":             {down(5000, 1200), results.Injection{TookLeader: true}, 40, false},
		"it refused many":        {nil, results.Injection{}, 40, true},
		"it refused a few":       {nil, results.Injection{}, 3, false},
		"a quick failover":       {nil, results.Injection{TookLeader: true}, 40, false},
		"its own links":          {nil, results.Injection{Clients: true, LinksOf: []string{"n2"}}, 40, true},
		"its client's links":     {nil, results.Injection{Clients: true, LinksOf: []string{"c2"}}, 40, false},
	} {
		s := results.Summary{Injections: []results.Injection{tc.fault}, Findings: results.Findings{Members: tc.down}}
		s.Answers.WorstNode = &results.NodeUnanswered{Node: "n2", Unanswered: tc.unanswered}
		if got := suspectNode(run{Summary: &s}) != nil; got != tc.want {
			t.Errorf("%s: n2 is named: got %t, want %t", name, got, tc.want)
		}
	}
}
