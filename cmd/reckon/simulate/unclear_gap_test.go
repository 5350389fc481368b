package simulate

import (
	"strings"
	"testing"
)

// A pinned client waits for seconds, but sends too few operations for a certain outage.
func TestHeadlineDeniesNoOutageThatAClientMayHaveHad(t *testing.T) {
	unclear := 0
	for seed := range 6 {
		_, _, s := simulated(t, "etcd simple uniform partial-partition", seed+1,
			"balance=pinned", "number-clients=3", "rate=5", "fault-for=4s", "duration=30s")
		if s.Findings.LongestOutage() != nil || !strings.Contains(rowsOf(s), "with unclear gaps") {
			continue
		}
		unclear++
		if !strings.HasPrefix(s.Answer, "VALID  No clear outage") || !strings.HasPrefix(s.Findings.Listed(), "not clear") {
			t.Errorf("seed %d: got %q, listed as %q; want no clear outage", seed+1, s.Answer, s.Findings.Listed())
		}
	}
	if unclear == 0 {
		t.Error("no seed has an unclear gap")
	}
}
