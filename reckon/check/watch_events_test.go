package check

import (
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

// The stream watches the prefix a. It is created at revision 2.
func TestEventsOfAStream(t *testing.T) {
	type (
		notice = history.Notice
		list   = []history.Notice
	)
	log := []history.Change{
		{Revision: 2, Key: "a1"}, {Revision: 3, Key: "a1", Created: 2}, {Revision: 3, Key: "ab"},
		{Revision: 4, Key: "b"}, {Revision: 5, Key: "0"}, {Revision: 5, Key: "a1"}, {Revision: 6, Key: "b"},
	}
	events := func(indexes ...int) notice {
		n := notice{Kind: history.WatchEvents}
		for _, i := range indexes {
			n.Changes = append(n.Changes, log[i])
		}
		return n
	}
	one := func(c history.Change) notice { return notice{Kind: history.WatchEvents, Changes: []history.Change{c}} }
	progress := func(store int64) notice { return notice{Kind: history.WatchProgress, Store: store} }
	compacted := func(to int64) notice { return notice{Kind: history.WatchCanceled, Compacted: to} }
	for _, tc := range []struct {
		notices list
		want    Verdict
		detail  string
	}{
		{list{events(1, 2), events(5), progress(6)}, Valid,
			"1 stream got 3 events, each once and in order, and missed none"},
		{list{events(1, 2), one(history.Change{Revision: 5, Key: "a1", Created: 2}), progress(6)}, Valid, ""},
		{list{events(1, 2), compacted(9), progress(9)}, Valid, ""},
		{list{events(1, 2), progress(4), {Kind: history.WatchOpened, Key: "a", Prefix: true, From: 5}}, Unknown,
			"did not report"},
		{list{events(1, 2), progress(4), {Kind: history.WatchOpened, Key: "a", Prefix: true, From: 6}}, Invalid,
			"left some out"},
		{list{one(history.Change{Revision: 3, Key: "a1", Created: 2, Value: "x"})}, Invalid,
			"not in the store's own account"},
		{list{events(0)}, Invalid, "at which it was created"},
		{list{compacted(5), events(0)}, Invalid, "asked for revision 5"},
		{list{events(1), events(2)}, Invalid, "a part of revision 3"},
		{list{events(1, 2), events(2)}, Invalid, "again, or apart"},
		{list{events(1, 2), progress(3), events(2)}, Invalid, "after the store had reported"},
		{list{events(1, 2), progress(6)}, Invalid, "never came"},
		{list{one(history.Change{Revision: 3, Key: "a1", Created: 3})}, Invalid, "not in the store's own account"},
		{list{events(1, 2), events(5), one(history.Change{Revision: 6, Key: "a1"})}, Invalid, "not in the store's own"},
	} {
		opening := list{{Kind: history.WatchOpened, Key: "a", Prefix: true}, {Kind: history.WatchCreated, Store: 2}}
		r := Watch(&history.History{
			Changes: log, Events: []history.Event{history.NewCollected("", len(log), 6)},
			Notices: slices.Concat(opening, tc.notices, list{{Kind: history.WatchClosed}}),
		})
		expectResult(t, tc.notices, &r, tc.want, tc.detail)
	}
}

// The cluster is rebuilt from revision 3, and then changes the key at the revisions 4 to 7.
func TestEventsMissedAfterARebuild(t *testing.T) {
	w := &watchChecker{}
	for revision := range int64(8) {
		w.log = append(w.log, history.Change{Revision: revision})
	}
	for last, want := range map[int64]Watchers{3: {Open: 1}, 5: {Open: 1, Unaware: 1, Missed: 2}} {
		s := stream{w: w, last: last}
		got := Watchers{}
		s.applySalvage(history.NewSalvaged("n1", 3))
		s.applySalvage(history.NewSalvaged("n2", 3))
		got.add(&s)
		expectEqual(t, last, got, want)
		expectEqual(t, got, strings.Contains(got.String(), "unaware"), want.Unaware > 0)
	}
}
