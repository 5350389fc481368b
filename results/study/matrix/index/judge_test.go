package index

import (
	"encoding/json"
	"runtime"
	"strings"
	"testing"
	"weak"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

// A matrix holds the outcomes of up to 100,000 cells.
func TestOutcomeKeepsNoSummaryAlive(t *testing.T) {
	s := parted()
	s.Slices = make([]results.Slice, 1)
	s.Checks = []check.Result{{Name: "recovers"}}
	slice := weak.Make(&s.Slices[0])
	result := weak.Make(&s.Checks[0])
	o := Judge(planned(t, "", false), s)
	s = results.Summary{}
	runtime.GC()
	assert.Nil(t, slice.Value())
	assert.Nil(t, result.Value())
	runtime.KeepAlive(o)
}

func TestCauseIsNoCheckWithoutAGuarantee(t *testing.T) {
	s := ran(results.StatusInvalid, 1, nil)
	s.Checks = []check.Result{
		{Name: "linearizable", Verdict: check.Invalid, Detail: "a stale read", NotGuaranteed: true},
		{Name: "durable", Verdict: check.Invalid, Detail: "a lost write"},
	}
	written, err := json.Marshal(Judge(planned(t, "", false), s))
	require.NoError(t, err)
	for name, text := range map[string]string{
		"as written":   string(written),
		"an old index": strings.Replace(string(written), `,"not_guaranteed":true`, "", 1),
		"other words":  strings.Replace(string(written), check.Control, "", 1),
	} {
		var o Outcome
		require.NoError(t, json.Unmarshal([]byte(text), &o))
		if got := o.Cause(); !strings.HasSuffix(got, "a lost write") {
			t.Errorf("%s: got %q, want the lost write", name, got)
		}
	}
}

func TestACellKeepsTheExcuseOfItsRun(t *testing.T) {
	s := ran(results.StatusValid, 100, new(5000.0))
	c := planned(t, "[ttr < 1s]", false)
	starved := []results.WarningKind{results.WarnStarved}
	for _, tc := range []struct {
		stored   check.Result
		warnings []results.WarningKind
		want     Thresholds
	}{
		{check.Result{Name: "ttr < 1s", Verdict: check.Unknown}, starved, ThresholdsUnknown},
		{check.Result{Name: "ttr < 1s", Verdict: check.Invalid}, starved, ThresholdMissed},
		{check.Result{Name: "ttr < 2s", Verdict: check.Unknown}, starved, ThresholdMissed},
		{check.Result{Name: "ttr < 1s", Verdict: check.Unknown}, nil, ThresholdMissed},
	} {
		s.Thresholds = []check.Result{tc.stored}
		s.Findings.WarningKinds = tc.warnings
		if got := Judge(c, s).Thresholds; got != tc.want {
			t.Errorf("%+v: got %s", tc, got)
		}
	}
}
