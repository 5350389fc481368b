package headline

import (
	"cmp"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestTheHeadlineNamesOnlyALikelyCause(t *testing.T) {
	s := results.Summary{Ops: results.Ops{Offered: 1}}
	for _, fault := range []string{"lossy", "ring", "ring"} {
		s.Injections = append(s.Injections, results.Injection{Fault: fault, Acted: new(1.0), InEffect: new(1.0)})
	}
	for _, tc := range []struct {
		outage results.Downtime
		want   string
	}{
		{results.Downtime{Injection: new(1)}, "ring"},
		{results.Downtime{Injection: new(1), Others: []int{2}}, "ring"},
		{results.Downtime{Injection: new(1), Others: []int{0}}, "ring, amid other faults"},
		{results.Downtime{Injection: new(0), Heal: true}, "after lossy"},
		{results.Downtime{Injection: new(0), Late: 3000}, "after lossy"},
		{results.Downtime{Injection: new(1), Amid: true}, "2 faults"},
		{results.Downtime{Injection: new(1), Typed: new(0)}, "2 faults"},
		{results.Downtime{Injection: new(1), Defragmenting: "n1"}, "2 faults"},
		{results.Downtime{Injection: new(1), From: 0.2}, "2 faults"},
		{results.Downtime{}, "2 faults"},
	} {
		tc.outage.Scope = results.OfAll
		tc.outage.From = cmp.Or(tc.outage.From, 1)
		tc.outage.Length = 2000
		s.Findings.Outages = []results.Downtime{tc.outage}
		if got, want := outageSlot(&s), "Longest outage 2.00 s ("+tc.want+")"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// The fault acts at 4 s.
func TestHeadlineDatesTheOutageAndAddsAMuchLongerDowntime(t *testing.T) {
	for want, outages := range map[string][][2]float64{
		"2.00 s (lossy)":                             {{3.8, 5.8}},
		"2.00 s (before any fault)":                  {{0.3, 2.3}},
		"5.00 s (began before any fault)":            {{0.3, 5.3}},
		"4.00 s (lossy)":                             {{4, 8}, {9, 10.5}},
		"1.00 s (lossy)":                             {{4, 5}, {6, 6.8}},
		"2.00 s (lossy), downtime 5.00 s":            {{4, 6}, {7, 8.5}, {9, 10.5}},
		"3.00 s (lossy)":                             {{4, 7}, {4, 6.9}, {4.1, 7}},
		"2.00 s (before any fault), downtime 3.50 s": {{1, 3}, {4, 5.5}},
	} {
		s := results.Summary{Ops: results.Ops{Offered: 1}, FaultFrom: new(4.0), LoadEnd: 12}
		s.Injections = []results.Injection{{Fault: "lossy", Acted: new(4.0), InEffect: new(4.0)}}
		for _, at := range outages {
			d := results.Downtime{Scope: results.OfAll, From: at[0], Length: 1e3 * (at[1] - at[0])}
			s.Findings.Outages = append(s.Findings.Outages, d)
		}
		if got := outageSlot(&s); got != "Longest outage "+want {
			t.Errorf("%v: got %q, want %q", outages, got, want)
		}
	}
}
