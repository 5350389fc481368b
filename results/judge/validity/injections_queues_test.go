package validity

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// An administrative heal that is due at 10 s and ends at 30 s may wait for faults of other queues that began before
// its end, and for the cluster to settle.
func TestHealWaitsForOtherQueues(t *testing.T) {
	const s = time.Second
	record := func(from, to time.Duration) *faultRecord {
		return &faultRecord{
			injected: []history.Event{history.NewInjected(history.Injection{}).When(from)},
			healed:   []history.Event{history.NewHealed(0, "").When(to)},
		}
	}
	for _, tc := range []struct {
		name, queue string
		other       *faultRecord
		want        time.Duration
	}{
		{"another queue", "b", record(8*s, 20*s), 13 * s},
		{"the same queue", "a", record(8*s, 20*s), 0},
		{"a later fault", "b", record(31*s, 40*s), 0},
		{"a fault that was never injected", "b", nil, 0},
	} {
		r := asked(nil)
		r.plan.Bounds.Settle = 3 * s
		r.plan.Injections = []plan.Injection{{Queue: "a"}, {Queue: tc.queue, Index: 1}}
		r.faults[0] = record(5*s, 30*s)
		r.faults[1] = tc.other
		r.faults[0].due = 10 * s
		r.faults[0].administered = true
		if got := r.waitForOtherFaults(r.plan.Injections[0]); got != tc.want {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
}
