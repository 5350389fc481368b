package verdict

import (
	"fmt"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// The store refuses to heal the first injection at 40 s.
func TestARefusalIsTheStoresUnlessAnotherFaultExplainsIt(t *testing.T) {
	refused := results.Injection{Fault: "replace-member", Acted: new(6.0), InEffect: new(6.0), Missed: "refused"}
	active := func(from, to float64) results.Injection {
		return results.Injection{Fault: "leader", Acted: &from, InEffect: &from, Healed: &to}
	}
	missed := func(at time.Duration) history.Event {
		return history.NewMissed(1, "leader", "late").When(at * time.Second)
	}
	type events = []history.Event
	verified := events{
		history.NewVerified(1, history.EndInjected, "n1", ""), history.NewVerified(1, history.EndHealed, "n1", ""),
	}
	for name, tc := range map[string]struct {
		other  results.Injection
		events events
		want   string
	}{
		"a fault long before":   {active(7, 20), verified, "1 findings, 0 others"},
		"a fault just before":   {active(7, 35), verified, "0 findings, 1 others"},
		"a fault at that time":  {active(7, 50), verified, "0 findings, 1 others"},
		"a fault afterwards":    {active(41, 50), verified, "1 findings, 0 others"},
		"a miss that it caused": {results.Injection{Missed: "late"}, events{missed(41)}, "1 findings, 0 others"},
		"an earlier miss":       {results.Injection{Missed: "late"}, events{missed(3)}, "1 findings, 1 others"},
		"two refusals at once":  {refused, events{missed(40).WithRefusal("no")}, "1 findings, 0 others"},
	} {
		refusal := history.NewMissed(0, "replace-member", "refused").WithRefusal("no").When(40 * time.Second)
		h := &history.History{Events: append(events{history.NewPhase("load"), refusal}, tc.events...)}
		s := &results.Summary{Injections: []results.Injection{refused, tc.other}}
		findings, others := splitFindings(reading{numbers.NewReading(h, numbers.Info{})}.injectionDefects(s))
		if got := fmt.Sprintf("%d findings, %d others", len(findings), len(others)); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
