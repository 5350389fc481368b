package summary

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

func TestLostWritesComeFromTheCheckThatKnowsMost(t *testing.T) {
	kept := func(k check.Kept) check.Result { return check.Result{Verdict: check.Valid, Kept: &k} }
	lost := check.Result{Verdict: check.Invalid, Missing: &check.Missing{Writes: 2, Of: 7, Keys: []string{"k"}}}
	control := lost
	control.NotGuaranteed = true
	for name, tc := range map[string]struct {
		checks []check.Result
		want   *results.LostWrites
	}{
		"none follows writes": {[]check.Result{{Name: "watch", Verdict: check.Valid}}, nil},
		"undecided":           {[]check.Result{{Name: "durable", Kept: &check.Kept{Writes: 5}}}, nil},
		"an old summary":      {[]check.Result{{Name: "uniform durable", Verdict: check.Valid}}, &results.LostWrites{}},
		"the most writes": {
			[]check.Result{kept(check.Kept{Writes: 3}), kept(check.Kept{Writes: 9}), kept(check.Kept{Writes: 4})},
			&results.LostWrites{Of: 9},
		},
		"a loss outweighs a pass": {
			[]check.Result{kept(check.Kept{Writes: 9}), lost, kept(check.Kept{Writes: 10})},
			&results.LostWrites{N: 2, Of: 7, Keys: []string{"k"}},
		},
		"not promised": {[]check.Result{control}, &results.LostWrites{N: 2, Of: 7, Allowed: results.NotPromised}},
		"lost with the quorum": {
			[]check.Result{kept(check.Kept{Writes: 8, WithQuorum: 1})},
			&results.LostWrites{N: 1, Of: 9, Allowed: results.QuorumLost},
		},
	} {
		if diff := cmp.Diff(tc.want, lostWrites(&results.Summary{Checks: tc.checks})); diff != "" {
			t.Errorf("%s (-want, +got):\n%s", name, diff)
		}
	}
}

func TestOnlyAFailedCheckOfTheNameIsViolated(t *testing.T) {
	s := results.Summary{Checks: []check.Result{
		{Name: "uniform durable", Verdict: check.Invalid}, {Name: "watch"}, {Name: "lease", Verdict: check.Valid},
		{Name: "p99 < 1s", Verdict: check.Invalid},
	}}
	for name, want := range map[string]bool{
		"durable": true, "watch": false, "lease": false, "p99 < 1s": true, "1s": false,
	} {
		if _, got := Violated(s, name); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
}

func TestOnlyLongDelaysOfLeasesAreFindings(t *testing.T) {
	for ms, want := range map[float64]results.EndedLeases{
		2999: {N: 1, Of: 9},
		3000: {N: 1, Of: 9, Outlived: 3000, Overdue: 3000, Remain: 2},
	} {
		got := endedLeases(&check.Leases{Ended: 1, Kept: 9, Outlived: ms, Overdue: ms, Remain: 2})
		if diff := cmp.Diff(want, *got); diff != "" {
			t.Errorf("%v ms (-want, +got):\n%s", ms, diff)
		}
	}
}
