package scorecard

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestHeadlineHasTheStallBesideOperationsOnlyWithAFault(t *testing.T) {
	for _, tc := range []struct {
		ops       int
		faultFrom *float64
		want      bool
	}{{0, nil, true}, {9, nil, false}, {9, new(2.0), true}} {
		s := results.Summary{Verdict: results.StatusValid, FaultFrom: tc.faultFrom, Kibishii: &results.Kibishii{}}
		s.Ops.Offered = tc.ops
		s.Kibishii.Standstill.All = new(9100.0)
		if got := Answer(s); strings.Contains(got, "Workers' longest stall 9.10 s.") != tc.want {
			t.Errorf("%+v: got %q", tc, got)
		}
	}
}

func TestWorkerRowsHaveTheStallAndTheReasons(t *testing.T) {
	k := &results.Kibishii{}
	k.Standstill.All = new(9100.0)
	rows := func() (all []string) {
		for _, r := range workerRows(run{Summary: &results.Summary{Kibishii: k}})[2:] {
			all = append(all, r.Label+"|"+r.Value+"|"+r.Detail)
		}
		return all
	}
	if got, want := rows(), []string{"longest stall|9.10 s|of the workers"}; !slices.Equal(got, want) {
		t.Errorf("an old summary: got %q, want %q", got, want)
	}
	k.StallFrom = new(3.42)
	k.Reasons = []results.PassReason{{Outcome: "incomplete", Why: "absent: c3", Passes: 10, From: 8.6}}
	for i := range 5 {
		k.Reasons = append(k.Reasons, results.PassReason{Outcome: "failed", Why: fmt.Sprint("error ", i), Passes: 1})
	}
	want := []string{
		"  failed|1|error 0, from 0.0 s", "  failed|1|error 1, from 0.0 s", "  failed|1|error 2, from 0.0 s",
		"  failed||2 more reasons", "  incomplete|10|absent: c3, from 8.6 s",
		"longest stall|9.10 s|of the workers, from 3.4 s",
	}
	if got := rows(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
