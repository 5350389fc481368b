package numbers_test

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// A write of "old" times out at 2 s. It is late if it overwrites a write that was called after that.
func TestLateWrites(t *testing.T) {
	for _, tc := range []struct {
		name    string
		newCall time.Duration // of the acknowledged write of "new"
		applied []string      // the values, in the order of their revisions
		want    results.LateWrites
	}{
		{"overwrites a newer write", 3 * time.Second, []string{"new", "old"}, results.LateWrites{N: 1, Remain: 1}},
		{"is overwritten in turn", 3 * time.Second, []string{"new", "old", "other"}, results.LateWrites{N: 1}},
		{"precedes the newer write", 3 * time.Second, []string{"old", "new"}, results.LateWrites{}},
		{"overwrites a concurrent write", time.Second, []string{"new", "old"}, results.LateWrites{}},
		{"times out as the other is called", 2 * time.Second, []string{"new", "old"}, results.LateWrites{}},
		{"is never applied", 3 * time.Second, []string{"new", "other"}, results.LateWrites{}},
	} {
		h := &history.History{
			Ops: []history.Op{
				{Kind: history.Write, Key: "k", Value: "old", Return: 2 * time.Second, Outcome: history.Unknown},
				{Kind: history.Write, Key: "k", Value: "new", Call: tc.newCall, Return: tc.newCall + ms, Outcome: history.OK},
			},
			Events: []history.Event{history.NewPhase("load")},
		}
		for i, value := range tc.applied {
			revision := int64(i + 2)
			h.Changes = append(h.Changes, history.Change{Revision: revision, Key: "k", Value: value})
			if value == "new" {
				h.Ops[1].Revision = revision
			}
		}
		var got results.LateWrites
		if late, _ := numbers.NewReading(h, numbers.Info{Duration: 5 * time.Second}).Allowed(); late != nil {
			got = *late
		}
		if got != tc.want {
			t.Errorf("a write that %s: got %+v, want %+v", tc.name, got, tc.want)
		}
	}
}

func TestStaleReadsCountWhetherMarkedOrNot(t *testing.T) {
	for name, tc := range map[string]struct {
		marked bool
		info   numbers.Info
		want   bool
	}{
		"marked":               {true, numbers.Info{Raft: true}, true},
		"--reads serializable": {false, numbers.Info{Raft: true, LocalReads: true}, true},
		"linearizable":         {false, numbers.Info{Raft: true}, false},
		"another store":        {false, numbers.Info{LocalReads: true}, false},
	} {
		h := &history.History{
			Ops: []history.Op{
				{Kind: history.Write, Key: "k", Value: "new", Return: ms, Outcome: history.OK, Revision: 3, Store: 3},
				{Key: "k", Call: 2 * ms, Return: 3 * ms, Outcome: history.OK, Store: 2, Serializable: tc.marked},
			},
			Events:  []history.Event{history.NewPhase("load")},
			Changes: []history.Change{{Revision: 3, Key: "k", Value: "new"}},
		}
		if _, stale := numbers.NewReading(h, tc.info).Allowed(); (stale != nil) != tc.want {
			t.Errorf("%s: got %+v, want a stale read: %t", name, stale, tc.want)
		}
	}
}
