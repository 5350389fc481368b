package validity

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func causeOf(d Defect) string {
	switch {
	case d.Record:
		return "record"
	case d.Finding != "":
		return "store"
	}
	return "harness"
}

func causesOf(defects []Defect) (all []string) {
	for _, d := range defects {
		all = append(all, causeOf(d))
	}
	return slices.Compact(all)
}

// Only what a store cannot cause may count as a damaged record, and only what nothing else can cause is the store's.
func TestCausesOfDefects(t *testing.T) {
	type op = history.Op
	read := func(edit func(*op)) func(*testRun) {
		return func(x *testRun) {
			o := op{
				Client: "c1", Via: "n1", Member: "n1", Key: "k", Value: "a", Outcome: history.OK,
				Due: sec(10), Call: sec(10), Return: sec(11), Revision: 2, Version: 1, Created: 2, Store: 2,
			}
			edit(&o)
			x.Ops = []op{o}
		}
	}
	lostProbe := read(func(o *op) {
		o.Stage = history.Probing
		o.Kind = history.Write
		o.Key = history.ServingKey
		o.Call = sec(33)
	})
	n3Behind := func(x *testRun) {
		x.System = hashingStore{}
		for node, revision := range map[string]int64{"n1": 5, "n2": 5, "n3": 4} {
			x.add(42, history.NewHash(node, revision, 1))
		}
	}
	grant := func(x *testRun) {
		planned := op{Kind: history.Write, Verb: history.Grant, Lease: 1, TTL: 3}
		x.use(fixedLoad{planned})
		planned.Client = "c1"
		planned.Outcome = history.OK
		planned.TTL = 0
		planned.Due = sec(10)
		planned.Call = sec(10)
		planned.Return = sec(11)
		x.Ops = []op{planned}
	}
	checkGrant := func(r *validator) {
		r.checkClientOps("c1", []sentOp{{}}, r.plannedTasks(0))
		r.checkTimes()
	}
	loadAt4 := read(func(o *op) { o.Store = 4 })
	times := (*validator).checkTimes
	log := (*validator).checkChangeLog
	hashes := (*validator).checkHashes
	for _, tc := range []struct {
		name  string
		edit  func(*testRun)
		check func(*validator)
		want  string
	}{
		{"an answer beyond the log", read(func(o *op) { o.Store = 9 }), log, "store"},
		{"a version that jumps", func(x *testRun) { x.Changes[0].Version = 7 }, log, "store"},
		{"a log that lacks a line", setting(history.Collected, "n1", "changes", 6), log, "record"},
		{"a lost probe", lostProbe, func(r *validator) { r.checkServingKey(&r.history.Ops[0]) }, "store"},
		{"a store behind its key", read(func(o *op) { o.Store = 1 }), times, "store"},
		{"that from a client program",
			together(read(func(o *op) { o.Version = -1 }), useClientProgram), times, "record"},
		{"a return before the call", read(func(o *op) { o.Return = sec(9) }), times, "record"},
		{"that with a wrong answer", read(func(o *op) {
			o.Return = sec(9)
			o.Store = 1
		}), times, "record"},
		{"a lease without its TTL", grant, checkGrant, "harness"},
		{"a node behind the load", together(n3Behind, read(func(o *op) { o.Store = 5 })), hashes, "store"},
		{"a diverged node that is behind",
			together(n3Behind, loadAt4, setting(history.Hash, "n2", "hash", 2)), hashes, "store"},
		{"a node behind a later change", together(n3Behind, loadAt4), hashes, "harness"},
	} {
		x := loggedRun()
		tc.edit(x)
		r := x.validator()
		tc.check(r)
		if got := causesOf(r.defects()); !slices.Equal(got, []string{tc.want}) {
			t.Errorf("%s: got %q, want %s: %v", tc.name, got, tc.want, r.defects())
		}
	}
}

func TestManyFindingsHideNoDamagedRecord(t *testing.T) {
	r := newRun().validator()
	for range 2 * maxListedDefects {
		r.storeDefect(Answers, "n1 answered alone", "why")
	}
	r.recordDefect(Answers, "a dead node answered")
	if got, want := causesOf(r.defects()), []string{"store", "record"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
