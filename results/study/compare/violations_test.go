package compare

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// A plannedSide has twelve runs under each fault. edit changes the ith run of the last fault.
type plannedSide struct {
	faults []string
	edit   func(i int, s *results.Summary)
}

func (p plannedSide) load(t *testing.T) Side {
	root := t.TempDir()
	if p.faults == nil {
		p.faults = []string{"leader"}
	}
	for n, fault := range p.faults {
		resultstest.ComparedSide(t, root, fault, 12, func(i int) resultstest.ComparedRun {
			return resultstest.ComparedRun{Fault: fault, TTR: []float64{1000 + float64(i)}, Edit: func(s *results.Summary) {
				if p.edit != nil && n == len(p.faults)-1 {
					p.edit(i, s)
				}
			}}
		})
	}
	return load(t, root)
}

// inRuns returns a side whose first n runs are changed.
func inRuns(n int, edit func(*results.Summary), faults ...string) plannedSide {
	return plannedSide{faults, func(i int, s *results.Summary) {
		if i < n {
			edit(s)
		}
	}}
}

func TestGateOnUndecidedRunsAndChecks(t *testing.T) {
	undecided := func(s *results.Summary) { s.Verdict = results.StatusUnknown }
	twoLeaders := func(s *results.Summary) { undecided(s); s.Inconclusive = []string{"two nodes led in term 3"} }
	interrupted := func(s *results.Summary) { undecided(s); s.Interrupted = true }
	inconclusive := func(s *results.Summary) { s.Verdict = results.StatusInconclusive }
	fails := func(check string, defects ...string) func(*results.Summary) {
		return func(s *results.Summary) {
			s.Verdict = results.StatusInvalid
			s.Findings.Violated = []string{check}
			s.Inconclusive = defects
		}
	}
	unnamed := func(s *results.Summary) { s.Verdict = results.StatusInvalid }
	good := plannedSide{}
	two := []string{"kill-n", "leader"}
	for _, tc := range []struct {
		name string
		a, b plannedSide
		want int
		says string
	}{
		{"all are undecided", good, inRuns(12, undecided), 4, "12 of 12 runs of B are undecided"},
		{"one is", good, inRuns(1, undecided), 4, filepath.Join("leader", "000") + ")"},
		{"one more than in A", inRuns(1, undecided), inRuns(2, undecided), 0, ""},
		{"many more", inRuns(1, twoLeaders), inRuns(9, undecided), 4, "and 1 of 12 of A"},
		{"only in A", inRuns(12, undecided), good, 0, ""},
		{"two leaders", good, inRuns(8, twoLeaders), 4, "8 of 12 runs of B are undecided"},
		{"in every run", good, inRuns(12, twoLeaders), 4, ""},
		{"one is interrupted", good, inRuns(1, interrupted), 0, ""},
		{"one is inconclusive", good, inRuns(1, inconclusive), 0, ""},
		{"all are", good, inRuns(12, inconclusive), 3, ""},
		{"B loses a cell", plannedSide{faults: two}, inRuns(12, inconclusive, two...), 4, "leader: B has no conclusive"},
		{"A loses a cell", inRuns(12, inconclusive, two...), plannedSide{faults: two}, 4, "leader: A has no conclusive"},
		{"both do", inRuns(12, inconclusive, two...), inRuns(12, interrupted, two...), 4, "leader: B has no conclusive"},
		{"another check", inRuns(1, fails("recovers")), inRuns(6, fails("durable")), 1, "B fail the check durable"},
		{"in fewer runs", inRuns(6, fails("recovers")), inRuns(1, fails("durable")), 1, "1 of 12 runs of B fail"},
		{"in a run that is left out", inRuns(1, fails("recovers")), inRuns(1, fails("durable", "lag")), 1, "durable"},
		{"and all are left out", inRuns(1, fails("recovers")), inRuns(12, fails("durable", "lag")), 1, ""},
		{"the same check", inRuns(1, fails("durable")), inRuns(2, fails("durable")), 0, ""},
		{"A does not say which", inRuns(1, unnamed), inRuns(2, fails("durable")), 0, ""},
	} {
		got, text := gateStatus(t, tc.a.load(t), tc.b.load(t), "ttr")
		assert.Equal(t, tc.want, got, tc.name)
		assert.Contains(t, text, tc.says, tc.name)
	}
}

// gateStatus returns the exit status of --fail-on regression, and the comparison's table.
func gateStatus(t *testing.T, a, b Side, name string) (status int, table string) {
	m, err := measure.Find(name)
	require.NoError(t, err)
	c, err := Compare(a, b, false, m)
	var none ErrNoResult
	switch {
	case err != nil && !errors.As(err, &none):
		t.Fatal(err)
	case none.Violates:
		return 1, ""
	case none.Undecided:
		return 4, ""
	case err != nil:
		return 3, ""
	}
	var text strings.Builder
	c.Table(&text)
	switch {
	case c.Regression || len(c.Violations) > 0:
		status = 1
	case c.ExplainTooFewRuns(m) != "":
		status = 4
	}
	return status, text.String()
}

func TestRecoveryBeforeTheHealRanksAsZero(t *testing.T) {
	recovers := func(r results.Recovery) plannedSide {
		return inRuns(12, func(s *results.Summary) { s.Unavailability.Recoveries = []results.Recovery{r} })
	}
	before := recovers(results.Recovery{Kind: results.RecoveredInFault})
	after := recovers(results.Recovery{Kind: results.RecoveredAfterHeal, AfterHeal: new(900.0)})
	inSome := func(n int, ms float64) plannedSide { // the other runs recover before the heal
		return plannedSide{edit: func(i int, s *results.Summary) {
			before.edit(i, s)
			if i < n {
				s.Unavailability.Recoveries[0] = results.Recovery{Kind: results.RecoveredAfterHeal, AfterHeal: &ms}
			}
		}}
	}
	withoutFault := inRuns(12, func(s *results.Summary) { s.Unavailability = results.Unavailability{} })
	for name, tc := range map[string]struct {
		a, b plannedSide
		want int
	}{
		"B needs the heal":  {before, after, 1},
		"A needs it":        {after, before, 0},
		"neither does":      {before, before, 4},
		"B takes longer":    {inSome(6, 100), inSome(6, 900), 1},
		"in fewer runs":     {inSome(8, 100), inSome(5, 900), 1},
		"in one more run":   {inSome(6, 900), inSome(7, 900), 0},
		"in all runs":       {inSome(4, 900), after, 1},
		"but briefly":       {inSome(2, 2000), after, 1},
		"B has no recovery": {after, withoutFault, 4},
	} {
		if got, text := gateStatus(t, tc.a.load(t), tc.b.load(t), "after heal"); got != tc.want {
			t.Errorf("%s: got the status %d, want %d\n%s", name, got, tc.want, text)
		}
	}
	c, err := Compare(before.load(t), before.load(t), false)
	if assert.NoError(t, err, "without --measure") {
		assert.Nil(t, c.Cells[0].Result(measure.AfterHeal), "without --measure")
	}
}
