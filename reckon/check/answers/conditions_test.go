package answers

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Each row is judged with the right outcome, which must pass, and with the wrong one.
func TestConditions(t *testing.T) {
	number := func(key string, what history.What, is string, n int64) Condition {
		return Condition{Key: key, What: what, Is: is, Number: n}
	}
	value := func(key, is, v string) Condition {
		return Condition{Key: key, What: history.ValueOf, Is: is, Value: v}
	}
	ofAll := func(c Condition) Condition { c.End = allKeys.End; return c }
	const created, modified, version = history.CreatedOf, history.ModifiedOf, history.VersionOf
	for _, tc := range []struct {
		name  string
		kind  Kind
		store int64
		all   []Condition
		holds bool
	}{
		{"created", Read, 5, []Condition{number(keyA, created, "=", 3)}, true},
		{"not created again", Read, 5, []Condition{number(keyA, created, "=", 5)}, false},
		{"modified", Read, 5, []Condition{number(keyA, modified, "=", 5)}, true},
		{"a write sees the previous revision", Wrote, 5, []Condition{number(keyA, modified, "=", 3)}, true},
		{"a key that the write creates", Wrote, 3, []Condition{number(keyA, created, "=", 0)}, true},
		{"a deleted key", Read, 6, []Condition{number(keyB, created, "=", 0)}, true},
		{"a version above", Read, 5, []Condition{number(keyA, version, ">", 1)}, true},
		{"a version not above", Read, 5, []Condition{number(keyA, version, ">", 2)}, false},
		{"a value", Read, 5, []Condition{value(keyA, "=", "a2")}, true},
		{"an old value", Read, 5, []Condition{value(keyA, "!=", "a1")}, true},
		{"the same value", Read, 5, []Condition{value(keyA, "!=", "a2")}, false},
		{"the value of a missing key", Read, 6, []Condition{value(keyB, "!=", "x")}, false},
		{"all keys of a range", Read, 5, []Condition{ofAll(number(root, modified, "<", 6))}, true},
		{"one key of a range", Read, 5, []Condition{ofAll(number(root, modified, "<", 5))}, false},
		{"an empty range", Read, 1, []Condition{ofAll(number(root, modified, "<", 1))}, true},
		{"the second fails", Read, 5, []Condition{value(keyA, "=", "a2"), value(keyB, "=", "a2")}, false},
	} {
		for _, held := range []bool{tc.holds, !tc.holds} {
			txn := at(1, Answer{Kind: tc.kind, Store: tc.store, If: tc.all, Held: held})
			r := run{changes: exampleHistory, answers: []Answer{read(0.1, 1, allKeys), txn}}
			got, _ := r.checkFile(r.encode(t))
			want := check.Valid
			brief := ""
			if key := tc.all[len(tc.all)-1].Key; held && !tc.holds {
				want = check.Invalid
				brief = "Wrong transaction: n2 reported success, although the condition on key " + key + " "
			} else if !held && tc.holds {
				want = check.Invalid
				brief = "Wrong transaction: n2 reported failure, although the conditions on key " + key + " "
			}
			assert.Equal(t, want, got.Verdict, "%s, held %t", tc.name, held)
			assert.True(t, strings.HasPrefix(got.Brief, brief),
				"%s, held %t: got %s, %q, want %s, %q", tc.name, held, got.Verdict, got.Brief, want, brief)
		}
	}
}

func TestConditionsBeyondTheHistoryAreNotJudged(t *testing.T) {
	txn := at(1, Answer{Kind: Read, Store: 8, Held: true})
	txn.If = []Condition{{Key: keyA, What: history.ModifiedOf, Is: "=", Number: 8}}
	r := run{changes: exampleHistory, answers: []Answer{read(0.1, 1, allKeys), txn}}
	if got, _ := r.checkFile(r.encode(t)); got.Verdict != check.Valid {
		t.Errorf("got %v, want valid", got)
	}
}

// The puts of a branch that etcd only claims to have taken are not in the history.
func TestAWrongBranchIsNotCalledALostWrite(t *testing.T) {
	txn := at(1, Answer{Kind: Wrote, Store: 4, Held: true, Keys: []Key{{Key: keyA}}})
	txn.If = []Condition{{Key: keyA, What: history.CreatedOf, Is: "="}}
	r := run{changes: exampleHistory, answers: []Answer{read(0.1, 1, allKeys), txn}}
	if got, _ := r.checkFile(r.encode(t)); !got.WrongBranch {
		t.Errorf("got %q, want a wrong transaction", got.Brief)
	}
}
