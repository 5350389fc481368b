package validity

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A watchChecker checks the watch streams.
type watchChecker struct {
	*runRecord
	*defectList
}

// checkWatches checks that exactly the planned watch streams were opened, on time and on the planned keys. Each must
// use its client's members, one at a time, and be closed at the end.
func (c *watchChecker) checkWatches() {
	byStream := map[string][]*history.Notice{}
	for i := range c.history.Notices {
		n := &c.history.Notices[i]
		byStream[n.Stream] = append(byStream[n.Stream], n)
	}
	planned := 0
	for i, client := range c.plan.Setting.Clients {
		for _, w := range c.plan.Watches(c.plan.Setting, i) {
			if notices := byStream[w.Name]; len(notices) > 0 {
				planned++
				c.checkWatchStream(client, w.Value, notices)
			} else {
				c.recordDefect(Watches, "stream %s was never opened", w.Name)
			}
		}
	}
	if planned != len(byStream) {
		c.recordDefect(Watches, "%d streams are on record, %d of them planned", len(byStream), planned)
	}
}

// checkWatchStream compares one stream with its plan.
func (c *watchChecker) checkWatchStream(client string, planned reckon.Watch, notices []*history.Notice) {
	if notices[0].Kind != history.WatchOpened {
		c.recordDefect(Watches, "%v is the first of its stream", notices[0])
		return
	}
	s := watchState{client: client, planned: planned}
	for _, n := range notices {
		why, answerError := c.noticeErrors(&s, n)
		if why != "" {
			c.recordDefect(Watches, "%v %s", n, why)
		} else if answerError != "" {
			c.answerDefect(Watches, n.Member, "%v %s", n, answerError)
		}
		s.advance(n)
	}
	if c.settled && !s.isClosed() {
		c.recordDefect(Watches, "stream %s was not closed", s.last.Stream)
	}
}

// A watchState is what a stream's earlier notices imply for the next one. A stream's first notice opens it, so last and
// opened are set for every notice of another kind.
type watchState struct {
	client  string
	planned reckon.Watch
	last    *history.Notice
	opened  *history.Notice // the latest that opened the stream
	next    int64           // the next revision that the stream needs; 0 if not yet known
}

func (s *watchState) advance(n *history.Notice) {
	if n.Kind == history.WatchOpened {
		s.opened = n
	}
	s.last = n
	s.next = nextRevision(n, s.next)
}

func (s *watchState) isClosed() bool { return s.last != nil && s.last.Kind == history.WatchClosed }

// noticeErrors returns what is wrong with the record of the stream's next notice, and with what the store sent in it.
func (c *watchChecker) noticeErrors(s *watchState, n *history.Notice) (why, answerError string) {
	precedesLast := s.last != nil && n.At < s.last.At
	isOutsideRun := n.At < c.loadStart+s.planned.Open || n.At > c.done
	needsConfirmation := n.Kind == history.WatchEvents || n.Kind == history.WatchProgress
	switch {
	case s.isClosed():
		return "follows the end of its stream", ""
	case precedesLast, isOutsideRun:
		return "is out of time, at " + c.loadTime(n.At), ""
	case n.Kind == history.WatchClosed:
		return closingError(n), ""
	case !c.mayUseMember(&history.Op{Client: s.client}, n.Member):
		return fmt.Sprintf("goes through %q, which is no member that %s uses", n.Member, s.client), ""
	case n.Kind == history.WatchOpened:
		return openingError(s.planned, n, s.last, s.next), ""
	case n.Member != s.opened.Member:
		return fmt.Sprintf("comes from %s; the stream was opened through %s", n.Member, s.opened.Member), ""
	case needsConfirmation && s.last.Kind == history.WatchOpened:
		return "", "comes before the store confirmed the stream"
	case n.Compacted > 0 && !c.mayCompact():
		return "", "is spared what was compacted, and nobody compacts the store"
	}
	return noticeFieldError(n), noticeAnswerError(n)
}

// closingError returns what is wrong with the notice that closes a stream, or "".
func closingError(n *history.Notice) string {
	if n.Member != "" || hasResponseFields(n) || hasRequestFields(n) {
		return "says more than that the client closed it"
	}
	return ""
}

// mayCompact reports whether anything may discard old revisions: the run, a rebuild of the cluster, an application,
// other users of a shared store, or a server in front of it.
func (c *watchChecker) mayCompact() bool {
	return c.plan.CollectsDuringLoad() || c.plan.Salvages() || c.plan.Setting.Shared || c.plan.Front() != nil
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
	lost := n.Kind == history.WatchLost
	canceled := n.Kind == history.WatchCanceled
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
	case slices.ContainsFunc(n.Changes, hasStrayLease):
		return "has an event with a lease, which is not recorded for its key"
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
