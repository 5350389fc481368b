package scorecard

import (
	"testing"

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
		if rows[0].Value != tc.marks || rows[2].Value != tc.value {
			t.Errorf("%+v: got %+v, want %q and %q", tc.stale, rows, tc.marks, tc.value)
		}
	}
}
