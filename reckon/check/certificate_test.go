package check

import (
	"fmt"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestCertificateIsVerifiedIndependently(t *testing.T) {
	type order = []int32
	h := historyOf(t, "c1/0 write k=a [1,2] ok @2; c1/1 write j=b [2,3] ok @3; c1/2 read k -> a [4,5] ok @2 v1")
	h.Ops[2].Created = 2
	for _, tc := range []struct {
		ops       order
		revisions []int64
		want      string
	}{
		{order{0, 1, 2}, []int64{2, 3, 3}, "<nil>"},
		{order{0, 2, 1}, []int64{2, 2, 3}, "stands after"},
		{order{0, 1, 2}, []int64{2, 2, 2}, "shares revision 2"},
		{order{0, 1}, []int64{2, 3}, "is missing"},
		{order{0, 0}, []int64{2, 3}, "twice"},
		{order{3}, []int64{2}, "not in the history"},
		{order{-2}, []int64{2}, "not in the history"},
	} {
		var c Certificate
		for i, op := range tc.ops {
			c = append(c, Placed{Op: op, Action: wholeOp, Revision: tc.revisions[i]})
		}
		if got := fmt.Sprint(c.Verify(h)); !strings.Contains(got, tc.want) {
			t.Errorf("%v: got %s, want %q", c, got, tc.want)
		}
	}
}

// Both models have the keys a1 and a2, which were written at the revisions 2 and 3.
func TestModelsEvaluateComparisons(t *testing.T) {
	k := newKeyspace()
	m := model{keys: map[string]history.KV{}}
	for key, revision := range map[string]int64{"a1": 2, "a2": 3} {
		k.put(key, "v", 0, revision, 0)
		m.applyAction(history.Action{Do: history.Put, Key: key, Value: "v"}, revision)
	}
	for _, tc := range []struct {
		key, is string
		number  int64
		want    bool
	}{
		{"a1", "<", 3, true}, {"a1", "<", 2, false}, {"a1", ">", 1, true}, {"a1", ">", 2, false},
		{"a1", "!=", 2, false},
		{"a", ">", 1, true}, {"a", ">", 2, false}, {"b", ">", 0, false}, {"b", "=", 0, true},
	} {
		c := history.Compare{Key: tc.key, Prefix: len(tc.key) == 1, What: history.ModifiedOf, Is: tc.is,
			Number: tc.number}
		expectEqual(t, tc, [2]bool{k.holds(&c), m.holds(c)}, [2]bool{tc.want, tc.want})
	}
	_, answer := m.applyAction(history.Action{Do: history.Get, Key: "a", Prefix: true, Start: "a2"}, 3)
	expectEqual(t, "keys from a2", answer.Count, 1)

	for _, value := range []string{"1", "2"} {
		k.applyAction(&history.Action{Do: history.Append, Key: "l", Value: value}, nil, 0, 4)
	}
	expectEqual(t, "a list", k.get("l").Value, history.Appended(history.Appended("", "1"), "2"))
}

func TestCertificateChecksConditions(t *testing.T) {
	never := history.Compare{Key: "k", What: history.VersionOf, Is: "=", Number: history.LastSeen}
	for _, tc := range []struct {
		op         history.Op
		wrong, put bool
	}{
		{history.Op{Outcome: history.OK, Txn: &history.Txn{If: []history.Compare{never}, Held: true}}, true, false},
		{history.Op{Outcome: history.OK, Txn: &history.Txn{}}, false, true},
		{history.Op{Outcome: history.Unknown, Txn: &history.Txn{If: []history.Compare{never}}}, false, true},
	} {
		m := model{keys: map[string]history.KV{}}
		tc.op.Txn.Then = []history.Action{{Do: history.Put, Key: "k"}}
		tc.op.Txn.Answers = make([]history.Answer, 1)
		err := m.step(&tc.op, Placed{Action: wholeOp, Revision: 2})
		expectEqual(t, tc.op, [2]bool{err != nil, len(m.keys) == 1}, [2]bool{tc.wrong, tc.put})
	}
}
