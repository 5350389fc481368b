package check

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

// The cluster is rebuilt from revision 2 at 10 ms.
func TestHistoryBeforeARebuild(t *testing.T) {
	h := historyOf(t, `c1/0 write k=a [1,10] ok; c1/1 write k=b [9,11] ok; c1/2 read k -> a [9,11] ok
		c1/3 write k=c [9,11] failed; c1/4 write k=d [10,11] ok`)
	h.Notices = []history.Notice{{At: 9 * milli}, {At: 10 * milli}}
	h.Changes = []history.Change{{Revision: 2}, {Revision: 3}}
	h.Events = []history.Event{{At: 9 * milli}, {At: 10 * milli}}
	before := beforeSalvage(h, []history.Event{history.NewSalvaged("n1", 2).When(10 * milli)})
	var got []history.Outcome
	for _, o := range before.Ops {
		got = append(got, o.Outcome)
	}
	expectEqual(t, "outcomes", got, []history.Outcome{history.OK, history.Unknown, history.Failed, history.Failed})
	expectEqual(t, "changes", before.Changes, h.Changes[:1])
	expectEqual(t, "events", before.Events, h.Events[:1])
	expectEqual(t, "notices", before.Notices, h.Notices[:1])
}

func TestWritesLostInARebuild(t *testing.T) {
	txn := func(do history.Do, value string) *history.Txn {
		return &history.Txn{Held: true, Then: []history.Action{{Do: do, Key: "k", Value: value}}}
	}
	type counts struct{ kept, lost, unplaced int }
	for _, tc := range []struct {
		name string
		op   history.Op
		want counts
	}{
		{"acknowledged at the rebuild", history.Op{Value: "x", Revision: 3, Return: 10}, counts{lost: 1}},
		{"acknowledged after it", history.Op{Value: "x", Revision: 3, Return: 11}, counts{kept: 1}},
		{"without a revision", history.Op{Value: "x", Return: 10}, counts{unplaced: 1}},
		{"a deletion of nothing", history.Op{Delete: true, Store: 3}, counts{}},
		{"a lost transaction", history.Op{Txn: txn(history.Put, "x"), Revision: 3}, counts{lost: 1}},
		{"a surviving transaction", history.Op{Txn: txn(history.Put, "a"), Revision: 3}, counts{kept: 1}},
	} {
		tc.op.Kind = history.Write
		tc.op.Key = "k"
		tc.op.Outcome = history.OK
		h := &history.History{Ops: []history.Op{tc.op}, Changes: []history.Change{{Key: "k", Value: "a"}}}
		rest, lost, unplaced := withoutLostWrites(h, []history.Event{history.NewSalvaged("n1", 2).When(10)})
		expectEqual(t, tc.name, counts{len(rest.Ops), lost, unplaced}, tc.want)
	}
}

// The cluster is rebuilt from revision 2 at 10. Its change log has the value a, but not x.
func TestReadsLostInARebuild(t *testing.T) {
	type counts struct{ kept, unplaced int }
	for _, tc := range []struct {
		name string
		op   history.Op
		want counts
	}{
		{"a lost value", history.Op{Value: "x", Revision: 3, Store: 3, Return: 10}, counts{}},
		{"a surviving value", history.Op{Value: "a", Revision: 3, Store: 3}, counts{kept: 1}},
		{"a surviving revision", history.Op{Value: "x", Revision: 2, Store: 3}, counts{kept: 1}},
		{"no revision", history.Op{Value: "x"}, counts{unplaced: 1}},
		{"no value", history.Op{}, counts{kept: 1}},
		{"an unobserved value", history.Op{Value: "x", Unobserved: true}, counts{kept: 1}},
		{"a probe", history.Op{Value: "x", Stage: history.Probing}, counts{kept: 1}},
		{"a transaction", history.Op{Value: "x", Txn: &history.Txn{}}, counts{kept: 1}},
	} {
		tc.op.Key = "k"
		tc.op.Outcome = history.OK
		h := &history.History{Ops: []history.Op{tc.op}, Changes: []history.Change{{Key: "k", Value: "a"}}}
		rest, _, unplaced := withoutLostWrites(h, []history.Event{history.NewSalvaged("n1", 2).When(10)})
		expectEqual(t, tc.name, counts{len(rest.Ops), unplaced}, tc.want)
	}
}
