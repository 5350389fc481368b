package check

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// ordered is a history of n writes of four clients to a store that counts them as a whole.
func ordered(n int) (h history.History) {
	for i := range n {
		at := time.Duration(i) * time.Millisecond
		h.Ops = append(h.Ops, history.Op{
			Client: "c1", Process: i % 4, Kind: history.Write, Key: "k", Value: string(rune('a' + i)),
			Due: at, Call: at, Return: at + 3*time.Millisecond, Outcome: history.OK, Revision: int64(i + 2),
		})
	}
	return h
}

// contradicts asks every pair of operations: the sweep computed another way.
func contradicts(h history.History) bool {
	for i, a := range h.Ops {
		for j, b := range h.Ops {
			if i == j || a.Outcome != history.OK || b.Outcome != history.OK || b.Kind != history.Write || a.Revision == 0 || b.Revision == 0 {
				continue
			}
			if a.Return < b.Call && a.Revision >= b.Revision || a.Kind == history.Write && a.Revision == b.Revision {
				return true
			}
		}
	}
	return false
}

func TestRevisionsAgainstTime(t *testing.T) {
	if r := checkRevisionOrder(new(ordered(50))); r != nil {
		t.Errorf("an honest history: %s", r.Detail)
	}
	rng := rand.New(rand.NewPCG(1, 2))
	found := 0
	clean := 0
	for range 3000 {
		h := ordered(12)
		for range rng.IntN(3) {
			o := &h.Ops[rng.IntN(len(h.Ops))]
			switch rng.IntN(5) {
			case 0:
				o.Revision += int64(rng.IntN(7)) - 3
			case 1:
				o.Kind = history.Read
			case 2:
				o.Outcome = history.Unknown
			case 3:
				o.Return += time.Duration(rng.IntN(9)) * time.Millisecond
			case 4:
				o.Revision = 0
			}
		}
		r := checkRevisionOrder(&h)
		if got, want := r != nil, contradicts(h); got != want {
			t.Fatalf("found %v, want %v: %v", got, want, h.Ops)
		}
		if r != nil {
			found++
			if !contradicts(history.History{Ops: r.Evidence}) {
				t.Fatalf("the evidence proves nothing: %v", r.Evidence)
			}
		} else {
			clean++
		}
	}
	assert.GreaterOrEqual(t, found, 100, "%d histories contradict time, and %d do not", found, clean)
	assert.GreaterOrEqual(t, clean, 100, "%d histories contradict time, and %d do not", found, clean)
}

// The case that was found: 300 had been acknowledged before the write was called that got 203.
func TestRevisionBeforeOneThatWasAcknowledged(t *testing.T) {
	h := ordered(2)
	h.Ops[0].Revision = 300
	h.Ops[1].Revision = 203
	h.Ops[1].Call, h.Ops[1].Return = h.Ops[0].Return+1, h.Ops[0].Return+2
	r := DurableInOrder(&h)
	assert.Equal(t, Invalid, r.Verdict, "%v", r)
	assert.Len(t, r.Evidence, 2, "%v", r)
	if r := Durable(&h); r.Verdict == Invalid {
		t.Errorf("revisions that are not global are in no order: %v", r)
	}
}

// A value that was written again after its first write had failed, or was not answered, is of the second.
func TestRevisionsOfARepeatedValue(t *testing.T) {
	for _, first := range []history.Outcome{history.Failed, history.Unknown} {
		h := &history.History{Ops: []history.Op{
			{Client: "c1", Kind: history.Write, Key: "a", Value: "x", Call: 10, Return: 20, Outcome: first},
			{Client: "c1", Process: 1, Kind: history.Write, Key: "a", Value: "x", Call: 30, Return: 40, Outcome: history.OK, Revision: 2, Store: 2},
			{Client: "c1", Process: 1, Kind: history.Read, Key: "a", Value: "x", Call: 50, Return: 60, Outcome: history.OK, Revision: 2, Store: 2, Version: 1, Created: 2},
		}}
		if r := Revisions(h); r.Verdict != Valid {
			t.Errorf("after a write that was %v: %v, %s", first, r.Verdict, r.Detail)
		}
		h.Ops[1].Value = "y"
		if r := Revisions(h); r.Verdict != Invalid {
			t.Errorf("read after it was overwritten, after a write that was %v: %v, %s", first, r.Verdict, r.Detail)
		}
	}
}

// A script may put one value to several keys. The keys tell its unacknowledged writes apart.
func TestRevisionsOfOneValueInTwoKeys(t *testing.T) {
	h := &history.History{Ops: []history.Op{
		{Client: "c1", Kind: history.Write, Key: "a", Value: "{}", Call: 10, Return: 20, Outcome: history.Failed},
		{Client: "c2", Kind: history.Write, Key: "b", Value: "{}", Call: 30, Return: 40, Outcome: history.Unknown},
		{
			Client: "c3", Kind: history.Read, Key: "b", Value: "{}", Call: 50, Return: 60, Outcome: history.OK,
			Revision: 2, Store: 2, Version: 1, Created: 2,
		},
	}}
	if r := Revisions(h); r.Verdict != Valid {
		t.Errorf("the write of unknown outcome took effect: %v, %s", r.Verdict, r.Detail)
	}
	h.Ops[2].Key = "a"
	if r := Revisions(h); r.Verdict != Invalid {
		t.Errorf("the write that failed took effect: %v, %s", r.Verdict, r.Detail)
	}
	h.Ops[1].Key = "a"
	if r := Revisions(h); r.Verdict != Unknown {
		t.Errorf("either write may have taken effect: %v, %s", r.Verdict, r.Detail)
	}
}

// A load driver that stood still records an operation as it was planned: without the revision that it compared.
func TestRevisionsOfAnAbandonedComparison(t *testing.T) {
	for compared, want := range map[int64]Verdict{history.LastSeen: Valid, 2: Valid, 1: Invalid} {
		swap := &history.Txn{
			If:   []history.Compare{{Key: "a", What: history.ModifiedOf, Is: "=", Number: compared}},
			Then: []history.Action{{Do: history.Put, Key: "a", Value: "y"}},
		}
		h := &history.History{
			Ops: []history.Op{
				{Client: "c1", Kind: history.Write, Key: "a", Value: "x", Call: 1, Return: 2, Outcome: history.OK, Revision: 2, Store: 2},
				{Client: "c1", Kind: history.Write, Key: "a", Txn: swap, Call: 3, Return: 4, Outcome: history.Unknown},
			},
			Changes: []history.Change{{Key: "a", Value: "x", Revision: 2}, {Key: "a", Value: "y", Revision: 3}},
			Events:  []history.Event{history.NewCollected("n1", 2, 3), history.NewPhase("done")},
		}
		if r := Revisions(h); r.Verdict != want {
			t.Errorf("compared with %d: %v, want %v: %s", compared, r.Verdict, want, r.Detail)
		}
	}
}
