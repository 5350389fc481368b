package scorecard

import (
	"fmt"
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestWorkerRowsHaveTheStallAndTheReasons(t *testing.T) {
	k := &results.Kibishii{}
	k.Standstill.All = new(9100.0)
	rows := func() (all []string) {
		for _, r := range workerRows(run{Summary: &results.Summary{Kibishii: k}})[2:] {
			all = append(all, r.Label+"|"+r.Value+"|"+r.Detail)
		}
		return all
	}
	const stall = "longest stall|9.10 s|without progress, as seen from c1"
	if got, want := rows(), []string{stall}; !slices.Equal(got, want) {
		t.Errorf("an old summary: got %q, want %q", got, want)
	}
	k.StallFrom = new(3.42)
	k.Reasons = []results.PassReason{{Outcome: "incomplete", Why: "absent: c3", Passes: 10, From: 8, Ended: 8.6}}
	for i := range 5 {
		k.Reasons = append(k.Reasons, results.PassReason{Outcome: "failed", Why: fmt.Sprint("error ", i), Passes: 1})
	}
	k.Reasons[1].Ended = 5.2 // the others are as in an old summary
	want := []string{
		"  failed|1|error 0, ended at 5.2 s", "  failed|1|error 1", "  failed|1|error 2",
		"  failed||2 more reasons", "  incomplete|10|absent: c3, the first ended at 8.6 s",
		stall + ", until 12.5 s",
	}
	if got := rows(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPassesRowNamesThoseOutsideTheLoad(t *testing.T) {
	type passes = results.PassOutcomes
	for name, tc := range map[string]struct {
		all, inLoad passes
		want        string
	}{
		"a final verify":     {passes{Passed: 29}, passes{Passed: 28}, "1 began outside the load"},
		"all in the load":    {passes{Passed: 28}, passes{Passed: 28}, ""},
		"an earlier release": {passes{Passed: 29}, passes{}, ""},
		"a failed pass": {
			passes{Passed: 4, Failed: 1}, passes{Passed: 2, Failed: 1},
			"0 incomplete, 1 failed, 0 damaged; 2 began outside the load",
		},
	} {
		if got := passesRow(&results.Kibishii{Outcomes: tc.all, LoadOutcomes: tc.inLoad}).Detail; got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
