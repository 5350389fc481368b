package model

import (
	"bytes"
	"slices"
	"sort"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/etcdapi"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A state is the workload's keys at one revision, in order. It is never modified.
type state []*mvccpb.KeyValue

func (s state) find(key []byte) (int, bool) {
	return slices.BinarySearchFunc(s, key, func(kv *mvccpb.KeyValue, key []byte) int {
		return bytes.Compare(kv.Key, key)
	})
}

// get returns the key, or nil.
func (s state) get(key []byte) *mvccpb.KeyValue {
	if i, found := s.find(key); found {
		return s[i]
	}
	return nil
}

// filter returns a new slice of the keys for which keep is true.
func (s state) filter(keep func(*mvccpb.KeyValue) bool) (kept state) {
	for _, kv := range s {
		if keep(kv) {
			kept = append(kept, kv)
		}
	}
	return kept
}

func (s state) inRange(key, end []byte) state {
	return s.filter(func(kv *mvccpb.KeyValue) bool { return etcdapi.InRange(kv.Key, key, end) })
}

func (s state) withLease(id int64) state {
	return s.filter(func(kv *mvccpb.KeyValue) bool { return kv.Lease == id })
}

// after returns the state after the event.
func (s state) after(e *mvccpb.Event) state {
	i, found := s.find(e.Kv.Key)
	rest := s[i:]
	if found {
		rest = rest[1:]
	}
	if e.Type == mvccpb.Event_DELETE {
		return slices.Concat(s[:i], rest)
	}
	return slices.Concat(s[:i], state{e.Kv}, rest)
}

func deletion(key []byte, revision int64) *mvccpb.Event {
	return &mvccpb.Event{Type: mvccpb.Event_DELETE, Kv: &mvccpb.KeyValue{Key: key, ModRevision: revision}}
}

// A step is a revision that changed keys of the workload.
type step struct {
	revision int64
	events   []*mvccpb.Event
	state    state // after the events
	// isAcknowledged is set once an answer has claimed the revision.
	isAcknowledged bool
}

// A store is the history of the workload's keys.
type store struct {
	steps []step // the first is the empty store, at revision 0
	end   int64  // the store's last revision, which other keys may have taken
}

// readStore returns the history, with the keys under the prefix that the requests have. If the history is not complete
// and in order, it returns the reason.
func readStore(in Input, prefix string) (s *store, why string) {
	s = &store{steps: []step{{}}, end: reckon.FirstRevision}
	recorded := 0
	for c := range in.Changes {
		if c.Revision < s.end {
			return nil, "the store's history is out of order"
		}
		s.end = c.Revision
		recorded++
		if name, ours := strings.CutPrefix(c.Key, etcdapi.Prefix); ours {
			s.add(c, []byte(prefix+name))
		}
	}
	isComplete := false
	for _, e := range in.Events {
		switch e.Kind {
		case history.Collected:
			isComplete = isComplete || e.Changes() == recorded
			s.end = max(s.end, e.InitialRevision())
		case history.Salvaged:
			if e.Resumed() > e.Salvaged() {
				s.end = max(s.end, e.Resumed())
			}
		}
	}
	if !isComplete {
		return nil, "the store's history was not collected to its end"
	}
	return s, ""
}

func (s *store) add(c *history.Change, key []byte) {
	if last := s.steps[len(s.steps)-1]; last.revision != c.Revision {
		s.steps = append(s.steps, step{revision: c.Revision, state: last.state})
	}
	e := deletion(key, c.Revision)
	if !c.Deleted {
		e = &mvccpb.Event{Kv: &mvccpb.KeyValue{
			Key: key, Value: []byte(c.Value), Lease: c.Lease,
			CreateRevision: c.Created, ModRevision: c.Revision, Version: c.Version,
		}}
	}
	last := &s.steps[len(s.steps)-1]
	last.events = append(last.events, e)
	last.state = last.state.after(e)
}

// indexAt returns the index of the last step at or before the revision.
func (s *store) indexAt(revision int64) int {
	return max(0, sort.Search(len(s.steps), func(i int) bool { return s.steps[i].revision > revision })-1)
}

func (s *store) stateAt(revision int64) state { return s.steps[s.indexAt(revision)].state }

// stepsDuring returns the steps whose states were current at some revision from low to high.
func (s *store) stepsDuring(low, high int64) []step {
	return s.steps[s.indexAt(low) : s.indexAt(max(low, high))+1]
}
