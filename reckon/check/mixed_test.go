package check

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// mixed is a load of all kinds of operations on a simulated store with global revisions. Keys are
// "g3/17": group and number; ranges and transactions stay within a group.
type mixed struct {
	ops, groups, keys int // keys of each group
	latency           time.Duration
	gap               time.Duration // between two calls
	unknown, failed   int           // so many in a thousand writes
	account           bool          // the store's own account is collected
	hot               bool          // most operations are on few keys
}

func (m mixed) key(rng *rand.Rand) (group, key string) {
	g := rng.IntN(m.groups)
	k := rng.IntN(m.keys)
	if m.hot && rng.IntN(10) > 0 {
		g = 0
		k = rng.IntN(min(3, m.keys))
	}
	group = fmt.Sprintf("g%d/", g)
	return group, fmt.Sprintf("%s%d", group, k)
}

// request returns a random operation; value makes the values that it may write unique.
func (m mixed) request(rng *rand.Rand, value int) (o history.Op) {
	group, key := m.key(rng)
	v := func(part string) string { return fmt.Sprintf("v%d%s", value, part) }
	switch chance := rng.IntN(20); {
	case chance < 7:
		o.Key = key
	case chance < 12:
		o.Kind, o.Key, o.Value = history.Write, key, v("")
	case chance < 14:
		o.Kind = history.Write
		o.Delete = true
		o.Key = key
	case chance < 16:
		o.Txn = &history.Txn{Then: []history.Action{{Do: history.Get, Key: group, Prefix: true, Limit: int64(rng.IntN(3))}}}
	case chance < 18:
		o.Kind = history.Write
		o.Txn = &history.Txn{
			If:   []history.Compare{{Key: key, What: history.VersionOf, Is: "=", Number: int64(rng.IntN(3))}},
			Then: []history.Action{{Do: history.Put, Key: key, Value: v("")}},
			Else: []history.Action{{Do: history.Get, Key: key}},
		}
	default:
		_, other := m.key(rng)
		o.Kind = history.Write
		o.Txn = &history.Txn{Then: []history.Action{
			{Do: history.Get, Key: group, Prefix: true}, {Do: history.Put, Key: key, Value: v("a")}, {Do: history.Get, Key: key},
		}}
		if other != key {
			o.Txn.Then = append(o.Txn.Then, history.Action{Do: history.Put, Key: other, Value: v("b")})
		}
	}
	return o
}

// history returns a history that is valid by construction.
func (m mixed) history(seed uint64) *history.History {
	rng := rand.New(rand.NewPCG(seed, 2))
	type point struct {
		at time.Duration
		op int32
	}
	h := &history.History{Events: []history.Event{history.NewPhase("done")}, Ops: make([]history.Op, m.ops)}
	points := make([]point, 0, m.ops)
	for i := range h.Ops {
		o := m.request(rng, i)
		o.Client = "c1"
		o.Process = i
		o.Outcome = history.OK
		o.Call = time.Duration(i) * m.gap
		took := 1 + time.Duration(rng.Int64N(int64(m.latency)))
		o.Return = o.Call + took
		at := o.Call + time.Duration(rng.Int64N(int64(took)))
		switch chance := rng.IntN(1000); {
		case o.Kind == history.Read:
		case chance < m.unknown:
			o.Outcome = history.Unknown
			o.Error = "timed out"
			if at = never; chance%2 == 0 {
				at = o.Call + 2*time.Duration(rng.Int64N(int64(took)))
			}
		case chance < m.unknown+m.failed:
			o.Outcome = history.Failed
			o.Error = "refused"
			at = never
		}
		h.Ops[i] = o
		if at != never {
			points = append(points, point{at, int32(i)})
		}
	}
	slices.SortStableFunc(points, func(a, b point) int { return cmp.Compare(a.at, b.at) })
	s := simulated{keyspace: newKeyspace(), revision: 1}
	for _, p := range points {
		s.carryOut(&h.Ops[p.op], p.op)
		for _, c := range s.changed {
			if m.account {
				h.Changes = append(h.Changes, history.Change{Revision: s.revision, Key: c.Key, Value: c.Value, Version: c.Version, Created: c.Created, Deleted: !c.live})
			}
		}
	}
	slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Return, b.Return) })
	return h
}

// simulated answers operations as etcd does.
type simulated struct {
	*keyspace
	revision int64
}

func (s *simulated) carryOut(o *history.Op, i int32) {
	s.changed = s.changed[:0]
	next := s.revision + 1
	answered := o.Outcome == history.OK
	switch {
	case o.Txn != nil:
		t := *o.Txn
		t.Held = !slices.ContainsFunc(t.If, func(c history.Compare) bool { return !s.holds(&c) })
		t.Answers = nil
		for _, a := range t.Taken() {
			t.Answers = append(t.Answers, s.answer(&a, next, i))
		}
		if answered {
			o.Txn = &t
		}
	case o.Kind == history.Read:
		if c := s.get(o.Key); c != nil {
			o.Value = c.Value
			o.Revision = c.Modified
			o.Version = c.Version
			o.Created = c.Created
		}
	case o.Delete:
		if c := s.get(o.Key); c != nil {
			s.delete(c, next, i)
		}
	default:
		s.put(o.Key, o.Value, 0, next, i)
	}
	if len(s.changed) > 0 {
		s.revision = next
	}
	if !answered {
		return
	}
	o.Store = s.revision
	if o.Kind == history.Write && len(s.changed) > 0 {
		o.Revision = next
	}
}

func (s *simulated) answer(a *history.Action, next int64, i int32) (answer history.Answer) {
	cells := s.matchingCells(a)
	switch a.Do {
	case history.Put:
		s.put(a.Key, a.Value, 0, next, i)
		return answer
	case history.Delete:
		for _, c := range cells {
			s.delete(c, next, i)
		}
	default:
		for n, c := range cells {
			if a.Limit == 0 || int64(n) < a.Limit {
				answer.Keys = append(answer.Keys, c.KV)
			}
		}
	}
	answer.Count = int64(len(cells))
	return answer
}
