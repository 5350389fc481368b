package launch

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

// A run recovers only from an outage: where a fault caused none of all operations together, a part may have had one.
func TestEnded(t *testing.T) {
	took := 110.0
	for kind, want := range map[results.RecoveryKind]string{
		results.RecoveredNoOutage: "valid",
		results.RecoveredInFault:  "valid, recovered in 110 ms",
		results.NotRecovered:      "valid, did not recover",
	} {
		s := results.Summary{Verdict: results.StatusValid}
		s.Unavailability = results.Unavailability{TTR: []*float64{&took}, Censored: []bool{false}, Recoveries: []results.Recovery{{Kind: kind, Took: &took}}}
		if kind == results.NotRecovered {
			s.Unavailability.TTR[0] = nil
			s.Unavailability.Censored[0] = true
		}
		if got := describeResult(s); got != want {
			t.Errorf("%s: %q, want %q", kind, got, want)
		}
		s.Findings.Outages = []results.Downtime{{Scope: results.OfRegion, Length: 14400}}
		if got, want := describeResult(s), "valid, some clients were down for 14.4 s"; got != want {
			t.Errorf("%s, with a region's outage: got %q, want %q", kind, got, want)
		}
	}
}
