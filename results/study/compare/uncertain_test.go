package compare

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
)

func TestAnUncertainZeroPassesNoGate(t *testing.T) {
	side := func(ms float64, unclearRuns int) Side {
		s, err := Load([]string{resultstest.ComparedSide(t, t.TempDir(), "side", 6, func(n int) resultstest.ComparedRun {
			return resultstest.ComparedRun{Edit: func(s *results.Summary) {
				s.Findings.Outages = []results.Downtime{{Scope: results.OfAll, From: 1, Length: ms}}
				if n < unclearRuns {
					s.Outages.Unclear = [][2]float64{{1, 2.5}}
				}
			}}
		})})
		require.NoError(t, err)
		return s
	}
	m, err := measure.Find(measure.Downtime)
	require.NoError(t, err)
	for name, tc := range map[string]struct {
		a, b           Side
		blind, differs bool
	}{
		"certain zeros":            {side(0, 0), side(0, 0), false, false},
		"uncertain zeros":          {side(0, 0), side(0, 6), true, false},
		"only a few":               {side(0, 0), side(0, 2), false, false},
		"only in A":                {side(0, 6), side(0, 0), false, false},
		"they are not better":      {side(600, 0), side(0, 6), true, false},
		"at least this much worse": {side(0, 0), side(600, 6), false, true},
	} {
		c, err := Compare(tc.a, tc.b, false, m)
		require.NoError(t, err)
		blind := c.ExplainTooFewRuns(m) != ""
		differs := c.Cells[0].Result(m.Name).Differs
		assert.Equal(t, tc.blind, blind, name)
		assert.Equal(t, tc.differs, differs, name)
	}
}

func TestALargeShiftMayBeMissed(t *testing.T) {
	m, err := measure.Find("ttr")
	require.NoError(t, err)
	for shift, want := range map[Number]bool{-2000: false, 0: false, 100: false, 101: true, 2000: true} {
		r := &Result{
			of: m, Family: Primary, Unit: m.Unit, A: Sample{N: 2}, B: Sample{N: 2},
			Values: [2][]float64{{1, 2}, {1, 2}}, Detectable: 30, Shift: shift,
		}
		c := &Comparison{Cells: []*Cell{{Results: []*Result{r}}}}
		if got := c.ExplainLowPower(Change{ms: 100}); (got != "") != want {
			t.Errorf("a shift of %v ms: got %q, want a reason: %t", shift, got, want)
		}
	}
}
