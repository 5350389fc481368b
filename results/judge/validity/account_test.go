package validity

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

// In a store that others change as well, answers are of later revisions than the account of the run's keys, and
// changes to these keys are not.
func TestBeyondTheAccount(t *testing.T) {
	for _, c := range []struct {
		shared          bool
		store, revision int64
		want            bool
	}{
		{false, 10, 9, false}, {false, 11, 9, true}, {true, 11, 9, false}, {true, 11, 11, true},
	} {
		r := asked(nil, history.Op{Store: c.store, Revision: c.revision})
		r.history.Notices = []history.Notice{{Kind: history.WatchEvents, Store: c.store, Changes: []history.Change{{Revision: c.revision}}}}
		r.plan.Setting.Shared = c.shared
		r.checkMaxRevision(10)
		if len(r.violations) > 0 != c.want {
			t.Errorf("%+v: %v", c, r.violations)
		}
	}
}
