package check

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// inTurn returns a history of acknowledged operations of one process, each after the previous one.
func inTurn(ops ...history.Op) *history.History {
	for i := range ops {
		o := &ops[i]
		o.Client, o.Member, o.Outcome = "c1", "n1", history.OK
		o.Call = time.Duration(2*i+1) * time.Second
		o.Due, o.Return = o.Call, o.Call+time.Second
	}
	return &history.History{Ops: ops}
}

func TestChecksOfPlainWritesLeaveOtherKeysAlone(t *testing.T) {
	write := func(key, value string) history.Op {
		return history.Op{Stage: history.Load, Kind: history.Write, Key: key, Value: value}
	}
	read := func(key, value string) history.Op { return history.Op{Stage: history.Load, Key: key, Value: value} }
	final := func(key, value string) history.Op { return history.Op{Stage: history.Final, Key: key, Value: value} }
	txn := func(a history.Action) history.Op {
		return history.Op{Stage: history.Load, Kind: history.Write, Txn: &history.Txn{Else: []history.Action{a}}}
	}
	leased, deletion := write("k/1", "b"), write("k/1", "")
	leased.Lease, deletion.Delete = 7, true
	set := func(h *history.History) Result { return Set(h, false) }
	sessions := func(h *history.History) Result { return Sessions(h, false) }
	// Each history breaks its check, unless something else may have changed k/1.
	broken := map[string]struct {
		check func(*history.History) Result
		ops   []history.Op
	}{
		"set":             {set, []history.Op{write("k/1", "a"), final("k/1", "")}},
		"lost-update":     {LostUpdate, []history.Op{write("k/1", "a"), final("k/1", "")}},
		"sessions":        {sessions, []history.Op{write("k/1", "a"), read("k/1", "")}},
		"no-thin-air":     {NoThinAir, []history.Op{write("k/1", "a"), final("k/1", "x")}},
		"no-resurrection": {NoResurrection, []history.Op{write("k/1", "a"), deletion, read("k/1", ""), final("k/1", "a")}},
	}
	for other, tc := range map[string]struct {
		op          history.Op
		wantInvalid bool
	}{
		"a put in a transaction":     {txn(history.Action{Do: history.Put, Key: "k/1", Value: "x"}), false},
		"a deletion of its prefix":   {txn(history.Action{Do: history.Delete, Key: "k/", Prefix: true}), false},
		"a deletion of a prefix k/1": {txn(history.Action{Do: history.Delete, Key: "k/1", Prefix: true}), false},
		"a lease":                    {leased, false},
		"a range":                    {txn(history.Action{Do: history.Get, Key: "k/", Prefix: true}), true},
		"a deletion of another key":  {txn(history.Action{Do: history.Delete, Key: "k/"}), true},
		"another prefix":             {txn(history.Action{Do: history.Delete, Key: "k/10", Prefix: true}), true},
	} {
		for name, b := range broken {
			t.Run(name+" after "+other, func(t *testing.T) {
				r := b.check(inTurn(append([]history.Op{tc.op}, b.ops...)...))
				if got := r.Verdict == Invalid; got != tc.wantInvalid {
					t.Errorf("got %v (%s), want invalid = %t", r.Verdict, r.Detail, tc.wantInvalid)
				}
			})
		}
	}
}
