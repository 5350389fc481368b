package validity

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// checkWatches checks that exactly the planned watch streams were opened, on time and on the planned keys. Each must
// use its client's members, one at a time, and be closed at the end.
func (r *validator) checkWatches() {
	byStream := map[string][]*history.Notice{}
	for i := range r.history.Notices {
		n := &r.history.Notices[i]
		byStream[n.Stream] = append(byStream[n.Stream], n)
	}
	planned := 0
	for i, client := range r.plan.Setting.Clients {
		for _, w := range r.plan.Watches(r.plan.Setting, i) {
			if notices := byStream[w.Name]; len(notices) > 0 {
				planned++
				r.checkWatchStream(client, w.Value, notices)
			} else {
				r.recordDefect(Watches, "stream %s was never opened", w.Name)
			}
		}
	}
	if planned != len(byStream) {
		r.recordDefect(Watches, "%d streams are on record, %d of them planned", len(byStream), planned)
	}
}

// checkWatchStream compares one stream with its plan.
func (r *validator) checkWatchStream(client string, planned reckon.Watch, notices []*history.Notice) {
	if notices[0].Kind != history.WatchOpened {
		r.recordDefect(Watches, "%v is the first of its stream", notices[0])
		return
	}
	var last, opened *history.Notice
	next := int64(0) // the next revision that the stream needs; 0 if not yet known
	for _, n := range notices {
		why, answerError := "", "" // what is wrong with the record, and with what the store sent
		if n.Kind == history.WatchOpened {
			opened = n
		}
		switch {
		case last != nil && last.Kind == history.WatchClosed:
			why = "follows the end of its stream"
		case last != nil && n.At < last.At, n.At < r.loadStart+planned.Open, n.At > r.done:
			why = "is out of time, at " + r.loadTime(n.At)
		case n.Kind == history.WatchClosed:
			if n.Member != "" || hasResponseFields(n) || hasRequestFields(n) {
				why = "says more than that the client closed it"
			}
		case !r.mayUseMember(&history.Op{Client: client}, n.Member):
			why = fmt.Sprintf("goes through %q, which is no member that %s uses", n.Member, client)
		case n.Kind == history.WatchOpened:
			why = openingError(planned, n, last, next)
		case n.Member != opened.Member:
			why = fmt.Sprintf("comes from %s; the stream was opened through %s", n.Member, opened.Member)
		case last.Kind == history.WatchOpened && (n.Kind == history.WatchEvents || n.Kind == history.WatchProgress):
			answerError = "comes before the store confirmed the stream"
		case n.Compacted > 0 && !r.mayCompact():
			answerError = "is spared what was compacted, and nobody compacts the store"
		default:
			why, answerError = noticeFieldError(n), noticeAnswerError(n)
		}
		if why != "" {
			r.recordDefect(Watches, "%v %s", n, why)
		} else if answerError != "" {
			r.answerDefect(Watches, n.Member, "%v %s", n, answerError)
		}
		last, next = n, nextRevision(n, next)
	}
	if r.settled && last.Kind != history.WatchClosed {
		r.recordDefect(Watches, "stream %s was not closed", last.Stream)
	}
}

// mayCompact reports whether anything may discard old revisions: the run, a rebuild of the cluster, an application,
// other users of a shared store, or a server in front of it.
func (r *validator) mayCompact() bool {
	return r.plan.CollectsDuringLoad() || r.plan.Salvages() || r.plan.Setting.Shared || r.plan.Front() != nil
}

// nextRevision returns the next revision that a stream needs after it has received the notice.
func nextRevision(n *history.Notice, next int64) int64 {
	switch {
	case n.Kind == history.WatchOpened && next == 0:
		return n.From
	case n.Kind == history.WatchCreated && next == 0:
		return n.Store + 1
	case n.Kind == history.WatchCanceled:
		return max(next, n.Compacted)
	case n.Kind == history.WatchEvents && len(n.Changes) > 0: // as for clients, the last event counts
		return max(next, n.Changes[len(n.Changes)-1].Revision+1)
	}
	return next
}

// hasRequestFields reports whether the notice has fields that belong to the opening of a stream.
func hasRequestFields(n *history.Notice) bool { return n.Key != "" || n.Prefix || n.From != 0 }

// hasResponseFields reports whether the notice has fields that belong to a message from the store.
func hasResponseFields(n *history.Notice) bool {
	return n.Store != 0 || n.Error != "" || n.Compacted != 0 || len(n.Changes) > 0
}

// openingError returns what is wrong with a notice that opens a stream, or "". last is the previous notice, and next is
// the next revision that the stream needs.
func openingError(planned reckon.Watch, n, last *history.Notice, next int64) string {
	switch {
	case n.Key != planned.Key || n.Prefix != planned.Prefix:
		return "is not on the planned keys"
	case last == nil && (n.From != 0) != (planned.From != 0), n.From < 0, last != nil && n.From != next:
		return fmt.Sprintf("does not begin where it is to, at revision %d", next)
	case last != nil && last.Kind != history.WatchLost:
		return "opens a stream that was not lost"
	case hasResponseFields(n):
		return "has an answer, and is a question"
	}
	return ""
}

// noticeAnswerError returns what is wrong with the fields that the store sent in a message, or "".
func noticeAnswerError(n *history.Notice) string {
	canceled := n.Kind == history.WatchCanceled
	compacted := canceled && n.Compacted > 0 // etcd may send no other field with it
	switch {
	case (n.Store == 0 && n.Kind != history.WatchLost && !compacted) || n.Store < 0:
		return "lacks the store's revision"
	case canceled && !compacted && n.Error == "":
		return "lacks a reason"
	case n.Compacted < 0:
		return "speaks of compaction"
	case len(n.Changes) > 0 && n.Store < newestRevision(n.Changes):
		return "has events from after the store's revision"
	}
	return ""
}

// noticeFieldError returns what is wrong with how the client recorded a message from the store, or "".
func noticeFieldError(n *history.Notice) string {
	lost, canceled := n.Kind == history.WatchLost, n.Kind == history.WatchCanceled
	switch {
	case hasRequestFields(n):
		return "has what belongs to the opening of a stream"
	case lost && n.Store != 0:
		return "has the store's revision, and should have none"
	case (n.Error != "") != lost && !canceled:
		return "lacks a reason, or should have none"
	case n.Compacted != 0 && !canceled:
		return "speaks of compaction"
	case (len(n.Changes) > 0) != (n.Kind == history.WatchEvents):
		return "lacks events, or should have none"
	case slices.ContainsFunc(n.Changes, func(c history.Change) bool { return c.Member != "" }):
		return "has an event with a member of its own"
	}
	switch n.Kind {
	case history.WatchCreated, history.WatchEvents, history.WatchProgress, history.WatchCanceled, history.WatchLost:
		return ""
	}
	return fmt.Sprintf("is of unknown kind %q", n.Kind)
}

func newestRevision(changes []history.Change) (revision int64) {
	for _, c := range changes {
		revision = max(revision, c.Revision)
	}
	return revision
}
