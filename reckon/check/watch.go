package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Watch judges watch streams by the guarantees that etcd states of its API (etcd.io, "KV API
// guarantees", on watches), against the store's change log:
//
//	ordered     revisions never fall in a stream
//	unique      no event comes twice
//	reliable    no event is left out between two that a stream got
//	atomic      all events of a revision come in one message
//	resumable   a stream that is opened again goes on after the last event that it got
//	bookmarked  once the store reports that a stream has everything up to a revision, nothing at or
//	            below that follows
//
// and that nothing comes below the revision that was asked for, and that each event is as the change log
// has it. It is Unknown where there is no change log to judge by, or a stream did not catch up at the
// end. It takes the whole history of a cluster that was rebuilt: see Watchers.
func Watch(h *history.History) Result {
	w := watchChecker{ledgerHistory: withLedger(h), salvages: salvageEvents(h)}
	r := w.judge()
	r.Name = "watch"
	return r
}

type watchChecker struct {
	ledgerHistory
	events   int
	streams  int
	behind   []string // streams that did not catch up
	salvages []history.Event
	noticed  Watchers
}

func (w *watchChecker) judge() Result {
	if len(w.account) == 0 {
		return nothingToJudge("the store's own account of its changes is not on record")
	}
	by := map[string][]*history.Notice{}
	var names []string
	for i := range w.h.Notices {
		n := &w.h.Notices[i]
		if by[n.Stream] == nil {
			names = append(names, n.Stream)
		}
		by[n.Stream] = append(by[n.Stream], n)
	}
	if len(names) == 0 {
		return nothingToJudge("no stream was opened")
	}
	slices.Sort(names)
	answered := int64(0) // streams are closed after the load, so they must reach its last revision
	for _, o := range w.h.In(history.Load) {
		answered = max(answered, o.Store)
	}
	for _, name := range names {
		s := stream{w: w, name: name, salvages: w.salvages}
		for _, n := range by[name] {
			if why := s.checkNotice(n); why != "" {
				return Result{Verdict: Invalid, Detail: fmt.Sprintf("stream %s, %s: %s", name, formatDuration(n.At), why), Evidence: w.writers(s.values)}
			}
		}
		w.streams++
		w.noticed.add(&s)
		reached := s.caughtUp || (s.confirmed && s.asked > w.last) // or it was to begin only later
		if !reached || !s.closed || s.advance(answered+1) != nil {
			w.behind = append(w.behind, name)
		}
	}
	d := fmt.Sprintf("%s got %s", count(w.streams, "stream"), count(w.events, "event"))
	switch {
	case w.events == 0:
		return nothingToJudge(d)
	case len(w.behind) > 0:
		return Result{Detail: fmt.Sprintf("%s as the store's own account has them, but some streams did not report at the end that they had everything: %s", d, joinFirstFew(w.behind))}
	case !w.whole:
		return Result{Detail: d + ", but the store's own account is not complete"}
	case len(w.salvages) > 0:
		return Result{Verdict: Valid, Detail: d + ", each once and in order; " + w.noticed.String(), Watchers: &w.noticed}
	}
	return Result{Verdict: Valid, Detail: d + ", each once and in order, and missed none"}
}

// A stream is the state of one watch stream, which is checked one notice at a time.
type stream struct {
	w    *watchChecker
	name string

	key       string
	prefix    bool
	asked     int64 // the first revision that it is to have; 0: not known yet
	next      int   // in the change log: the first change that the stream has not got
	last      int64 // the newest revision of its events
	bookmark  int64 // everything up to here has been sent
	caughtUp  bool
	closed    bool
	confirmed bool
	values    []string // the values in a finding; their writes are the evidence

	salvages []history.Event // the salvages that are still to come
	since    int64           // the store's revision at which a stream from now on began
	owed     int64           // it must be told that all below this revision is compacted; 0: nothing is owed
	crossed  bool            // it had begun when a cluster was rebuilt
	told     bool
	unaware  bool
	missed   int   // events, as it was unaware
	counted  int64 // the revision below which those are counted
}

func (s *stream) checkNotice(n *history.Notice) (wrong string) {
	if wrong = s.passSalvages(n); wrong != "" {
		return wrong
	}
	switch n.Kind {
	case history.WatchOpened:
		s.key, s.prefix, s.caughtUp, s.confirmed = n.Key, n.Prefix, false, false
		if s.last != 0 && n.From > s.last+1 && n.From > s.bookmark+1 && n.From > s.asked {
			return fmt.Sprintf("was opened again from revision %d, and had events up to %d: the client left some out", n.From, s.last)
		}
		if n.From != 0 {
			s.startAt(n.From)
		}
	case history.WatchCreated:
		s.confirmed, s.caughtUp = true, n.Store+1 == s.asked // etcd reports no progress if nothing is missing
		if s.asked == 0 {
			s.since = n.Store
			s.startAt(n.Store + 1)
		}
	case history.WatchEvents:
		return s.checkEvents(n)
	case history.WatchProgress:
		if missing := s.advance(min(n.Store, s.horizon()) + 1); missing != nil {
			s.setEvidence(missing.Value)
			return fmt.Sprintf("the store reported that it had everything up to revision %d, but %v never came", n.Store, missing)
		}
		s.bookmark, s.caughtUp = max(s.bookmark, n.Store), true
	case history.WatchCanceled:
		if n.Compacted > 0 {
			s.startAt(n.Compacted)
			return ""
		}
	case history.WatchClosed:
		s.closed = true
	}
	return ""
}

// startAt makes the stream begin at the revision, unless it is already further.
func (s *stream) startAt(revision int64) {
	if revision <= s.asked {
		return
	}
	s.asked = revision
	for s.next < len(s.w.account) && s.w.account[s.next].Revision < revision {
		s.next++
	}
}

func (s *stream) watches(key string) bool {
	return key == s.key || (s.prefix && strings.HasPrefix(key, s.key))
}

// advance moves through the change log up to the revision. It stops at the first change of a watched key and returns
// it.
func (s *stream) advance(revision int64) *history.Change {
	for ; s.next < len(s.w.account) && s.w.account[s.next].Revision < revision; s.next++ {
		if c := &s.w.account[s.next]; s.watches(c.Key) {
			return c
		}
	}
	return nil
}

func (s *stream) checkEvents(n *history.Notice) (wrong string) {
	for i := range n.Changes {
		c := &n.Changes[i]
		s.w.events++
		s.setEvidence(c.Value)
		switch {
		case !s.confirmed:
			return fmt.Sprintf("got %v before the store confirmed it", c)
		case !s.watches(c.Key):
			return fmt.Sprintf("got %v, which is none of its keys", c)
		case c.Revision <= s.since && s.asked == s.since+1:
			return fmt.Sprintf("got %v, though it was to begin after revision %d, at which it was created", c, s.since)
		case c.Revision < s.asked:
			return fmt.Sprintf("got %v, and asked for revision %d on", c, s.asked)
		case c.Revision <= s.bookmark:
			return fmt.Sprintf("got %v after the store had reported that it had everything up to revision %d", c, s.bookmark)
		case c.Revision < s.last:
			return fmt.Sprintf("got %v after revision %d", c, s.last)
		case c.Revision == s.last && i == 0:
			return fmt.Sprintf("got %v again, or apart from the rest of its revision", c)
		}
		if c.Revision > s.horizon() {
			s.last = c.Revision
			continue // beyond the change log
		}
		if missing := s.advance(c.Revision); missing != nil {
			s.setEvidence(missing.Value, c.Value)
			return fmt.Sprintf("got %v, but %v never came", c, missing)
		}
		for s.next < len(s.w.account) && !s.watches(s.w.account[s.next].Key) && s.w.account[s.next].Revision == c.Revision {
			s.next++
		}
		if s.next == len(s.w.account) || !sameChange(&s.w.account[s.next], c) {
			return fmt.Sprintf("got %v, which is not in the store's own account there", c)
		}
		s.next++
		s.last = c.Revision
	}
	if len(n.Changes) > 0 && s.last <= s.horizon() {
		if missing := s.advance(s.last + 1); missing != nil {
			s.setEvidence(missing.Value)
			return fmt.Sprintf("got a part of revision %d without %v", s.last, missing)
		}
	}
	return ""
}

// sameChange reports whether logged change a matches watch event b.
func sameChange(a, b *history.Change) bool {
	return a.Revision == b.Revision && a.Key == b.Key && a.Value == b.Value && a.Deleted == b.Deleted && a.Version == b.Version &&
		(a.Created == b.Created || a.Created == 0)
}

func (s *stream) setEvidence(values ...string) { s.values = values }

// writers returns the operations that wrote the values.
func (w *watchChecker) writers(values []string) (ops []history.Op) {
	for _, v := range values {
		if o := writerOf(inMemory{w.h}, v); o != nil {
			ops = append(ops, *o)
		}
	}
	return ops
}
