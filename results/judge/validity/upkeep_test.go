package validity

import (
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestFailedHashNeedsAPlannedNodeAndInterval(t *testing.T) {
	for _, tc := range []struct {
		node  string
		every time.Duration
		want  bool
	}{{"n2", time.Second, true}, {"c1", time.Second, false}, {"n2", 0, false}} {
		r := modelRun()
		r.plan.Options.HashEvery = tc.every
		if got := r.hasValidSubject(history.NewHashFailed(tc.node, errors.New("refused"))); got != tc.want {
			t.Errorf("%s, every %v: got %t, want %t", tc.node, tc.every, got, tc.want)
		}
	}
}

// The run's fault lasts from 12 to 14 s.
func TestRefusedMaintenanceIsTheStoresUnlessAFaultExplainsIt(t *testing.T) {
	failed := errors.New("failed")
	compaction := func(answer string) history.Event { return history.NewCompacted("n1", 5, failed).WithRefusal(answer) }
	defragmentation := func(answer string) history.Event {
		return history.NewDefragmented("n1", time.Millisecond, failed).WithRefusal(answer)
	}
	type schedule map[float64]history.Event
	for name, tc := range map[string]struct {
		events schedule
		want   string
	}{
		"one compaction":        {schedule{11: compaction("no")}, ""},
		"two compactions":       {schedule{10.5: compaction("no"), 11: compaction("no")}, `n1 kept refusing to compact: "no"`},
		"during the fault":      {schedule{11: compaction("no"), 13: compaction("no")}, ""},
		"without an answer":     {schedule{10.5: compaction(""), 11: compaction("")}, ""},
		"a defragmentation":     {schedule{11: defragmentation("no")}, `n1 refused to defragment: "no"`},
		"one during the fault":  {schedule{13: defragmentation("no")}, ""},
		"one without an answer": {schedule{11: defragmentation("")}, ""},
	} {
		x := killedRun()
		for _, at := range slices.Sorted(maps.Keys(tc.events)) {
			x.add(at, tc.events[at])
		}
		r := x.validator()
		r.checkMaintenance()
		got := ""
		for _, d := range r.defects() {
			got += d.Finding
		}
		if got != tc.want {
			t.Errorf("%s: got the finding %q, want %q", name, got, tc.want)
		}
	}
}
