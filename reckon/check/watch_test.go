package check

import (
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestADeletionThatTheHistoryLacksIsNamed(t *testing.T) {
	h := silentRun()
	h.Changes = slices.Delete(slices.Clone(h.Changes), 0, 1)
	h.Notices[2].Changes = []history.Change{{Key: "k", Revision: 2, Deleted: true}}
	expectEqual(t, "brief", Watch(h).Brief,
		`a watch of "k" through n2 got a deletion of key k that the store's history lacks`)
}

// A stream has everything once the store says so after the load; what changes when it is closed, as by leases that
// expire, is not its business.
func TestStreamAtTheEnd(t *testing.T) {
	for _, c := range []struct {
		name        string
		got, reopen int64 // the revision of its last event, and the store's when it is opened again
		want        Verdict
	}{
		{"it lacks nothing", 3, 3, Valid},
		{"it lacks a write of the load", 2, 2, Unknown},
		{"the store is further, and says no more", 3, 4, Unknown},
	} {
		h := &history.History{Events: []history.Event{history.NewCollected("", 3, 4).When(time.Minute)}}
		for revision := int64(2); revision <= 4; revision++ {
			h.Changes = append(h.Changes, history.Change{Revision: revision, Key: "k", Version: revision - 1})
		}
		h.Ops = []history.Op{
			{Stage: history.Load, Kind: history.Write, Key: "k", Outcome: history.OK, Revision: 3, Store: 3},
		}
		h.Notices = []history.Notice{
			{Kind: history.WatchOpened, Key: "k"},
			{Kind: history.WatchCreated, Store: 1},
			{Kind: history.WatchEvents, Store: c.got, Changes: h.Changes[:c.got-1]},
			{Kind: history.WatchLost},
			{Kind: history.WatchOpened, Key: "k", From: c.got + 1},
			{Kind: history.WatchCreated, Store: c.reopen},
			{Kind: history.WatchClosed},
		}
		if r := Watch(h); r.Verdict != c.want {
			t.Errorf("%s: %v; want %v", c.name, r, c.want)
		}
	}
}
