package validity

import (
	"fmt"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

// editing returns an edit of the first operation.
func editing(edit func(*history.Op)) func(*testRun) { return func(x *testRun) { edit(&x.Ops[0]) } }

func TestTimesAndFieldsOfAnOperation(t *testing.T) {
	type op = history.Op
	valid := func() *testRun {
		x := newRun()
		x.Ops = []op{{
			Client: "c1", Via: "n1", Member: "n1", Key: "k", Value: "a", Outcome: history.OK,
			Due: sec(10), Call: sec(10), Return: sec(11), Revision: 2, Version: 1, Created: 2, Store: 2,
		}}
		return x
	}
	timed := func(stage history.Stage, due, call, returned float64) func(*testRun) {
		return editing(func(o *op) {
			o.Stage = stage
			o.Due = sec(due)
			o.Call = sec(call)
			o.Return = sec(returned)
		})
	}
	from := func(client string) func(*testRun) { return editing(func(o *op) { o.Client = client }) }
	fail := editing(func(o *op) {
		o.Outcome = history.Failed
		o.Error = "no"
		o.Value = ""
		o.Revision = 0
		o.Version = 0
		o.Created = 0
		o.Store = 0
	})
	write := editing(func(o *op) {
		o.Kind = history.Write
		o.Version = 0
		o.Created = 0
	})
	noRevision := editing(func(o *op) {
		o.Revision = 0
		o.Version = 0
		o.Created = 0
		o.Store = 0
	})
	expectEdits(t, (*validator).checkTimes, valid, []editCase{
		{"no latency", timed(history.Load, 10, 10, 10), ""},
		{"a return before the call", timed(history.Load, 10, 11, 10.5), "returned before"},
		{"a call before it is due", timed(history.Load, 12, 11, 13), "before it was due"},
		{"a client program's clock", together(timed(history.Load, 12, 11, 13), useClientProgram), ""},
		{"the longest operation", timed(history.Load, 20, 30, 37), ""},
		{"a longer one", timed(history.Load, 10, 10, 17.5), "took 7.5s"},
		{"before the load", timed(history.Load, 9, 10, 11), "outside it"},
		{"after the load", timed(history.Load, 30, 31, 37.5), "outside it"},
		{"a late probe", timed(history.Probing, 39, 46, 47), ""},
		{"a later probe", timed(history.Probing, 20, 27.5, 28), "took 8s"},
		{"a probe after its phase", timed(history.Probing, 41, 41, 47.5), "outside it"},
		{"a final read", together(timed(history.Final, 40, 40, 42), from("n1")), ""},
		{"a final read elsewhere", together(timed(history.Final, 40, 40, 42), from("n2")), "answered by n1"},
		{"a success with an error", editing(func(o *op) { o.Error = "no" }), "with the error"},
		{"a failure", fail, ""},
		{"a read of unknown outcome", together(fail, editing(func(o *op) { o.Outcome = history.Unknown })),
			"has failed"},
		{"a failure with a value", together(fail, editing(func(o *op) { o.Value = "a" })), "has an answer"},
		{"a failure with a version", together(fail, editing(func(o *op) { o.Version = 1 })), "has an answer"},
		{"a failed write", together(fail, write, editing(func(o *op) { o.Value = "a" })), ""},
		{"a failed write with a revision", together(fail, write, editing(func(o *op) { o.Revision = 2 })),
			"has an answer"},
		{"a failure at another member", together(fail, editing(func(o *op) { o.Via = "n2" })), ""},
		{"a deletion", together(write, editing(func(o *op) {
			o.Delete = true
			o.Value = ""
			o.Revision = 0
		})), ""},
		{"a deletion with a value", together(write, editing(func(o *op) { o.Delete = true })), "deletes its key"},
		{"an unobserved read", editing(func(o *op) { o.Unobserved = true }), "is marked"},
		{"one of a client program", together(useClientProgram, editing(func(o *op) { o.Unobserved = true })), ""},
		{"an unobserved write", together(write, useClientProgram, editing(func(o *op) { o.Unobserved = true })),
			"is marked"},
		{"an unknown recipient", editing(func(o *op) { o.Via = "n9" }), "sent through n9"},
		{"another recipient", editing(func(o *op) { o.Via = "n2" }), `and answered by "n1"`},
		{"no member", editing(func(o *op) { o.Member = "" }), ""},
		{"a missing key", editing(func(o *op) {
			o.Value = ""
			o.Revision = 0
			o.Version = 0
			o.Created = 0
		}), ""},
		{"no creation from a client program", together(useClientProgram, editing(func(o *op) { o.Created = 0 })), ""},
		{"a write of no value without a revision", together(write, noRevision, editing(func(o *op) { o.Value = "" })),
			"without a revision or version"},
		{"a lease outside the load", together(timed(history.Preload, 6, 6, 7), editing(func(o *op) { o.Lease = 1 })),
			"no plain"},
		{"no version", editing(func(o *op) {
			o.Version = 0
			o.Created = 0
		}), "without a revision or version"},
		{"a write without a revision", together(write, noRevision), "without a revision or version"},
		{"one of a client program", together(write, noRevision, useClientProgram), ""},
		{"a write at the first revision", together(write, editing(func(o *op) { o.Revision = 1 })), ""},
		{"a write with a version", together(write, editing(func(o *op) { o.Version = 1 })), "and version 1"},
		{"a negative version", editing(func(o *op) { o.Version = -1 }), "and version -1"},
		{"a store behind the key", editing(func(o *op) { o.Store = 1 }), "too low"},
		{"a failure with the store's revision", together(fail, editing(func(o *op) { o.Store = 1 })), "has an answer"},
		{"a missing key with a revision", editing(func(o *op) {
			o.Value = ""
			o.Version = 0
			o.Created = 0
		}),
			"read none"},
		{"an empty value", editing(func(o *op) { o.Value = "" }), ""},
		{"a range with a revision", editing(func(o *op) {
			o.Key = ""
			o.Value = ""
			o.Version = 0
			o.Created = 0
			o.Txn = &history.Txn{Then: []history.Action{{Do: history.Get}}}
		}), "read none"},
		{"no creation", editing(func(o *op) { o.Created = 0 }), "creation"},
		{"a negative creation", editing(func(o *op) { o.Created = -1 }), "creation"},
		{"a creation after the change", editing(func(o *op) { o.Created = 3 }), "creation"},
	})
}

func TestFieldsOfLeasesLocksAndTransactions(t *testing.T) {
	type op = history.Op
	const w, ok = history.Write, history.OK
	get := []history.Action{{Do: history.Get}}
	txn := func(kind history.Kind, a history.Action) op {
		return op{Kind: kind, Txn: &history.Txn{Else: []history.Action{a}}}
	}
	compare := func(c history.Compare) op { return op{Txn: &history.Txn{If: []history.Compare{c}}} }
	for _, tc := range []struct {
		op   op
		want string
	}{
		{op{Stage: history.Final}, ""},
		{op{Stage: history.Final, Serializable: true}, "no plain"},
		{op{Stage: history.Final, Lease: 1}, "no plain"},
		{op{Stage: history.Final, Lock: "l"}, "no plain"},
		{op{Stage: history.Final, Delete: true}, "no plain"},
		{op{Stage: history.Final, Txn: &history.Txn{}}, "no plain"},
		{op{Kind: w, Verb: history.Grant, Lease: 1, TTL: 2, Key: "k"}, ""},
		{op{Kind: w, Verb: history.Grant, Lease: 1}, "time to live"},
		{op{Kind: w, Verb: history.Grant, Lease: 1, TTL: -1}, "time to live"},
		{op{Kind: w, Verb: history.KeepAlive, Lease: 1}, ""},
		{op{Kind: w, Verb: history.KeepAlive, Lease: 1, Outcome: ok}, "time to live"},
		{op{Kind: w, Verb: history.Revoke, Lease: 1, Outcome: ok, Lapsed: 1}, ""},
		{op{Kind: w, Verb: history.Revoke, Lease: 1, Lapsed: -1}, "lapsed"},
		{op{Lapsed: 1}, "lapsed"},
		{op{Kind: w, Verb: history.Revoke}, "about a lease"},
		{op{Verb: history.Revoke, Lease: 1}, "about a lease"},
		{op{Kind: w, Verb: history.Revoke, Lease: 1, Key: "k"}, "about a lease"},
		{op{Kind: w, Verb: history.Revoke, Lease: 1, Revision: 2}, "about a lease"},
		{op{Lock: "l", Paused: 1, Queued: 1, Waited: 2, Call: 4, Return: 7}, ""},
		{op{Lock: "l", Queued: 2, Waited: 2, Call: 4, Return: 7}, "waited"},
		{op{Lock: "l", Queued: -1}, "waited"},
		{op{Lock: "l", LockMissed: true, Outcome: history.Failed}, ""},
		{op{Lock: "l", LockMissed: true, Outcome: history.OK}, "missed"},
		{op{LockMissed: true, Outcome: history.Failed}, "missed"},
		{op{Waited: 1, Return: 7}, "waited"},
		{op{Paused: 1}, "stood still"},
		{op{Outcome: ok, Txn: &history.Txn{Then: get, Held: true}}, ""},
		{op{Txn: &history.Txn{Then: get, Held: true}}, "another operation"},
		{op{Txn: &history.Txn{Then: get, Answers: make([]history.Answer, 1)}}, "another operation"},
		{op{Txn: &history.Txn{Then: get}, Key: "k"}, "another operation"},
		{op{Txn: &history.Txn{Then: get}, Version: 1}, "another operation"},
		{op{Txn: &history.Txn{Then: get}, Kind: w}, "another operation"},
		{txn(w, history.Action{Do: history.Put, Value: "a", Lease: 1}), ""},
		{txn(w, history.Action{Do: history.Put, Limit: 1}), "another kind"},
		{txn(w, history.Action{Do: history.Put, Start: "a"}), "another kind"},
		{txn(history.Read, history.Action{Do: history.Get, At: 1}), ""},
		{txn(history.Read, history.Action{Do: history.Get, Lease: 1}), "another kind"},
		{txn(w, history.Action{Do: history.Delete}), ""},
		{txn(w, history.Action{Do: history.Delete, At: 1}), "another kind"},
		{compare(history.Compare{What: history.ValueOf, Value: "a"}), ""},
		{compare(history.Compare{What: history.ValueOf, Number: 1}), "another kind"},
		{compare(history.Compare{What: history.VersionOf, Value: "a"}), "another kind"},
	} {
		expectPart(t, fmt.Sprintf("%#v", tc.op), extendedFieldError(&tc.op), tc.want)
	}
}

func TestProcessesAreSequential(t *testing.T) {
	valid := func() *testRun {
		x := newRun()
		x.Ops = []history.Op{
			{Client: "c2", Process: 3, Outcome: history.OK, Call: 1, Return: 2},
			{Client: "c2", Process: 3, Outcome: history.OK, Call: 3, Return: 4},
			{Client: "c2", Process: 3, Outcome: history.Unknown, Call: 4, Return: 4},
		}
		return x
	}
	as := func(stage history.Stage, client string, process int) func(*testRun) {
		return editing(func(o *history.Op) {
			o.Stage = stage
			o.Client = client
			o.Process = process
		})
	}
	expectEdits(t, (*validator).checkProcesses, valid, []editCase{
		{"an overlap", editing(func(o *history.Op) { o.Return = 4 }), "two things at once"},
		{"an unknown outcome", editing(func(o *history.Op) { o.Outcome = history.Unknown }), "goes on after"},
		{"the first process", as(history.Load, "c1", 0), ""},
		{"another client's process", as(history.Load, "c1", 1), "process 1 is none of c1"},
		{"the same in the preload", as(history.Preload, "c1", 1), "process 1 is none of c1"},
		{"the same in a simulation", together(as(history.Load, "c1", 1), simulate), ""},
		{"an unknown client", as(history.Load, "c9", 1), ""},
		{"a negative process", as(history.Final, "n1", -1), "is none of"},
		{"a probe", as(history.Probing, "c2", history.ProbeProcess), ""},
		{"a probe with a process of the load", as(history.Probing, "c1", 0), "is none of"},
	})
}

func TestSessionLapsesAfterItsGrant(t *testing.T) {
	for lapsed, want := range map[float64]string{6: "", 6.5: "gave lease 7 up 1.5s before"} {
		x := newRun()
		x.Ops = []history.Op{
			{Verb: history.Grant, Lease: 7, Call: sec(12)}, {Verb: history.Grant, Lease: 7, Call: sec(10)},
			{Verb: history.Grant, Lease: 7, Call: sec(13)}, {Lease: 7, Call: sec(1)},
			{Verb: history.Revoke, Lease: 7, Call: sec(15), Lapsed: sec(lapsed)},
		}
		x.expectCheck(t, fmt.Sprint("lapsed for ", lapsed), (*validator).checkLapses, want)
	}
}

func TestNothingIsSeenBeforeItsWrite(t *testing.T) {
	valid := func() *testRun {
		x := newRun()
		x.Ops = []history.Op{
			{Kind: history.Write, Key: "k", Value: "a", Outcome: history.OK, Revision: 5, Call: sec(12),
				Return: sec(13)},
			{Key: "k", Value: "a", Outcome: history.OK, Revision: 5, Call: sec(14), Return: sec(15)},
			{Kind: history.Write, Key: "k", Value: "b", Call: sec(20), Return: sec(21)},
		}
		x.Notices = []history.Notice{{At: sec(12), Store: 5}, {At: sec(11), Store: 4}}
		return x
	}
	early := func(x *testRun) { x.Notices[0].At = sec(11) }
	expectEdits(t, (*validator).checkClocks, valid, []editCase{
		{"a read", func(x *testRun) {
			x.Ops[1].Call = sec(9)
			x.Ops[1].Return = sec(10)
		}, "had returned 2s before"},
		{"a notice", early, "came 1s before"},
		{"an informer that lists again", func(x *testRun) { useFronts(x); x.Notices[1].Compacted = 5 }, ""},
		{"one that lists too early", func(x *testRun) { useFronts(x); x.Notices[1].Compacted = 6 }, "revision 5"},
		{"a reused revision", together(early, adding(20, history.NewSalvaged("n1", 2))), ""},
	})
}
