package check

import (
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// restored returns the history of salvage, restored with the bump, and with a stream that does what the words say: a
// letter is an event with that value, "|" the restore, after which the stream is opened again, "!" its cancellation
// as compacted, and "." a report of progress.
func restored(bump int64, words string) *history.History {
	h := salvage()
	lost := history.Change{Key: "3", Value: "c", Revision: 4, Version: 1}
	for i := 2; i < len(h.Changes); i++ {
		h.Changes[i].Revision += bump
	}
	h.Events[1] = history.NewBumped("n1", 3, bump).When(h.Events[1].At)
	at := time.Millisecond
	next := int64(2)
	store := int64(4)
	say := func(n history.Notice) {
		n.Stream = "c1/1"
		n.At = at
		h.Notices = append(h.Notices, n)
	}
	open := func() {
		say(history.Notice{Kind: history.WatchOpened, Prefix: true, From: next})
		say(history.Notice{Kind: history.WatchCreated, Store: store})
	}
	open()
	for _, w := range words {
		switch w {
		case '|':
			at = 11 * time.Millisecond
			store = 5 + bump
			open()
		case '!':
			next = 3 + bump
			say(history.Notice{Kind: history.WatchCanceled, Compacted: next})
			open()
		case '.':
			say(history.Notice{Kind: history.WatchProgress, Store: store})
		default:
			got := lost
			for _, c := range h.Changes {
				if c.Value == string(w) {
					got = c
				}
			}
			next = got.Revision + 1
			say(history.Notice{Kind: history.WatchEvents, Store: store, Changes: []history.Change{got}})
		}
	}
	say(history.Notice{Kind: history.WatchClosed})
	return h
}

// A stream must be told of a restore whose bump passes it, and misses events where there is none. Before and after,
// it is judged as any other.
func TestWatchersOfARestore(t *testing.T) {
	for _, c := range []struct {
		name    string
		bump    int64
		words   string
		noticed Watchers
		wrong   string // "": valid
	}{
		{"told", 1000, "abc|!de.", Watchers{Open: 1, Told: 1}, ""},
		{"told, though it had seen nothing that was lost", 1000, "a|!de.", Watchers{Open: 1, Told: 1}, ""},
		{"no bump", 0, "abc.|e.", Watchers{Open: 1, Unaware: 1, Missed: 1}, ""},
		{"no bump, and behind the snapshot", 0, "a|bde.", Watchers{Open: 1}, ""},
		{"too small a bump", 1, "abc|de.", Watchers{Open: 1, Unaware: 1}, ""},
		{"not told", 1000, "abc|de.", Watchers{}, "was not told"},
		{"not told, but that it has everything", 1000, "abc|.", Watchers{}, "was not told"},
		{"an event left out before", 1000, "bc|!de.", Watchers{}, "1=a at revision 2 never came"},
		{"an event left out after", 1000, "abc|!e.", Watchers{}, "4=d at revision 1004 never came"},
		{"an event left out after, without a bump", 0, "abc|.", Watchers{}, "3=e at revision 5 never came"},
		{"a lost event, after", 0, "ab|ce.", Watchers{}, "not in the store's own account"},
	} {
		r := Watch(restored(c.bump, c.words))
		switch {
		case c.wrong != "" && (r.Verdict != Invalid || !strings.Contains(r.Detail, c.wrong)):
			t.Errorf("%s: %v, want invalid: %s", c.name, r, c.wrong)
		case c.wrong == "" && (r.Verdict != Valid || r.Watchers == nil || *r.Watchers != c.noticed):
			t.Errorf("%s: %v, %+v; want valid, %+v", c.name, r, r.Watchers, c.noticed)
		}
	}
}
