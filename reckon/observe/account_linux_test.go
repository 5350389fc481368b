package observe

import (
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/runner/conductor"
)

// memoryRecord is a recorder that keeps events and the revisions of changes.
type memoryRecord struct {
	history.Recorder
	events    []history.Event
	revisions []int64
}

func (r *memoryRecord) Event(e history.Event) error {
	r.events = append(r.events, e)
	return nil
}

func (r *memoryRecord) Change(c history.Change) error {
	r.revisions = append(r.revisions, c.Revision)
	return nil
}

// kinds returns the kinds of the recorded events.
func (r *memoryRecord) kinds() (all []history.EventKind) {
	for _, e := range r.events {
		all = append(all, e.Kind)
	}
	return all
}

// recordedStay returns a stay with one member, which records into r.
func recordedStay(r *memoryRecord) *Session {
	j := conductor.NewJournal(r, clock.NewMonotonic(clock.Epoch()), new(capture.Set), func(error) {})
	s := &Session{journal: j, members: []Member{{Name: "n1"}}}
	s.marks.journal = j
	s.marks.silent = func() []string { return nil }
	return s
}

func TestAccountEndsAtAHole(t *testing.T) {
	changed := func(revision int64) history.Notice {
		return history.Notice{Kind: history.WatchEvents, Changes: []history.Change{{Revision: revision}}}
	}
	lost := history.Notice{Kind: history.WatchLost}
	compacted := history.Notice{Kind: history.WatchCanceled, Compacted: 8}
	for name, tc := range map[string]struct {
		notices   []history.Notice
		revisions []int64
		event     history.EventKind
	}{
		"moved":     {[]history.Notice{changed(2), lost, changed(9)}, []int64{2, 9}, history.Collected},
		"compacted": {[]history.Notice{changed(2), compacted, changed(9)}, []int64{2}, history.Inconclusive},
		"twice": {
			[]history.Notice{changed(2), compacted, changed(9), compacted}, []int64{2}, history.Inconclusive,
		},
		"at its start": {[]history.Notice{compacted, changed(9)}, nil, history.Inconclusive},
	} {
		r := &memoryRecord{}
		s := recordedStay(r)
		for _, n := range append(tc.notices, history.Notice{Kind: history.WatchProgress}) {
			s.account.take(s, n)
		}
		s.unwelcome.Store(true) // so that it needs no client
		s.account.collect(t.Context(), s)
		if !slices.Equal(r.revisions, tc.revisions) || !slices.Equal(r.kinds(), []history.EventKind{tc.event}) {
			t.Errorf("%s: got revisions %v and events %v, want %v and %s",
				name, r.revisions, r.kinds(), tc.revisions, tc.event)
			continue
		}
		why := r.events[0].Detail
		if tc.event == history.Inconclusive && !strings.Contains(why, "compacted up to revision 8") {
			t.Errorf("%s: got the reason %q, want one that names the compaction", name, why)
		}
	}
}
