package check

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// What a read answers about its key's creation is held against the store's own account.
func TestDurableHoldsCreation(t *testing.T) {
	h := &history.History{
		Ops: []history.Op{
			{Stage: history.Load, Client: "c1", Kind: history.Write, Key: "k", Value: "a", Return: 10, Outcome: history.OK, Revision: 2},
			{Stage: history.Load, Client: "c2", Key: "k", Value: "a", Call: 20, Return: 30, Outcome: history.OK, Revision: 2, Version: 1, Created: 2},
		},
		Changes: []history.Change{{Revision: 2, Version: 1, Created: 2, Key: "k", Value: "a", Member: "n1"}},
	}
	if r := Durable(h); r.Verdict == Invalid {
		t.Fatal(r.Detail)
	}
	h.Ops[1].Created = 1
	r := Durable(h)
	assert.Equal(t, Invalid, r.Verdict)
	assert.Contains(t, r.Detail, "created at revision 1")
}

func TestDurableNamesAnInterruptionOfThePreload(t *testing.T) {
	h := &history.History{
		Ops:    []history.Op{{Stage: history.Preload, Kind: history.Write, Key: "k", Value: "v", Outcome: history.OK}},
		Events: []history.Event{history.NewPhase("preload"), history.NewInterrupted("before the load, by a signal")},
	}
	r := Durable(h)
	assert.Equal(t, Unknown, r.Verdict)
	assert.Contains(t, r.Detail, "interrupted")
}
