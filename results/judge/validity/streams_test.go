package validity

import (
	"fmt"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// oneStream is a workload whose first client watches the key k, from 1 s after the start of the load.
type oneStream struct{ fixedLoad }

var _ reckon.WatchStarter = (*oneStream)(nil)

func (oneStream) Watches(_ reckon.Setting, client int) []reckon.Watch {
	return []reckon.Watch{{Key: "k", Open: sec(1)}}[client:]
}

func TestStreamFollowsTheProtocol(t *testing.T) {
	type notice = history.Notice
	valid := func() *testRun {
		x := newRun()
		x.use(oneStream{})
		x.Notices = []notice{
			{Kind: history.WatchOpened, Member: "n1", Key: "k"},
			{Kind: history.WatchCreated, Member: "n1", Store: 4},
			{Kind: history.WatchLost, Member: "n1", Error: "gone"},
			{Kind: history.WatchOpened, Member: "n2", Key: "k", From: 5},
			{Kind: history.WatchCreated, Member: "n2", Store: 9},
			{Kind: history.WatchEvents, Member: "n2", Store: 7, Changes: []history.Change{{Revision: 7}}},
			{Kind: history.WatchLost, Member: "n2", Error: "gone"},
			{Kind: history.WatchOpened, Member: "n2", Key: "k", From: 8},
			{Kind: history.WatchClosed},
		}
		for i := range x.Notices {
			x.Notices[i].Stream = "c1/1"
			x.Notices[i].At = sec(11)
		}
		return x
	}
	change := func(i int, edit func(*notice)) func(*testRun) { return func(x *testRun) { edit(&x.Notices[i]) } }
	unclosed := func(x *testRun) { x.Notices = x.Notices[:8] }
	compacted := change(4, func(n *notice) {
		n.Kind = history.WatchCanceled
		n.Compacted = 6
	})
	expectEdits(t, (*validator).checkWatches, valid, []editCase{
		{"never opened", func(x *testRun) { x.Notices = nil }, "never opened"},
		{"an unplanned stream", func(x *testRun) { x.Notices = append(x.Notices, notice{}) },
			"2 streams are on record, 1"},
		{"no opening", func(x *testRun) { x.Notices = x.Notices[1:] }, "is the first"},
		{"not closed", unclosed, "was not closed"},
		{"not closed, and not settled", together(unclosed, removing(history.Settled)), ""},
		{"closed twice", func(x *testRun) { x.Notices = append(x.Notices, x.Notices[8]) }, "follows the end"},
		{"too early", change(0, func(n *notice) { n.At-- }), "out of time"},
		{"out of order", change(7, func(n *notice) { n.At++ }), "out of time"},
		{"closed at the end", change(8, func(n *notice) { n.At = sec(45) }), ""},
		{"closed later", change(8, func(n *notice) { n.At = sec(46) }), "out of time"},
		{"closed by a member", change(8, func(n *notice) { n.Member = "n1" }), "says more"},
		{"closed with a prefix", change(8, func(n *notice) { n.Prefix = true }), "says more"},
		{"closed with an error", change(8, func(n *notice) { n.Error = "no" }), "says more"},
		{"closed with events", change(8, func(n *notice) { n.Changes = make([]history.Change, 1) }), "says more"},
		{"an unknown member", change(1, func(n *notice) { n.Member = "n9" }), "is no member"},
		{"another member", change(1, func(n *notice) { n.Member = "n2" }), "comes from n2"},
		{"another key", change(0, func(n *notice) { n.Key = "j" }), "planned keys"},
		{"a prefix", change(0, func(n *notice) { n.Prefix = true }), "planned keys"},
		{"an unplanned start", change(0, func(n *notice) { n.From = 5 }), "does not begin"},
		{"another start", change(7, func(n *notice) { n.From = 7 }), "at revision 8"},
		{"opened with an answer", change(0, func(n *notice) { n.Store = 1 }), "is a question"},
		{"opened twice", change(6, func(n *notice) {
			n.Kind = history.WatchProgress
			n.Store = 9
			n.Error = ""
		}),
			"not lost"},
		{"unconfirmed", change(4, func(n *notice) { n.Kind = history.WatchProgress }), "before the store confirmed"},
		{"a compaction", compacted, "nobody compacts"},
		{"a planned one", together(compacted, func(x *testRun) { x.Options.CompactEvery = 1 }), ""},
		{"one in a shared store", together(compacted, func(x *testRun) { x.Setting.Shared = true }), ""},
	})
}

func TestFieldsOfANotice(t *testing.T) {
	type notice = history.Notice
	for _, tc := range []struct {
		notice notice
		want   string
	}{
		{notice{Kind: history.WatchCanceled, Store: 2, Error: "no"}, ""},
		{notice{Kind: history.WatchCanceled, Compacted: 2}, ""},
		{notice{Kind: history.WatchCanceled, Error: "no"}, "lacks the store's revision"},
		{notice{Kind: history.WatchCanceled, Store: 2}, "lacks a reason"},
		{notice{Kind: history.WatchCanceled, Store: 2, Error: "no", Compacted: -1}, "compaction"},
		{notice{Kind: history.WatchCreated, Store: 2, Compacted: 1}, "compaction"},
		{notice{Kind: history.WatchCreated, Store: -1}, "lacks the store's revision"},
		{notice{Kind: history.WatchCreated, Store: 2, From: 1}, "the opening"},
		{notice{Kind: history.WatchEvents, Store: 2}, "lacks events"},
		{notice{Kind: history.WatchEvents, Store: 2, Changes: []history.Change{{Member: "n1"}}}, "a member of its own"},
		{notice{Kind: history.WatchEvents, Store: 2, Changes: []history.Change{{Revision: 3}}}, "from after"},
	} {
		expectPart(t, fmt.Sprintf("%#v", tc.notice),
			noticeFieldError(&tc.notice)+noticeAnswerError(&tc.notice), tc.want)
	}
}
