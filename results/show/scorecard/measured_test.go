package scorecard

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

func TestACheckThatCannotFailGetsNoTick(t *testing.T) {
	for _, tc := range []struct {
		stale        check.Result
		marks, value string
	}{
		{check.Result{Name: "stale", Verdict: check.Valid}, "✓ set", "measured"},
		{check.Result{Name: "uniform stale", Verdict: check.Valid}, "✓ set", "measured"},
		{check.Result{Name: "stale"}, "✓ set  ? stale", "unknown"},
	} {
		s := results.Summary{Checks: []check.Result{{Name: "set", Verdict: check.Valid}, tc.stale}}
		rows := checkRows(run{Summary: &s, verbose: true})
		assert.Equal(t, tc.marks, rows[0].Value, "%+v", tc.stale)
		assert.Equal(t, tc.value, rows[2].Value, "%+v", tc.stale)
	}
}
