package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

// The scoreboard shows what is planted in its runs, each in its cell, and no outage from before the upgrade or of one
// member alone.
func TestScoreboard(t *testing.T) {
	run := func(from, to string, column int, plant func(*results.Summary)) upgrade {
		u := upgrade{from: from, to: to, column: column,
			Verdict: results.StatusValid}
		u.Findings.Lost = &results.LostWrites{Of: 100}
		u.Injections = []results.Injection{{Fault: "add-learner"}, {Fault: "upgrade", Planned: [2]float64{20, 22}}}
		u.Findings.Outages = []results.Downtime{
			{Scope: results.OfAll, From: 5, Length: 9000}, {Scope: results.OfMember, From: 20, Length: 8000},
		}
		if plant != nil {
			plant(&u.Summary)
		}
		return u
	}
	all := []upgrade{
		run("3.6.17", "3.5.36", 0, nil), run("3.5.19", "3.6.17", 0, nil), run("3.5.19", "3.6.17", 5, nil),
		run("3.5.19", "3.6.17", 0, func(s *results.Summary) {
			s.Findings.Outages = append(s.Findings.Outages, results.Downtime{Scope: results.OfAll, From: 21, Length: 1500})
		}),
		run("3.5.19", "3.6.17", 5, func(s *results.Summary) {
			s.Verdict = results.StatusInvalid
			s.Findings.Lost = nil
			s.Checks = []check.Result{{Name: "recovers", Verdict: check.Invalid,
				Detail: `n1 ended by itself: exit status 1, after: {"level":"fatal","msg":"failed","error":"too many","sta`}}
		}),
		run("3.5.2", "3.6.17", 2, func(s *results.Summary) { s.Findings.Leases = &results.EndedLeases{N: 3, Of: 9} }),
		run("3.5.2", "3.6.17", 1, func(s *results.Summary) {
			s.Verdict = results.StatusInvalid
			s.Findings.Lost = &results.LostWrites{N: 2, Of: 100}
			s.Checks = []check.Result{{Name: "durable", Verdict: check.Invalid, Detail: "2 are missing"}}
		}),
	}
	const want = `| 3.5.2 to 3.6.17 (**unsupported**: 3.5.32 first) |  | **1 of 1 failed** | no failure in 1; sessions ended: 3 |  |  |  |
| 3.5.19 to 3.6.17 (**unsupported**: 3.5.32 first) | no failure in 2; down 1.50 s (in 1) |  |  |  |  | **1 of 2 failed** |
| 3.6.17 back to 3.5.36 | no failure in 1 |  |  |  |  |  |

**3.5.2 to 3.6.17, auth**, in 1 of 1 run: durable was violated: 2 are missing. Writes lost: 2.

**3.5.19 to 3.6.17, after two learners**, in 1 of 2 runs: a member ended with ` + "`failed: too many`" +
		". Whether a write was lost is not known.\n"
	if got := scoreboard(all); !strings.HasSuffix(got, want) {
		t.Errorf("%s\nwant\n%s", got, want)
	}
	stopped := run("3.5.2", "3.6.17", 0, func(s *results.Summary) { s.Findings.Stopped = []int{1} })
	assert.False(t, stopped.conclusive(), "only a run that left out a member is to be inconclusive")
	assert.True(t, all[0].conclusive(), "only a run that left out a member is to be inconclusive")
	if got := totals(all, 1, "here"); !strings.Contains(got, "The 5 runs without a failure lost 0 of 500 ") {
		t.Error(got)
	}
}
