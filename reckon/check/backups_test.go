package check

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestBackups(t *testing.T) {
	heal := func() history.Event { return history.NewVerified(0, history.EndHealed, "n2", "it has arrived") }
	whole := heal().WithBackup(false)
	damaged := heal().WithBackup(true)
	log := []history.Change{
		{Revision: 2, Version: 1, Key: "a", Value: "1"},
		{Revision: 3, Version: 1, Key: "b", Value: "2"},
		{Revision: 4, Version: 2, Key: "a", Value: "3"},
		{Revision: 5, Key: "b", Deleted: true},
	}
	opened := func(minRevision, revision int64, changes ...history.Change) history.Event {
		var keys history.KeyState
		for i := range changes {
			keys.Apply(&changes[i])
		}
		return history.NewSnapshotOpened(history.Snapshot{
			Node: "n2", Requested: 5 * time.Second, MinRevision: minRevision, Revision: revision, Keys: keys.Sum(),
		})
	}
	rebuilt := func(at time.Duration) history.Event { return history.NewSalvaged("n1", 3).When(at * time.Second) }
	collected := history.NewCollected("n1", len(log), 5).When(time.Minute)
	otherValue := history.Change{Revision: 2, Version: 1, Key: "a", Value: "x"}
	unopened := history.NewSnapshotUnopened("n2", errors.New("canceled"))
	unsound := history.NewSnapshotDamaged("n3", errors.New("zeroes"))
	type events = []history.Event
	for name, tc := range map[string]struct {
		events events
		want   string
	}{
		"another fault":           {events{heal()}, "does not apply"},
		"an earlier release":      {events{heal(), whole}, "valid: 1 snapshot had the stated size"},
		"one has another hash":    {events{whole, damaged, whole}, "invalid: n2 sent a damaged snapshot"},
		"one is no database":      {events{opened(2, 2, log[0]), unsound}, "invalid: n3 sent a damaged snapshot"},
		"not opened":              {events{whole, opened(2, 2, log[0]), unopened, collected}, "unknown: a snapshot"},
		"stale":                   {events{opened(4, 3, log[:2]...), unopened}, "invalid: n2 had reported revision 4"},
		"newer than reported":     {events{opened(2, 4, log[:3]...), collected}, "valid: 1 snapshot opened"},
		"compacted":               {events{opened(5, 5, log[2]), collected}, "valid: 1 snapshot opened"},
		"out of order":            {events{opened(5, 5, log...), opened(2, 2, log[0]), collected}, "valid: 2 snapshots"},
		"another value":           {events{opened(2, 2, otherValue), collected}, "invalid: n2's snapshot differs"},
		"a key is missing":        {events{opened(3, 3, log[1]), collected}, "invalid: n2's snapshot differs"},
		"a deletion is missing":   {events{opened(5, 5, log[:3]...), collected}, "invalid: n2's snapshot differs"},
		"after the collection":    {events{collected.When(1), opened(2, 2, otherValue)}, "valid: 1 snapshot"},
		"no history":              {events{opened(2, 2, otherValue)}, "unknown: 1 snapshot opened"},
		"lost in a later rebuild": {events{opened(4, 4, otherValue), rebuilt(9), collected}, "valid: 1 snapshot"},
		"kept by a later rebuild": {events{opened(2, 2, otherValue), rebuilt(9), collected}, "invalid: n2's snapshot"},
		"taken after the rebuild": {events{opened(4, 4, otherValue), rebuilt(1), collected}, "invalid: n2's snapshot"},
	} {
		got := describeResult(Backups(inMemory{&history.History{Events: tc.events, Changes: log}}))
		if !strings.HasPrefix(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func describeResult(r Result, applies bool) string {
	if !applies {
		return "does not apply"
	}
	return r.Verdict.String() + ": " + r.Detail
}
