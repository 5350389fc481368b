package scorecard

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestTheHeadlineNamesOnlyALikelyCause(t *testing.T) {
	s := results.Summary{Ops: results.Ops{Offered: 1}}
	for _, fault := range []string{"lossy", "ring", "ring"} {
		s.Strikes = append(s.Strikes, results.Strike{Fault: fault, Acted: new(1.0), Struck: new(1.0)})
	}
	for _, tc := range []struct {
		outage results.Downtime
		want   string
	}{
		{results.Downtime{Strike: new(1)}, "ring"},
		{results.Downtime{Strike: new(1), Others: []int{2}}, "ring"},
		{results.Downtime{Strike: new(1), Others: []int{0}}, "ring, amid other faults"},
		{results.Downtime{Strike: new(0), Heal: true}, "after lossy"},
		{results.Downtime{Strike: new(0), Late: 3000}, "after lossy"},
		{results.Downtime{Strike: new(1), Amid: true}, "2 faults"},
		{results.Downtime{Strike: new(1), Typed: new(0)}, "2 faults"},
		{results.Downtime{Strike: new(1), Defragmenting: "n1"}, "2 faults"},
		{results.Downtime{}, "2 faults"},
	} {
		tc.outage.Scope = results.OfAll
		tc.outage.Length = 2000
		s.Findings.Outages = []results.Downtime{tc.outage}
		if got, want := outageSlot(run{Summary: &s}), "Longest outage 2.00 s ("+tc.want+")"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
