package check

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestOnlyHashesOfOneCompactRevisionAreCompared(t *testing.T) {
	hash := func(member string, revision, compacted int64, sum uint32) history.Event {
		return history.NewHash(member, revision, sum).WithCompactRevision(compacted)
	}
	type events = []history.Event
	end1 := hash("n1", 9, 5, 7)
	end2 := hash("n2", 9, 5, 7)
	for name, tc := range map[string]struct {
		events events
		want   Verdict
	}{
		"a compaction between two hashes": {events{hash("n1", 6, 0, 1), hash("n2", 6, 5, 2), end1, end2}, Valid},
		"one at the last revision":        {events{hash("n1", 9, 3, 1), end1, end2, hash("n2", 9, 8, 2)}, Valid},
		"different data":                  {events{hash("n1", 6, 5, 1), hash("n2", 6, 5, 2), end1, end2}, Invalid},
		"nothing to compare at the end": {
			events{hash("n1", 6, 5, 1), hash("n2", 6, 5, 1), end1, hash("n2", 9, 8, 7)}, Unknown,
		},
	} {
		if got := Replicas(&history.History{Events: tc.events}, []string{"n1", "n2"}); got.Verdict != tc.want {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}
