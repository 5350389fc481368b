package check

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/tidwall/btree"

	"github.com/reckon-bench/reckon/reckon/history"
)

// porcupineSays asks porcupine whether the operations are linearizable as one store.
func porcupineSays(h *history.History, limit time.Duration) porcupine.CheckResult {
	var in []porcupine.Operation
	for i := range h.Ops {
		o := &h.Ops[i]
		end := int64(o.Return)
		switch {
		case o.Outcome == history.Failed:
			continue
		case o.Outcome == history.Unknown:
			end = 1 << 62
		}
		in = append(in, porcupine.Operation{Input: o, Call: int64(o.Call), Return: end})
	}
	return porcupine.CheckOperationsTimeout(porcupine.Model{
		Init:  func() any { return state{1, &btree.Map[string, history.KV]{}} },
		Step:  func(before, input, _ any) (bool, any) { return before.(state).step(input.(*history.Op)) },
		Equal: func(a, b any) bool { return a.(state).equal(b.(state)) },
	}, in, limit)
}

// A state is a store as porcupine has it, which keeps many: they share what they have in common.
type state struct {
	revision int64
	keys     *btree.Map[string, history.KV]
}

// step carries out the operation on a model that holds the groups of keys that it concerns.
func (s state) step(o *history.Op) (bool, any) {
	revision := s.revision + 1
	if o.Outcome == history.OK {
		if revision = o.Store; revision != s.revision && (o.Kind == history.Read || o.Revision == 0) || o.Revision != 0 && o.Kind == history.Write && revision != s.revision+1 {
			return false, s
		}
	}
	m := &model{revision: s.revision, keys: map[string]history.KV{}}
	about := []string{o.Key}
	if o.Txn != nil {
		about = nil
		for _, a := range slices.Concat(o.Txn.Then, o.Txn.Else) {
			about = append(about, a.Key)
		}
	}
	for _, key := range about {
		group := key[:strings.IndexByte(key, '/')+1]
		s.keys.Ascend(group, func(k string, kv history.KV) bool {
			m.keys[k] = kv
			return strings.HasPrefix(k, group)
		})
	}
	was := maps.Clone(m.keys)
	if err := m.step(o, Placed{Action: wholeOp, Revision: revision}); err != nil && !strings.Contains(err.Error(), "shares") {
		return false, s
	}
	if maps.Equal(was, m.keys) {
		return true, state{m.revision, s.keys}
	}
	next := state{m.revision, s.keys.Copy()}
	for k := range was {
		next.keys.Delete(k)
	}
	for k, kv := range m.keys {
		next.keys.Set(k, kv)
	}
	return true, next
}

func (s state) equal(other state) bool {
	return s.revision == other.revision && slices.Equal(s.keys.Keys(), other.keys.Keys()) && slices.Equal(s.keys.Values(), other.keys.Values())
}

// Honest histories are valid, with and without the store's own account, and their certificates hold.
func TestRevisionsOfHonestStores(t *testing.T) {
	for seed := range uint64(300) {
		l := mixed{ops: 5 + int(seed), groups: 1 + int(seed%3), keys: 3, latency: 20, gap: 3, account: seed%2 == 0, hot: seed%5 == 0}
		if seed%4 < 2 {
			l.unknown = 100
			l.failed = 50
		}
		h := l.history(seed)
		r, c := Certify(h)
		if r.Verdict != Valid {
			require.False(t, l.account, "seed %d: %v, %v", seed, r, r.Evidence)
			require.NotEqual(t, Invalid, r.Verdict, "seed %d: %v, %v", seed, r, r.Evidence)
		}
		if r.Verdict != Valid {
			continue
		}
		err := c.Verify(h)
		require.NoError(t, err, "seed %d: the certificate does not hold", seed)
	}
}

// A history that was never written to a file has its long values unabridged. Its certificate holds all the same.
func TestCertificateWithLongValues(t *testing.T) {
	long := strings.Repeat("v", history.AbridgeOver+1)
	putIf := func(is string, held bool) *history.Txn {
		put := []history.Action{{Do: history.Put, Key: "k", Value: "new"}}
		txn := &history.Txn{If: []history.Compare{{Key: "k", What: history.ValueOf, Is: is, Value: long}}, Then: put}
		if held {
			txn.Held = true
			txn.Answers = []history.Answer{{}}
		}
		return txn
	}
	for name, second := range map[string]history.Op{
		"read":      {Kind: history.Read, Key: "k", Value: long, Created: 2, Revision: 2, Version: 1, Store: 2},
		"equal":     {Kind: history.Write, Txn: putIf("=", true), Revision: 3, Store: 3},
		"not equal": {Kind: history.Write, Txn: putIf("!=", false), Store: 2},
	} {
		h := &history.History{Ops: []history.Op{{Kind: history.Write, Key: "k", Value: long, Revision: 2, Store: 2}, second}}
		for i := range h.Ops {
			o := &h.Ops[i]
			o.Client = "c1"
			o.Outcome = history.OK
			o.Call = time.Duration(2*i) * time.Second
			o.Return = time.Duration(2*i+1) * time.Second
		}
		r, c := Certify(h)
		if r.Verdict != Valid {
			t.Fatalf("%s: %v", name, r)
		}
		if err := c.Verify(h); err != nil {
			t.Errorf("%s: the certificate does not hold: %v", name, err)
		}
	}
}

// A store that takes the else branch of a transaction without conditions is wrong.
func TestElseBranchWithoutConditions(t *testing.T) {
	get := []history.Action{{Do: history.Get, Key: "k"}}
	put := []history.Action{{Do: history.Put, Key: "k", Value: "v"}}
	txn := &history.Txn{Then: get, Else: put, Answers: []history.Answer{{}}}
	op := history.Op{Kind: history.Write, Txn: txn, Revision: 2, Store: 2, Client: "c1", Outcome: history.OK, Return: time.Second}
	if r, _ := Certify(&history.History{Ops: []history.Op{op}}); r.Verdict != Invalid {
		t.Errorf("got %v, want invalid", r)
	}
}

// lieAbout changes an answer of the history; it returns false where there is nothing to change.
func lieAbout(h *history.History, rng *rand.Rand) bool {
	for range 100 {
		o := &h.Ops[rng.IntN(len(h.Ops))]
		other := &h.Ops[rng.IntN(len(h.Ops))]
		switch {
		case o.Outcome != history.OK || other.Outcome != history.OK:
		case o.Txn != nil && rng.IntN(2) == 0:
			x := *o.Txn
			x.Answers = slices.Clone(x.Answers)
			a := &x.Answers[rng.IntN(len(x.Answers))]
			if len(a.Keys) == 0 {
				continue
			}
			a.Keys = slices.Clone(a.Keys)
			if rng.IntN(2) == 0 {
				a.Keys[0].Value = "v0"
			} else {
				a.Keys = a.Keys[1:]
			}
			o.Txn = &x
			return true
		case o.Kind == history.Read && o.Txn == nil && other.Kind == history.Read && other.Txn == nil && o.Value != other.Value:
			o.Value = other.Value
			o.Revision = other.Revision
			o.Version = other.Version
			o.Created = other.Created
			return true
		case rng.IntN(2) == 0:
			length := o.Return - o.Call
			o.Call = other.Call
			o.Return = o.Call + length
			return true
		}
	}
	return false
}

// Revisions agrees with porcupine on histories with a lie: what it calls valid is linearizable, and
// what it calls invalid is not. It also sees the numbers that answers have, which porcupine does here too.
func TestRevisionsAgreeWithPorcupine(t *testing.T) {
	verdicts := map[Verdict]int{}
	for seed := range uint64(2000) {
		l := mixed{ops: 4 + int(seed%12), groups: 1, keys: 2, latency: 20, gap: 4, account: false}
		if seed%3 == 0 {
			l.unknown = 150
			l.failed = 50
		}
		h := l.history(seed)
		rng := rand.New(rand.NewPCG(seed, 3))
		if seed%4 > 0 && !lieAbout(h, rng) {
			continue
		}
		r, c := Certify(h)
		verdicts[r.Verdict]++
		want := porcupineSays(h, 2*time.Second)
		switch {
		case r.Verdict == Valid && want == porcupine.Illegal, r.Verdict == Invalid && want == porcupine.Ok:
			for _, o := range h.Ops {
				t.Log(o.Store, o)
			}
			t.Fatalf("seed %d: porcupine says %v, and we %v", seed, want, r)
		case r.Verdict == Valid:
			err := c.Verify(h)
			require.NoError(t, err, "seed %d: the certificate does not hold", seed)
		}
	}
	assert.GreaterOrEqual(t, verdicts[Valid], 300, "too few of a kind")
	assert.GreaterOrEqual(t, verdicts[Invalid], 300, "too few of a kind")
	t.Log(verdicts)
}

// What a range of an older revision answers must be what there was then.
func TestRangesOfThePast(t *testing.T) {
	for _, c := range []struct {
		value    string
		modified int64
		want     Verdict
	}{{"a", 2, Valid}, {"b", 3, Invalid}} {
		op := func(n int, o history.Op) history.Op {
			o.Client = "c1"
			o.Process = 1
			o.Outcome = history.OK
			o.Due = time.Duration(n) * time.Second
			o.Call = time.Duration(n) * time.Second
			o.Return = time.Duration(n+1) * time.Second
			return o
		}
		h := &history.History{Ops: []history.Op{
			op(1, history.Op{Kind: history.Write, Key: "k", Value: "a", Revision: 2, Store: 2}),
			op(2, history.Op{Kind: history.Write, Key: "k", Value: "b", Revision: 3, Store: 3}),
			op(3, history.Op{Store: 3, Txn: &history.Txn{Held: true, Then: []history.Action{{Do: history.Get, Key: "k", At: 2}}, Answers: []history.Answer{
				{Count: 1, Keys: []history.KV{{Key: "k", Value: c.value, Created: 2, Modified: c.modified, Version: c.modified - 1}}},
			}}}),
		}}
		if r := Revisions(h); r.Verdict != c.want {
			t.Errorf("%s at revision 2: %v", c.value, r)
		}
	}
}
