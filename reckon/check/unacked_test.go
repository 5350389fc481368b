package check

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestKeysThatAnUnknownWriteMayChange(t *testing.T) {
	txn := func(a history.Action) history.Op { return history.Op{Txn: &history.Txn{Else: []history.Action{a}}} }
	deleteAll := txn(history.Action{Do: history.Delete, Key: "ab", Prefix: true})
	for _, tc := range []struct {
		op     history.Op
		key    string
		prefix bool
		want   bool
	}{
		{history.Op{Key: "ab"}, "ab", false, true},
		{history.Op{Key: "ab"}, "a", true, true},
		{history.Op{Key: "ab"}, "a", false, false},
		{history.Op{Key: "ab"}, "b", true, false},
		{deleteAll, "abc", false, true},
		{deleteAll, "a", true, true},
		{deleteAll, "a", false, false},
		{deleteAll, "b", true, false},
		{txn(history.Action{Do: history.Put, Key: "ab"}), "ab", false, true},
		{txn(history.Action{Do: history.Put, Key: "ab"}), "abc", false, false},
		{txn(history.Action{Do: history.Get, Key: "ab"}), "ab", false, false},
	} {
		u := newUnackedWrites()
		tc.op.Call = 5
		u.add(&tc.op, 0)
		got := [3]bool{
			mayWrite(&tc.op, tc.key, tc.prefix), u.mayHaveChanged(tc.key, tc.prefix, 5),
			u.mayHaveChanged(tc.key, tc.prefix, 4),
		}
		expectEqual(t, tc, got, [3]bool{tc.want, tc.want, false})
	}
}

func TestLeaseMayExplainAMissingKey(t *testing.T) {
	for _, tc := range []struct {
		name, text string
		lease      int64
		want       Verdict
	}{
		{"no lease", "c1/0 write k=a [1,2] ok @2", 0, Invalid},
		{"a lease", "c1/0 write k=a [1,2] ok @2", 7, Unknown},
		{"a failed write with a lease", "c1/0 write k=b [1,2] failed; c1/1 write k=a [1,2] ok @2", 7, Unknown},
		{"a failed write without one", "c1/0 write k=b [1,2] failed; c1/1 write k=a [1,2] ok @2", 0, Invalid},
	} {
		h := withStoreRevisions(historyOf(t, tc.text+"; c1/2 read k -> none [5,6] ok"))
		h.Ops[0].Lease, h.Ops[len(h.Ops)-1].Store = tc.lease, 3
		r := Revisions(h)
		expectResult(t, tc.name, &r, tc.want, "")
	}
}

func TestChangesThatNoOperationExplains(t *testing.T) {
	const first = "c1/0 write k=a [1,2] ok @2; change k=a @2 v1; "
	for _, tc := range []struct {
		text, detail string
		want         Verdict
		evidence     int
	}{
		{"change k= @3 deleted", "no client requested there", Invalid, 1},
		{"change k=x @3 v2", "no client requested there", Invalid, 1},
		{"change k=a @3 v2", "is at revision 2", Invalid, 1},
		{"change j=x @3 v4; c1/0 read j -> x [3,4] ok @3 v4", "", Valid, 0},
		{"change j=x @3 v4; c1/0 read j -> y [3,4] ok @3 v4", "created at 3); no client wrote that", Invalid, 1},
	} {
		r := Revisions(withStoreRevisions(historyOf(t, first+tc.text)))
		expectResult(t, tc.text, &r, tc.want, tc.detail)
		expectEqual(t, tc.text, len(r.Evidence), tc.evidence)
	}
}

func TestWatchShowsThatAFailedWriteTookEffect(t *testing.T) {
	h := withStoreRevisions(historyOf(t, "c1/0 write k=a [1,2] ok @2; c1/0 write k=b [3,4] failed"))
	h.Notices = []history.Notice{{Changes: []history.Change{{Key: "k", Value: "b", Revision: 3}}}}
	r := Revisions(h)
	expectResult(t, "a failed write", &r, Invalid, "must never take effect")
}

func TestKeptByCountsAcknowledgedWrites(t *testing.T) {
	h := historyOf(t, `c1/0 write k=a [1,2] ok @2; c1/0 read k -> a [3,4] ok; probe c1/1 write s=p [5,6] ok @3
		c1/0 write k=b [5,6] ok @4; change k=a @2 v1 by n1; collected n1 1`)
	expectEqual(t, "kept", KeptBy(h), &Kept{Writes: 2})
	a := withLedger(h)
	expectEqual(t, "covered revisions", [3]bool{a.covers(1), a.covers(2), a.covers(3)}, [3]bool{false, true, true})
}

// The window is 100 ms.
func TestLiveFindsAViolationAfterItsWindow(t *testing.T) {
	const start = "c1/0 write k=a [0,10] ok @2; c1/0 write k=b [20,30] ok @3; "
	const later = "; c1/0 write j=c [50,60] ok @4; c1/0 write j=d [150,160] ok @5; c1/0 write j=e [160,161] ok @6"
	for text, want := range map[string]int{
		"c2/0 read k -> x [40,40] ok @3 v2" + later:                           5,
		"c2/0 read k -> b [40,40] ok @3 v2" + later:                           -1,
		"c2/0 read k -> x [41,40] ok @3 v2" + later:                           -1,
		"c1/0 write j=c [130,131] ok @4; c2/0 read k -> a [31,132] ok @2 v1":  3,
		"c1/0 write j=c [130,131] ok @4; c2/0 read k -> a [30,132] ok @2 v1":  -1,
		"c1/0 write j=c [130,131] ok @4; c2/0 read k -> b [131,132] ok @3 v2": -1,
	} {
		h := withStoreRevisions(historyOf(t, start+text))
		live := NewLive(inMemory{h}, 100*milli)
		got := -1
		for i := range h.Ops {
			if live.Take(&h.Ops[i]) != nil {
				got = i
			}
		}
		expectEqual(t, text, got, want)
	}
}

func TestLiveKeepsFewOfTheHighestRevisions(t *testing.T) {
	live := NewLive(inMemory{}, time.Second)
	for _, o := range []history.Op{
		{Store: 2, Return: 100}, {Store: 3, Return: 105}, {Store: 4, Return: 110}, {Store: 4, Return: 150},
		{Store: 1, Return: 150}, {Store: 5, Return: 120},
	} {
		o.Outcome = history.OK
		o.Return = o.Return * milli
		live.trackHighest(&o, 0)
	}
	expectEqual(t, "returns", live.highestAt, []time.Duration{100 * milli, 110 * milli, 120 * milli})
}
