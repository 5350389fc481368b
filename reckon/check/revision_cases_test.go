package check

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestRevisionsCountWhatTheyChecked(t *testing.T) {
	const first = "c1/0 write k=a [1,2] ok @2; "
	const log = "; change k=a @2 v1 by n1; change k=b @3 v2 by n1"
	for text, want := range map[string]string{
		"c1/0 read k -> a [3,4] ok @2 v1": "2 operations in order of revision up to 2",
		"c1/1 write k=b [3,4] unknown; c1/2 write k=c [3,4] unknown; c1/0 read k -> b [5,6] ok @3 v2": "" +
			"3 operations in order of revision up to 3; 1 of 2 writes of unknown outcome took effect",
		"c1/0 write k=b [3,4] ok @3" + log: "" +
			"2 operations in order of revision up to 3; the store's own account agrees from revision 2 to 3",
	} {
		expectEqual(t, text, Revisions(withStoreRevisions(historyOf(t, first+text))).Detail, want)
	}
	h := withStoreRevisions(historyOf(t, first+"c1/0 write k=b [3,4] ok @3; collected n1 2"+log))
	expectEqual(t, "kept", Revisions(h).Kept, &Kept{Writes: 2})
}

// The transaction reads k as it was at revision 2, long after revision 3 was acknowledged.
func TestReadOfAnOlderRevision(t *testing.T) {
	past := history.Action{Do: history.Get, Key: "k", At: 2}
	old := history.Answer{Count: 1, Keys: []history.KV{{Key: "k", Value: "a", Created: 2, Modified: 2, Version: 1}}}
	for name, txn := range map[string]history.Txn{
		"a range": {Then: []history.Action{past}, Answers: []history.Answer{old}},
		"a part":  {Then: []history.Action{past, {Do: history.Get, Key: "j"}}, Answers: []history.Answer{old, {}}},
	} {
		h := withStoreRevisions(historyOf(t, "c1/0 write k=a [1,2] ok @2; c1/0 write k=b [3,4] ok @3"))
		txn.Held = true
		h.Ops = append(h.Ops, history.Op{Outcome: history.OK, Txn: &txn, Store: 3, Call: 9 * milli, Return: 10 * milli})
		r, certificate := Certify(h)
		expectResult(t, name, &r, Valid, "; 1 read of an older revision")
		expectEqual(t, name, certificate.Verify(h), nil)
	}
}

// An unanswered write of j could explain any answer about j, but not the order of a range.
func TestAWrongRangeShowsWhatDiffers(t *testing.T) {
	j := history.KV{Key: "j", Value: "b", Created: 3, Modified: 3, Version: 1}
	k := history.KV{Key: "k", Value: "a", Created: 2, Modified: 2, Version: 1}
	leased := k
	leased.Lease = 0x1f
	for want, keys := range map[string][]history.KV{
		"answered its keys in the wrong order: key j after key k":              {k, j},
		"answered a (revision 2, version 1, created at 2, lease 1f) for key k": {j, leased},
	} {
		h := withStoreRevisions(historyOf(t,
			"c1/0 write k=a [1,2] ok @2; c1/0 write j=b [3,4] ok @3; c1/1 write j=c [5,6] unknown"))
		txn := history.Txn{
			Held: true, Then: []history.Action{{Do: history.Get, Prefix: true}},
			Answers: []history.Answer{{Count: 2, Keys: keys}},
		}
		h.Ops = append(h.Ops, history.Op{Outcome: history.OK, Txn: &txn, Store: 3, Call: 9 * milli, Return: 10 * milli})
		r := Revisions(h)
		expectResult(t, want, &r, Invalid, want)
	}
}

func TestRevisionsAgainstResponsesAndTheLog(t *testing.T) {
	type edit = func(*history.History)
	deletes := func(i int) edit { return func(h *history.History) { h.Ops[i].Delete = true } }
	storeAt := func(i int, revision int64) edit { return func(h *history.History) { h.Ops[i].Store = revision } }
	const logged = "change k=a @2 v1; "
	for _, tc := range []struct {
		text   string
		edit   edit
		want   Verdict
		detail string
	}{
		{"c1/0 read k -> none [3,4] ok", nil, Unknown, "lacks the store's revision"},
		{"c1/0 write k=b [3,4] ok @3", storeAt(1, 4), Unknown, "is not the store's"},
		{"c1/0 write k=b [3,4] ok", storeAt(1, 4), Unknown, "is not the store's"},
		{"c1/1 write j=b [1,2] ok @2", nil, Invalid, "write k=a and c1/1's write j=b both took effect"},
		{"c1/1 write k=b [3,4] failed; c1/0 read k -> b [5,6] ok @3 v2", nil, Invalid,
			"but b was written at revision 3"},
		{"c1/1 write j=b [3,4] unknown; c1/0 read k -> x [5,6] ok @2 v1", nil, Invalid, "by c1/0's write k=a"},
		{"c1/1 write k=b [3,4] unknown; c1/0 read k -> x [5,6] ok @2 v1", nil, Invalid, "read k answered x"},
		{"c1/0 write j= [3,4] ok @3", deletes(1), Invalid, "a key to delete"},
		{"c1/1 write k=a [3,4] unknown; c1/0 read k -> a [5,6] ok @2 v1", nil, Valid, ""},
		{"change k=x @2 v1", nil, Invalid, "own account has"},
		{"change k=a @2 v2", nil, Invalid, "own account has k=a at revision 2 as version 2 in place of 1"},
		{"change k=a @2 v1", func(h *history.History) { h.Changes[0].Created = 1 }, Invalid,
			"own account has k=a at revision 2 as created at revision 1 in place of 2"},
		{"change j=a @2 v1", nil, Invalid, "own account has"},
		{"change k= @2 deleted", nil, Invalid, "own account has"},
		{logged + "c1/0 write k= [3,4] ok @3; change k= @3 deleted", deletes(1), Valid, ""},
		{logged + "c1/0 write k= [3,4] ok @3; change k= @3", deletes(1), Invalid, "own account has"},
		{logged + "c1/0 write j=b [3,4] ok @3; change k=a @3 v1", nil, Invalid, "own account has"},
		{logged + "c1/1 write k= [3,4] unknown; change k= @3 deleted", deletes(1), Valid, "1 of 1 writes"},
		{logged + "c1/1 write k=b [3,4] unknown; change k= @3 deleted", nil, Invalid, "no client requested"},
		{logged + `c1/1 write k= [3,4] unknown; change k= @3 deleted
			c1/0 write k=b [5,6] ok @4; change k=b @4 v1; change k= @5 deleted`,
			deletes(1), Invalid, "no client requested"},
		{logged + "change j=x @3 v1; change j= @4 deleted", nil, Valid, ""},
		{"probe c1/1 write j=p [3,4] ok @4", storeAt(1, 5), Valid, ""},
		{logged + "change k= @3 deleted", func(h *history.History) { h.Ops[0].Lease = 7 }, Valid, ""},
	} {
		h := withStoreRevisions(historyOf(t, "c1/0 write k=a [1,2] ok @2; "+tc.text))
		if tc.edit != nil {
			tc.edit(h)
		}
		r := Revisions(h)
		expectResult(t, tc.text, &r, tc.want, tc.detail)
	}
}

// The history has k=a at revision 2, and one more change at revision 3, which the second operation causes.
func TestRevisionsNameTheAnswerThatWasWrong(t *testing.T) {
	const denied = "n1 told c1 that its request changed nothing, but key k was "
	const unrequested = "key k changed at revision 3, which no client requested"
	deletion := history.Change{Key: "k", Revision: 3, Deleted: true}
	write := history.Change{Key: "k", Revision: 3, Value: "b", Version: 2}
	put := []history.Action{{Do: history.Put, Key: "k", Value: "b"}}
	exists := []history.Compare{{Key: "k", What: history.VersionOf, Is: ">"}}
	absent := []history.Compare{{Key: "k", What: history.VersionOf, Is: "="}}
	deletes := func(key string, prefix bool) *history.Txn {
		action := history.Action{Do: history.Delete, Key: key, Prefix: prefix}
		return &history.Txn{Held: true, Then: []history.Action{action}, Answers: []history.Answer{{}}}
	}
	for name, tc := range map[string]struct {
		op     history.Op
		change history.Change
		want   string
	}{
		"a deletion":          {history.Op{Key: "k", Delete: true, Store: 3}, deletion, denied + "deleted at revision 3"},
		"in a transaction":    {history.Op{Txn: deletes("k", false), Store: 3}, deletion, denied + "deleted at revision 3"},
		"of a prefix":         {history.Op{Txn: deletes("", true), Store: 3}, deletion, denied + "deleted at revision 3"},
		"of another key":      {history.Op{Txn: deletes("j", false), Store: 3}, deletion, unrequested},
		"at another revision": {history.Op{Key: "k", Delete: true, Store: 4}, deletion, unrequested},
		"a put, no deletion":  {history.Op{Key: "k", Delete: true, Store: 3}, write, unrequested},
		"a branch that it hid": {
			history.Op{Txn: &history.Txn{If: exists, Then: put}, Store: 3}, write, denied + "written at revision 3",
		},
		"a false condition": {
			history.Op{
				Txn: &history.Txn{If: absent, Then: put, Held: true, Answers: []history.Answer{{}}}, Store: 3, Revision: 3,
			},
			write, "Wrong transaction: n1 reported the wrong branch for key k at revision 3",
		},
		"the answers of the other branch": {
			history.Op{Txn: &history.Txn{If: absent, Then: put, Held: true}, Store: 2},
			write, "Wrong transaction: n1 reported one branch, and answered for the other",
		},
		"the answers of neither branch": {
			history.Op{Txn: &history.Txn{If: absent, Then: put, Held: true, Answers: make([]history.Answer, 2)}, Store: 2},
			write, "",
		},
	} {
		h := withStoreRevisions(historyOf(t, "c1/0 write k=a [1,2] ok @2; change k=a @2 v1"))
		o := tc.op
		o.Client = "c1"
		o.Member = "n1"
		o.Kind = history.Write
		o.Outcome = history.OK
		o.Call = 3 * milli
		o.Return = 4 * milli
		h.Ops = append(h.Ops, o)
		h.Changes = append(h.Changes, tc.change)
		got := Revisions(h)
		expectEqual(t, name, got.Brief, tc.want)
		expectEqual(t, name+": WrongBranch", got.WrongBranch, strings.HasPrefix(tc.want, "Wrong transaction"))
	}
}

func TestOneUnknownDeletionOfAPrefixExplainsOneRevision(t *testing.T) {
	u := newUnackedWrites()
	u.add(&history.Op{Txn: &history.Txn{Then: []history.Action{{Do: history.Delete, Key: "a", Prefix: true}}}}, 0)
	for range 2 {
		u.setRevision(u.matchingDeletion(&history.Change{Key: "a1", Revision: 5}), 5)
	}
	expectEqual(t, "applied", u.applied, 1)
	expectEqual(t, "another revision", u.matchingDeletion(&history.Change{Key: "a2", Revision: 6}), nil)
	expectEqual(t, "another prefix", u.matchingDeletion(&history.Change{Key: "b", Revision: 5}), nil)
}

func TestSeenWriteIsNoLongerPending(t *testing.T) {
	u := newUnackedWrites()
	u.add(&history.Op{Txn: &history.Txn{Then: []history.Action{{Do: history.Append, Key: "k", Value: "2"}}}}, 0)
	u.markSeen("k", "1")
	expectEqual(t, "after another value", u.mayHaveChanged("k", false, 0), true)
	u.markSeen("k", "1 2")
	expectEqual(t, "after its own", u.mayHaveChanged("k", false, 0), false)
}

func TestTransactionTouchesOnlyWhatItWrites(t *testing.T) {
	s := newSweep(nil)
	s.markTouched(&history.Op{Txn: &history.Txn{Then: []history.Action{{Do: history.Get, Key: "r"},
		{Do: history.Put, Key: "w"}}}})
	expectEqual(t, "touched", s.touched, map[string]bool{"w": true})
}

// The first write is recorded last, two blocks after the second.
func TestOperationsAreAppliedInOrderAcrossBlocks(t *testing.T) {
	h := withStoreRevisions(historyOf(t,
		"c1/0 write k=b [3,4] ok @3; c1/1 read k -> b [5,6] ok @3 v2; c1/2 write k=a [1,2] ok @2"))
	h.Ops = slices.Concat(h.Ops[:1], slices.Repeat(h.Ops[1:2], 2*opsPerBlock), h.Ops[2:])
	r := Revisions(h)
	expectResult(t, "three blocks", &r, Valid, "")
}

func TestEvidenceHasEachOperationOnce(t *testing.T) {
	a := history.Op{Client: "c1", Process: 1, Call: 1}
	for _, tc := range []struct {
		other history.Op
		want  int
	}{
		{a, 1}, {history.Op{Client: "c2", Process: 1, Call: 1}, 2}, {history.Op{Client: "c1", Call: 1}, 2},
		{history.Op{Client: "c1", Process: 1}, 2},
	} {
		expectEqual(t, tc.other, len(violation("", a, tc.other).Evidence), tc.want)
	}
	expectEqual(t, "a deletion", opName(&history.Op{Kind: history.Write, Delete: true, Key: "k"}), "/0's delete k")
	streamed := struct{ Recording }{inMemory{&history.History{Ops: []history.Op{{}, a}}}}
	expectEqual(t, "a streamed operation", *opAt(streamed, 1), a)
}

func TestDatesDecideOnlyDenseRevisions(t *testing.T) {
	type take struct {
		outcome   history.Outcome
		revision  int64
		call, ret time.Duration
	}
	// Revision 2 is written from 10 to 20.
	for second, want := range map[take]bool{
		{history.OK, 3, 0, 10}: true, {history.OK, 3, 0, 9}: false, {history.Unknown, 3, 0, 9}: true,
		{history.OK, 2, 10, 20}: false, {history.OK, 1008, 30, 40}: true, {history.OK, 1009, 30, 40}: false,
	} {
		var d Dates
		d.Take(history.Write, history.OK, 2, 10, 20)
		d.Take(history.Write, second.outcome, second.revision, second.call, second.ret)
		expectEqual(t, second, d.InOrder(), want)
	}
}

// n1 answers two serializable reads at revision 2, the last at 20 ms. Another operation has revision 3.
func TestMemberDoesNotGoBack(t *testing.T) {
	for _, tc := range []struct {
		returned time.Duration
		via      string
		verb     history.Verb
		want     Verdict
		detail   string
	}{
		{19, "n1", history.Data, Invalid, "called 1 ms after"}, {20, "n1", history.Data, Valid, ""},
		{19, "n2", history.Data, Valid, ""}, {19, "n1", history.KeepAlive, Valid, ""},
	} {
		s := newSweep(inMemory{&history.History{Events: []history.Event{history.NewProbed(history.Survey{})}}})
		var last *Result
		for _, o := range []history.Op{
			{Store: 2, Serializable: true, Via: "n1", Call: 10, Return: 11},
			{Store: 2, Serializable: true, Via: "n1", Call: 20, Return: 21},
			{Store: 2, Via: "n1", Call: 30, Return: 31},
			{Store: 2, Via: "n1", Call: 1, Return: 2},
			{Store: 3, Via: tc.via, Verb: tc.verb, Call: 15, Return: tc.returned},
		} {
			expectResult(t, "the same revision", last, Valid, "")
			o.Member = "n1"
			o.Outcome = history.OK
			o.Call = o.Call * milli
			o.Return = o.Return * milli
			last = s.checkMemberMonotonic(&place{o: &o})
		}
		expectResult(t, tc, last, tc.want, tc.detail)
	}
}
