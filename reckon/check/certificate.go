package check

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Certificate is a serial order of a history's operations that explains all responses. A Valid verdict of Revisions
// claims that such an order exists. Verify checks it independently of how it was found.
type Certificate []Placed

// Placed is an operation in a Certificate.
type Placed struct {
	Op       int32 `json:"op"`               // index in the history, or Others
	Action   int16 `json:"action,omitempty"` // -1, or the index of an action that reads an older revision
	Revision int64 `json:"revision"`         // the store's revision after the operation
}

// Others, as the Op of a Placed, stands for the changes in the store's change log at that revision that no operation of
// the history explains.
const Others = -1

// Verify replays the operations on a plain map in the order of the certificate. It returns the first error:
//
//   - an operation is missing, there twice, or should not be there;
//   - it is ordered before one that returned before it was called (reads that may be stale are exempt);
//   - a revision falls, or two writes share one;
//   - a response differs from the map's.
func (c Certificate) Verify(h *history.History) error {
	m := model{keys: map[string]history.KV{}, changes: map[int64][]history.Change{}}
	for _, x := range h.Changes {
		m.changes[x.Revision] = append(m.changes[x.Revision], x)
	}
	seen := map[Placed]bool{}
	var latestCall time.Duration
	for _, p := range c {
		if p.Revision < m.revision {
			return fmt.Errorf("revision %d follows revision %d", p.Revision, m.revision)
		}
		if p.Op == Others {
			m.applyOtherChanges(p.Revision)
			continue
		}
		key := Placed{Op: p.Op, Action: p.Action}
		if p.Op < 0 || int(p.Op) >= len(h.Ops) || seen[key] {
			return fmt.Errorf("operation %d is there twice, or not in the history", p.Op)
		}
		seen[key] = true
		o := &h.Ops[p.Op]
		if o.Outcome == history.Failed {
			return fmt.Errorf("%v failed", o)
		}
		readsPast := p.Action >= 0 || isRangeOfPast(o.Txn)
		if !o.Serializable && !readsPast {
			if o.Outcome == history.OK && o.Return < latestCall {
				return fmt.Errorf("%v stands after an operation that was called later than it returned", o)
			}
			latestCall = max(latestCall, o.Call)
		}
		if err := m.step(o, p); err != nil {
			return fmt.Errorf("%v: %w", o, err)
		}
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		required := o.Outcome == history.OK && isDataOp(o)
		if required && !seen[Placed{Op: int32(i), Action: wholeOp}] {
			return fmt.Errorf("%v is missing", o)
		}
	}
	return nil
}

// A model is a store, implemented as a plain map. It is kept apart from keyspace, so that each checks the other.
type model struct {
	revision int64
	keys     map[string]history.KV
	changes  map[int64][]history.Change
}

func (m *model) applyOtherChanges(revision int64) {
	m.revision = revision
	for _, c := range m.changes[revision] {
		if c.Deleted {
			delete(m.keys, c.Key)
			continue
		}
		created := cmp.Or(c.Created, m.keys[c.Key].Created, revision)
		m.keys[c.Key] = history.KV{Key: c.Key, Value: c.Value, Created: created, Modified: revision, Version: c.Version}
	}
}

// asTxn returns the operation and its response as a transaction.
func (m *model) asTxn(o *history.Op) *history.Txn {
	if o.Txn != nil {
		return o.Txn
	}
	action := history.Action{Do: history.Get, Key: o.Key}
	answer := history.Answer{}
	switch {
	case o.Delete:
		action.Do = history.Delete
		answer.Count = min(o.Revision, 1)
	case o.Kind == history.Write:
		action = history.Action{Do: history.Put, Key: o.Key, Value: o.Value, Lease: o.Lease}
	case o.Version != 0:
		answer.Count = 1
		answer.Keys = []history.KV{{
			Key: o.Key, Value: history.Abridge(o.Value), Created: o.Created, Modified: o.Revision, Version: o.Version,
			Lease: m.keys[o.Key].Lease, // the response to a plain read does not record it
		}}
	}
	return &history.Txn{Held: true, Then: []history.Action{action}, Answers: []history.Answer{answer}}
}

// step applies an operation and checks its response.
func (m *model) step(o *history.Op, p Placed) error {
	t := m.asTxn(o)
	if p.Action >= 0 {
		_, got := m.applyAction(t.Taken()[p.Action], p.Revision)
		return checkAnswer(got, t.Answers[p.Action])
	}
	held := !slices.ContainsFunc(t.If, func(c history.Compare) bool {
		return (o.Outcome == history.OK || !lacksOperand(c)) && !m.holds(c)
	})
	if o.Outcome == history.OK && held != t.Held && len(t.If) > 0 {
		return fmt.Errorf("its conditions hold: %v", held)
	}
	actions := t.Else
	if held {
		actions = t.Then
	}
	wrote := false
	for n, a := range actions {
		if a.At != 0 && !t.IsRange() {
			continue // a read of an older revision is ordered separately
		}
		changed, got := m.applyAction(a, p.Revision)
		wrote = wrote || changed
		if o.Outcome != history.OK {
			continue
		}
		if err := checkAnswer(got, t.Answers[n]); err != nil {
			return err
		}
	}
	if wrote && p.Revision == m.revision {
		return fmt.Errorf("it shares revision %d with another write", p.Revision)
	}
	m.revision = p.Revision
	return nil
}

func checkAnswer(got, want history.Answer) error {
	if got.Count != want.Count || (len(got.Keys)+len(want.Keys) > 0 && !reflect.DeepEqual(got.Keys, want.Keys)) {
		return fmt.Errorf("the certificate's order has %v", got)
	}
	return nil
}

// applyAction applies one action at the revision. It returns whether the action changed anything, and its response.
func (m *model) applyAction(a history.Action, revision int64) (changed bool, answer history.Answer) {
	if a.Do == history.Append {
		a.Do = history.Put
		a.Value = history.Appended(m.keys[a.Key].Value, a.Value)
	}
	if a.Do == history.Put {
		kv := m.keys[a.Key]
		if kv.Version == 0 {
			kv = history.KV{Key: a.Key, Created: revision}
		}
		kv.Value = history.Abridge(a.Value)
		kv.Lease = a.Lease
		kv.Modified = revision
		kv.Version = kv.Version + 1
		m.keys[a.Key] = kv
		return true, answer
	}
	candidates := []string{a.Key}
	if a.Prefix {
		candidates = slices.Sorted(maps.Keys(m.keys))
	}
	for _, key := range candidates {
		kv, ok := m.keys[key]
		if !ok || key < a.Start || !strings.HasPrefix(key, a.Key) {
			continue
		}
		answer.Count++
		if a.Do == history.Delete {
			delete(m.keys, key)
		} else if a.Limit == 0 || answer.Count <= a.Limit {
			answer.Keys = append(answer.Keys, kv)
		}
	}
	return a.Do == history.Delete && answer.Count > 0, answer
}

// holds evaluates a comparison. One with a prefix must hold for every matching key, or for an absent key if none
// matches.
func (m *model) holds(c history.Compare) bool {
	if c.Prefix {
		single := c
		matched := false
		single.Prefix = false
		for key := range m.keys {
			if strings.HasPrefix(key, c.Key) {
				matched = true
				single.Key = key
				if !m.holds(single) {
					return false
				}
			}
		}
		return matched || m.holds(single)
	}
	kv, exists := m.keys[c.Key]
	if c.What == history.ValueOf {
		return exists && satisfies(kv.Value, c.Is, history.Abridge(c.Value)) // the model's values are abridged
	}
	return satisfies(comparedNumber(kv, c.What), c.Is, c.Number)
}

// satisfies reports whether "a operator b" is true. It is false for an unknown operator.
func satisfies[T cmp.Ordered](a T, operator string, b T) bool {
	switch operator {
	case "=":
		return a == b
	case "!=":
		return a != b
	case "<":
		return a < b
	case ">":
		return a > b
	}
	return false
}
