package crashstates

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Every write that changed something is found in a whole account, and missed in one without its revision.
func TestAccount(t *testing.T) {
	long := strings.Repeat("1 ", history.AbridgeOver)
	whole := account{
		2: {{Key: "a", Value: "1"}},
		3: {{Key: "a", Deleted: true}},
		4: {{Key: "b/1", Value: "2"}, {Key: "b/2", Value: history.Abridge(long)}},
		5: {{Key: "b/1", Deleted: true}, {Key: "b/2", Deleted: true}, {Key: "c", Value: "3"}},
		6: {{Key: "c", Value: "3 4"}},
	}
	put := func(key, value string) history.Action { return history.Action{Do: history.Put, Key: key, Value: value} }
	txn := func(revision int64, t *history.Txn) reckon.Op { return reckon.Op{Revision: revision, Txn: t} }
	for _, c := range []struct {
		name string
		op   reckon.Op
		want string // what an account without the revision lacks; "": nothing is to be looked for
	}{
		{"write", reckon.Op{Key: "a", Value: "1", Revision: 2}, "key a = 1 at revision 2"},
		{"deletion", reckon.Op{Key: "a", Delete: true, Revision: 3}, "the deletion of key a at revision 3"},
		{"deletion of nothing", reckon.Op{Key: "x", Delete: true}, ""},
		{"transaction", txn(4, &history.Txn{Held: true, Then: []history.Action{{Do: history.Get, Key: "a"}, put("b/1", "2"), put("b/2", long)}}), "key b/1 = 2 at revision 4"},
		{"else", txn(5, &history.Txn{Then: []history.Action{put("x", "0")}, Else: []history.Action{{Do: history.Delete, Key: "b/", Prefix: true}, put("c", "3")},
			Answers: []history.Answer{{Count: 2}, {}}}), "the deletion of key b/ at revision 5"},
		{"append", txn(6, &history.Txn{Held: true, Then: []history.Action{{Do: history.Append, Key: "c", Value: "4"}}}), "key c = 4 at revision 6"},
		{"failed compare-and-swap", txn(0, &history.Txn{Then: []history.Action{put("a", "9")}}), ""},
		{"lease", reckon.Op{Verb: history.Grant, Lease: 7}, ""},
	} {
		c.op.Kind = history.Write
		c.op.Outcome = history.OK
		if durable(&c.op) != (c.want != "") {
			t.Errorf("%s: to be looked for: %t", c.name, durable(&c.op))
		}
		if c.want == "" {
			continue
		}
		if got := whole.lacks(&c.op); got != "" {
			t.Errorf("%s: a whole account lacks %s", c.name, got)
		}
		if got := (account{}).lacks(&c.op); got != c.want {
			t.Errorf("%s: an empty account lacks %q, want %q", c.name, got, c.want)
		}
	}
	other := reckon.Op{Key: "a", Value: "2", Revision: 2}
	if got := whole.lacks(&other); got == "" {
		t.Error("another value at the revision counts as the written one")
	}
}
