package scorecard

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/results"
)

func TestWarnsOfADiskFaultOnADeadNode(t *testing.T) {
	kill := results.Strike{Fault: "leader", Planned: [2]float64{4, 8}, Struck: new(4.)}
	slow := kill
	kill.Did = &results.Deed{Did: results.Killed, Hosts: []string{"n1"}}
	for node, want := range map[string]int{"n1": 1, "n2": 0} {
		slow.Fault, slow.Troubled = "slow-disk", []string{node}
		if got := preview.OverlapWarnings(injections([]results.Strike{kill, slow}), 0); len(got) != want {
			t.Errorf("%s: got %q, want %d warnings", node, got, want)
		}
	}
}

func TestUnverifiedFilesAreUnknown(t *testing.T) {
	for v, want := range map[check.Verdict]string{
		check.Unknown: "Damaged files unknown", check.Valid: "0 of 40 files damaged",
	} {
		s := results.Summary{
			Kibishii: &results.Kibishii{Distinct: 40}, Unsettled: &results.Unsettled{},
			Checks: []check.Result{{Name: "kibishii", Verdict: v}},
		}
		if got := damagedFilesSlot(run{Summary: &s}); got != want {
			t.Errorf("the check is %v: got %q, want %q", v, got, want)
		}
	}
}
