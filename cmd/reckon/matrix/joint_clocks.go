package matrix

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// An clockOffset is by how much the clock of one run is ahead of another's, and by how much that may be wrong.
type clockOffset struct{ By, Uncertainty time.Duration }

// drift is how far two clocks may go apart in the course of a run.
const drift = 50 * time.Millisecond

// never is later than any call, and less than any bound that follows from one.
const never = time.Duration(1 << 60)

var errApart = errors.New("they did not write to one cluster at the same time: want runs whose loads overlap")

// ahead compares the clocks of two runs by the store that both wrote to. It gives all writes one order, by their
// revisions, and each took effect between its call and its return. So where a write of one run comes before one of the
// other, the first was called before the second returned, whatever their clocks say. The closest pairs bound the offset.
// That they fit also shows that it is one store: the runs need not have observed the same members.
func ahead(of, other *history.History) (clockOffset, error) {
	type write struct {
		revision  int64
		call, ret time.Duration
		run       int
	}
	var all []write
	for run, h := range []*history.History{of, other} {
		for _, o := range h.Each() {
			if o.Kind == history.Write && o.Outcome == history.OK && o.Revision > 0 {
				all = append(all, write{o.Revision, o.Call, o.Return, run})
			}
		}
	}
	slices.SortFunc(all, func(a, b write) int { return cmp.Compare(a.revision, b.revision) })
	called := [2]time.Duration{-never, -never} // the latest call so far, by run
	least := -never
	most := never
	for i, w := range all {
		if i > 0 && all[i-1].revision == w.revision && all[i-1].run != w.run {
			return clockOffset{}, fmt.Errorf("both have a write with revision %d: they observed different clusters, "+
				"or the cluster lost writes; see each run's report", w.revision)
		}
		called[w.run] = max(called[w.run], w.call)
		switch before := called[1-w.run]; {
		case before == -never:
		case w.run == 0:
			most = min(most, w.ret-before)
		default:
			least = max(least, before-w.ret)
		}
	}
	if least == -never || most == never {
		return clockOffset{}, errApart
	}
	if least > most+drift {
		return clockOffset{}, fmt.Errorf("their clocks drifted apart by %s, or they observed different clusters",
			human.Duration(least-most))
	}
	return clockOffset{By: (least + most) / 2, Uncertainty: max(most-least, least-most) / 2}, nil
}
