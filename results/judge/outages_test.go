package judge

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// TestFindingsOfRecordings: the findings begin with the longest outage of every recorded run, and those that hide it are
// found.
func TestFindingsOfRecordings(t *testing.T) {
	outages := 0
	recordings(t, func(t *testing.T, dir *results.Dir, _ *history.History) {
		h, info, err := summary.Read(dir)
		require.NoError(t, err)
		if _, ok := h.PhaseStart("load"); !ok {
			return // it has the operations alone
		}
		s := summary.Of(h, info, nil)
		for _, w := range resultstest.Recount(h, info, s) {
			t.Error(w)
		}
		if s.Findings.LongestOutage() == nil {
			return
		}
		outages++
		s.Findings.Outages = nil
		if len(resultstest.Recount(h, info, s)) == 0 {
			t.Error("not found: findings without the outage")
		}
	})
	if outages < 4 {
		t.Errorf("only %d recorded runs have an outage", outages)
	}
}
