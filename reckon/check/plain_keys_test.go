package check

import (
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// inTurn returns a history of acknowledged operations of one process, each after the previous one.
func inTurn(ops ...history.Op) *history.History {
	for i := range ops {
		o := &ops[i]
		o.Client = "c1"
		o.Member = "n1"
		o.Outcome = history.OK
		o.Call = time.Duration(2*i+1) * time.Second
		o.Due = o.Call
		o.Return = o.Call + time.Second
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
	leased := write("k/1", "b")
	deletion := write("k/1", "")
	leased.Lease = 7
	deletion.Delete = true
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
	put := history.Action{Do: history.Put, Key: "k/1", Value: "x"}
	otherBranch := txn(put)
	otherBranch.Txn.Held = true
	otherBranch.Key = "k/1"
	deletePrefix := func(prefix string) history.Op {
		return txn(history.Action{Do: history.Delete, Key: prefix, Prefix: true})
	}
	deleting := func(count int64) history.Op {
		o := deletePrefix("k/")
		o.Txn.Answers = []history.Answer{{Count: count}}
		return o
	}
	for other, tc := range map[string]struct {
		op          history.Op
		outcome     history.Outcome
		wantInvalid bool
	}{
		"a put in a transaction":     {txn(put), history.OK, false},
		"one of unknown outcome":     {otherBranch, history.Unknown, false},
		"one that failed":            {txn(put), history.Failed, true},
		"one in the other branch":    {otherBranch, history.OK, true},
		"a deletion of its prefix":   {deleting(1), history.OK, false},
		"one that deleted nothing":   {deleting(0), history.OK, true},
		"a deletion of a prefix k/1": {deletePrefix("k/1"), history.OK, false},
		"a lease":                    {leased, history.OK, false},
		"a leased write that failed": {leased, history.Failed, true},
		"a range":                    {txn(history.Action{Do: history.Get, Key: "k/", Prefix: true}), history.OK, true},
		"a deletion of another key":  {txn(history.Action{Do: history.Delete, Key: "k/"}), history.OK, true},
		"another prefix":             {deletePrefix("k/10"), history.OK, true},
	} {
		for name, b := range broken {
			t.Run(name+" after "+other, func(t *testing.T) {
				h := inTurn(append([]history.Op{tc.op}, b.ops...)...)
				h.Ops[0].Outcome = tc.outcome
				r := b.check(h)
				if got := strings.Contains(r.Detail, "; left out 1 key that"); got == tc.wantInvalid {
					t.Errorf("got the detail %q, want a count of one key: %t", r.Detail, !tc.wantInvalid)
				}
				if got := r.Verdict == Invalid; got != tc.wantInvalid {
					t.Errorf("got %v (%s), want invalid = %t", r.Verdict, r.Detail, tc.wantInvalid)
				}
			})
		}
	}
}
