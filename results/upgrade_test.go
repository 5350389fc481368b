package results

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestEverySimulatedPlanHasItsVersion(t *testing.T) {
	d := newDir(t.TempDir())
	for text, want := range map[string]string{
		`{"link_backend": "simulated"}`:                                             "1",
		`{"link_backend": "simulated", "flags": {"congestion-control": ["cubic"]}}`: "2",
		`{"link_backend": "simulated", "flags": {"congestion-control": ["host"]}}`:  "2",
		`{"link_backend": "simulated", "versions": {"simulator": "17"}}`:            "17",
		`{"link_backend": "netem"}`:                                                 "",
	} {
		require.NoError(t, d.WriteFile(PlanName, []byte(text)))
		f, err := d.ReadPlan()
		assert.NoError(t, err, text)
		assert.Equal(t, want, f.Versions[plan.SimVersionKey], text)
	}
}

func TestOlderPlansGetTheDefaultsOfNewerFlags(t *testing.T) {
	d := newDir(t.TempDir())
	for flags, want := range map[string]string{
		`"op-timeout": ["5s"]`:                 "[no] []",
		`"op-timeout": ["5s"], "mtbf": ["1s"]`: "[no] [0]",
		`"op-timeout": ["5s"], "mtbf": ["1s"], "require-leader": ["yes"], "mtbf-jitter": ["5"]`: "[yes] [5]",
	} {
		require.NoError(t, d.WriteFile(PlanName, []byte(`{"flags": {`+flags+`}}`)))
		f, err := d.ReadPlan()
		got := fmt.Sprint(f.Flags["require-leader"], f.Flags["mtbf-jitter"])
		assert.NoError(t, err, flags)
		assert.Equal(t, want, got, flags)
	}
}

func TestOnlyAnOlderSummaryNamesAWrongBranchInItsBrief(t *testing.T) {
	d := newDir(t.TempDir())
	const wrong = `"brief": "Wrong transaction: n2 reported success"`
	for text, want := range map[string]bool{
		`{"checks": [{` + wrong + `}]}`:                                    true,
		`{"checks": [{"brief": "Wrong read: n2 left out a key"}]}`:         false,
		`{"defects": [], "checks": [{` + wrong + `}]}`:                     false,
		`{"defects": [], "checks": [{"wrong_branch": true, "brief": ""}]}`: true,
	} {
		require.NoError(t, d.WriteFile(SummaryFile, []byte(text)))
		s, err := d.ReadSummary()
		if assert.NoError(t, err, "%s: want a wrong branch: %t", text, want) {
			assert.Equal(t, want, s.Checks[0].WrongBranch, "%s: want a wrong branch: %t", text, want)
		}
	}
}

func TestOlderSummariesGetTheirFindings(t *testing.T) {
	d := newDir(t.TempDir())
	for _, tc := range []struct {
		definitions  int
		list, detail string
		want         string
	}{
		{16, "thresholds", "ttr was 1,500 ms, the limit is 1,499.9 ms", "ttr was 1,500 ms|"},
		{16, "thresholds", "p99 was 4 ms, the limit is 2 ms; it leaves out 3", "p99 was 4 ms|it leaves out 3"},
		{16, "thresholds", "it was 3, the limit is 4, and 2 more did not end", "it was 3|2 more did not end"},
		{16, "thresholds", "it was 1 s, but up to 3 s; the limit is 2 s", "it was 1 s, but up to 3 s|"},
		{16, "checks", "pass 1 did not end; pass 2 did not end", "pass 1 did not end|"},
		{17, "thresholds", "my own text; the limit is mine", "my own text; the limit is mine|"},
	} {
		text := fmt.Appendf(nil, `{"definitions": %d, %q: [{"detail": %q}]}`, tc.definitions, tc.list, tc.detail)
		require.NoError(t, d.WriteFile(SummaryFile, text))
		s, err := d.ReadSummary()
		require.NoError(t, err)
		r := slices.Concat(s.Checks, s.Thresholds)[0]
		if got := r.Found() + "|" + r.Remark; got != tc.want {
			t.Errorf("%s: got %q, want %q", text, got, tc.want)
		}
	}
}
