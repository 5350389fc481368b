package validity

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// etcd refuses a stream from a compacted revision without its own revision and without a reason; no
// other message lacks them.
func TestRefusalOfCompactedRevisions(t *testing.T) {
	for _, x := range []struct {
		n  history.Notice
		ok bool
	}{
		{history.Notice{Kind: history.WatchCanceled, Compacted: 278}, true},
		{history.Notice{Kind: history.WatchCanceled, Compacted: 278, Store: 300, Error: "compacted"}, true},
		{history.Notice{Kind: history.WatchCanceled}, false},
		{history.Notice{Kind: history.WatchProgress}, false},
	} {
		if why := noticeAnswerError(&x.n); (why == "") != x.ok {
			t.Errorf("%+v: %q", x.n, why)
		}
	}
}

// An informer that has listed again at a revision goes on with the next, which may be written only later. etcd cannot
// have compacted up to such a revision.
func TestListedAgain(t *testing.T) {
	h := &history.History{
		Ops:     []history.Op{{Kind: history.Write, Outcome: history.OK, Revision: 8, Call: 20, Return: 30}},
		Notices: []history.Notice{{Kind: history.WatchCanceled, At: 10, Store: 7, Compacted: 8}},
	}
	for workload, want := range map[string]int{"control-plane": 0, "watch": 1} {
		p, err := plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: workload, Fault: "none"}, nil)
		require.NoError(t, err)
		r := newValidator(p, h)
		r.checkClocks()
		if len(r.violations) != want {
			t.Errorf("%s: %v", workload, r.violations)
		}
	}
}
