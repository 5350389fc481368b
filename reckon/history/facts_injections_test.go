package history

import "testing"

func TestAnOlderRecordHasTheRegionThatWasCutOff(t *testing.T) {
	for _, tc := range []struct{ fault, target, want string }{
		{"cut-region", "cut main (n1, n2 and c1) from all others", "main"},
		{"cut-region", "cut Paris (north) (n1) from all others", "Paris (north)"},
		{"lose-region", "killed all of main (n1)", ""},
	} {
		if got := NewInjected(Injection{Fault: tc.fault, Target: tc.target}).Injection().Region; got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.target, got, tc.want)
		}
	}
}
