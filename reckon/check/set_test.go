package check

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestSetLeavesOutKeysThatClientsDelete(t *testing.T) {
	h := &history.History{Ops: []history.Op{
		{Stage: history.Load, Kind: history.Write, Key: "e", Value: "x", Outcome: history.OK, Call: 1, Return: 2},
		{Stage: history.Load, Kind: history.Write, Key: "d", Value: "y", Outcome: history.OK, Call: 3, Return: 4},
		{Stage: history.Final, Client: "n1", Key: "e", Value: "x", Outcome: history.OK, Call: 7, Return: 8},
		{Stage: history.Final, Client: "n1", Key: "d", Outcome: history.OK, Call: 9, Return: 10},
	}}
	if got := Set(h, false); got.Verdict != Invalid {
		t.Errorf("a key that nobody deleted is gone: got %v, want invalid", got.Verdict)
	}
	h.Ops = append(h.Ops, history.Op{
		Stage: history.Load, Kind: history.Write, Delete: true, Key: "d", Outcome: history.OK, Call: 5, Return: 6,
	})
	if got := Set(h, false); got.Verdict != Valid {
		t.Errorf("a deleted key is gone: got %v, want valid: %s", got.Verdict, got.Detail)
	}
}
