package model

import (
	"cmp"
	"iter"
	"slices"
	"sort"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

// unexplainedChange returns a violation for the first revision that no answer has claimed, and that neither the end of
// a lease nor an unconfirmed write explains.
func (c *checker) unexplainedChange() *violation {
	m := c.newMatching()
	for i := 1; i < len(c.store.steps); i++ {
		s := &c.store.steps[i]
		if !s.isAcknowledged && !c.isEndOfLease(s) && !m.assign(s, map[*candidate]bool{}) {
			return changeWithoutCause(s)
		}
	}
	return nil
}

// isEndOfLease reports whether the step deletes exactly the keys of a lease that may have ended by then.
func (c *checker) isEndOfLease(s *step) bool {
	before := c.store.stateAt(s.revision - 1)
	id := before.get(s.events[0].Kv.Key).GetLease()
	if id == 0 {
		return false
	}
	var deletions []*mvccpb.Event
	for _, kv := range before.withLease(id) {
		deletions = append(deletions, deletion(kv.Key, s.revision))
	}
	return equalEvents(s.events, deletions) && c.leases[id].mayEndBy(c.times.reachedBy(s.revision))
}

// A candidate is an unconfirmed write.
type candidate struct {
	op     *pb.RequestOp
	lowest int64 // the store had reached this revision before the call
	step   *step // the one that it is taken to have made, or nil
}

// A matching assigns steps to unconfirmed writes, each of which took effect at most once.
type matching struct {
	store   *store
	byValue map[string]*candidate
	// unmarked has the writes that can change a key without leaving a value of their own, in order of lowest.
	unmarked []*candidate
}

func (c *checker) newMatching() *matching {
	m := &matching{store: c.store, byValue: map[string]*candidate{}}
	for _, x := range c.unconfirmed {
		if len(flawsOf(x, c.setup.MaxTxnOps)) > 0 {
			continue
		}
		epoch, _ := c.times.epochOf(x)
		w := &candidate{op: etcdapi.AsOp(x.Request), lowest: min(epoch.lowestAfter(x.Call), epoch.kept)}
		isUnmarked := false
		for _, write := range appendWrites(nil, w.op) {
			if value := write.GetRequestPut().GetValue(); len(value) > 0 {
				m.byValue[string(value)] = w
			} else {
				isUnmarked = true
			}
		}
		if isUnmarked {
			m.unmarked = append(m.unmarked, w)
		}
	}
	slices.SortStableFunc(m.unmarked, func(a, b *candidate) int { return cmp.Compare(a.lowest, b.lowest) })
	return m
}

// assign finds a write for the step, and reports whether there is one. It may move other steps to other writes, except
// for those that are being moved already (Kuhn's algorithm).
func (m *matching) assign(s *step, moving map[*candidate]bool) bool {
	var taken []*candidate
	for w := range m.explanations(s) {
		if w.step == nil {
			w.step = s
			return true
		}
		taken = append(taken, w)
	}
	for _, w := range taken {
		if moving[w] {
			continue
		}
		moving[w] = true
		if m.assign(w.step, moving) {
			w.step = s
			return true
		}
	}
	return false
}

// explanations yields the writes that would have made exactly the step's changes, the likeliest first.
func (m *matching) explanations(s *step) iter.Seq[*candidate] {
	explains := func(w *candidate) bool {
		if w == nil || w.lowest >= s.revision {
			return false
		}
		e, _ := m.store.execute(w.op, s.revision-1, nil)
		return len(e.refusals) == 0 && equalEvents(e.events, s.events)
	}
	return func(yield func(*candidate) bool) {
		for _, e := range s.events {
			if w := m.byValue[string(e.Kv.Value)]; explains(w) && !yield(w) {
				return
			}
		}
		earlier := sort.Search(len(m.unmarked), func(i int) bool { return m.unmarked[i].lowest >= s.revision })
		for _, w := range slices.Backward(m.unmarked[:earlier]) {
			if explains(w) && !yield(w) {
				return
			}
		}
	}
}
