package results

import "testing"

func TestOnlyAClearRunHadNoOutage(t *testing.T) {
	gap := &LongestGap{}
	for name, tc := range map[string]struct {
		findings Findings
		want     bool
	}{
		"a short gap":         {Findings{Gap: gap}, true},
		"an outage of a node": {Findings{Gap: gap, Outages: []Downtime{{Scope: OfMember}}}, true},
		"no operation":        {Findings{}, false},
		"an outage":           {Findings{Gap: gap, Outages: []Downtime{{}}}, false},
		"a possible outage":   {Findings{Gap: gap, Outages: []Downtime{{Possibly: true}}}, false},
		"an unclear gap":      {Findings{Gap: &LongestGap{Unclear: "few"}}, false},
	} {
		if got := tc.findings.HadNoOutage(); got != tc.want {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}
