package premise

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// watches: each planned stream was opened at its time on its keys, and no other; it goes through
// members that its client uses, one after the other, and was closed in the end.
func (r *reading) watches() {
	by := map[string][]*history.Notice{}
	for i := range r.h.Notices {
		n := &r.h.Notices[i]
		by[n.Stream] = append(by[n.Stream], n)
	}
	planned := 0
	for i, client := range r.p.Setting.Clients {
		for _, w := range r.p.Watches(r.p.Setting, i) {
			if notices := by[w.Name]; len(notices) > 0 {
				planned++
				r.watched(client, w.Value, notices)
			} else {
				r.broken(Watches, "stream %s was never opened", w.Name)
			}
		}
	}
	if planned != len(by) {
		r.broken(Watches, "%d streams are on record, %d of them planned", len(by), planned)
	}
}

// watched compares one stream with its plan.
func (r *reading) watched(client string, x reckon.Watch, notices []*history.Notice) {
	if notices[0].Kind != history.WatchOpened {
		r.broken(Watches, "%v is the first of its stream", notices[0])
		return
	}
	var last, opened *history.Notice
	next := int64(0) // the revision from which on the stream lacks events; 0 where none was named yet
	for _, n := range notices {
		why := ""
		if n.Kind == history.WatchOpened {
			opened = n
		}
		switch {
		case last != nil && last.Kind == history.WatchClosed:
			why = "follows the end of its stream"
		case last != nil && n.At < last.At, n.At < r.load0+x.Open, n.At > r.done:
			why = "is out of time, at " + r.since(n.At)
		case n.Kind == history.WatchClosed:
			if n.Member != "" || n.Store != 0 || n.Error != "" || n.Compacted != 0 || len(n.Changes) > 0 || asks(n) {
				why = "says more than that the client closed it"
			}
		case !r.used(&history.Op{Client: client}, n.Member):
			why = fmt.Sprintf("goes through %q, which is no member that %s uses", n.Member, client)
		case n.Kind == history.WatchOpened:
			why = reopened(x, n, last, next)
		case n.Member != opened.Member:
			why = fmt.Sprintf("comes from %s; the stream was opened through %s", n.Member, opened.Member)
		case last.Kind == history.WatchOpened && (n.Kind == history.WatchEvents || n.Kind == history.WatchProgress):
			why = "comes before the store confirmed the stream"
		case n.Compacted > 0 && !r.p.Forgets() && !r.p.Salvages() && !r.p.Setting.Shared && r.p.Front() == nil:
			why = "is spared what was compacted, and nobody compacts the store"
		default:
			why = plausible(n)
		}
		if why != "" {
			r.broken(Watches, "%v %s", n, why)
		}
		last, next = n, after(n, next)
	}
	if r.settled && last.Kind != history.WatchClosed {
		r.broken(Watches, "stream %s was not closed", last.Stream)
	}
}

// after returns from which revision on a stream lacks events, once it has got the notice.
func after(n *history.Notice, next int64) int64 {
	switch {
	case n.Kind == history.WatchOpened && next == 0:
		return n.From
	case n.Kind == history.WatchCreated && next == 0:
		return n.Store + 1
	case n.Kind == history.WatchCanceled:
		return max(next, n.Compacted)
	case n.Kind == history.WatchEvents:
		return max(next, newest(n.Changes)+1)
	}
	return next
}

// asks reports whether the notice has what belongs to the opening of a stream.
func asks(n *history.Notice) bool { return n.Key != "" || n.Prefix || n.From != 0 }

// reopened returns what is wrong with how the stream was opened, after the last notice, when it lacked
// the events from revision next on.
func reopened(x reckon.Watch, n, last *history.Notice, next int64) string {
	switch {
	case n.Key != x.Key || n.Prefix != x.Prefix:
		return "is not on the planned keys"
	case last == nil && (n.From != 0) != (x.From != 0), n.From < 0, last != nil && n.From != next:
		return fmt.Sprintf("does not begin where it is to, at revision %d", next)
	case last != nil && last.Kind != history.WatchLost:
		return "opens a stream that was not lost"
	case n.Store != 0 || n.Error != "" || n.Compacted != 0 || len(n.Changes) > 0:
		return "has an answer, and is a question"
	}
	return ""
}

// plausible returns what is wrong with the fields of a message.
func plausible(n *history.Notice) string {
	lost := n.Kind == history.WatchLost
	forgotten := n.Kind == history.WatchCanceled && n.Compacted > 0 // of which etcd may say nothing else
	switch {
	case asks(n):
		return "has what belongs to the opening of a stream"
	case lost == (n.Store != 0) && !forgotten || n.Store < 0:
		return "lacks the store's revision, or should have none"
	case (n.Error != "") != (lost || n.Kind == history.WatchCanceled) && !forgotten:
		return "lacks a reason, or should have none"
	case n.Compacted != 0 && n.Kind != history.WatchCanceled || n.Compacted < 0:
		return "speaks of compaction"
	case (len(n.Changes) > 0) != (n.Kind == history.WatchEvents):
		return "lacks events, or should have none"
	case slices.ContainsFunc(n.Changes, func(c history.Change) bool { return c.Member != "" }):
		return "has an event with a member of its own"
	case len(n.Changes) > 0 && n.Store < newest(n.Changes):
		return "has events from after the store's revision"
	}
	switch n.Kind {
	case history.WatchCreated, history.WatchEvents, history.WatchProgress, history.WatchCanceled, history.WatchLost:
		return ""
	}
	return fmt.Sprintf("is of unknown kind %q", n.Kind)
}

func newest(changes []history.Change) (revision int64) {
	for _, c := range changes {
		revision = max(revision, c.Revision)
	}
	return revision
}
