package check

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A CounterOp adds N to a counter, or reads N from it.
type CounterOp struct {
	Interval
	Read bool
	N    int64
}

// Counter checks a counter against bounds. Each read must return at least what had certainly been added when it began,
// and at most what may have been added when it ended. A negative N lowers the bounds accordingly. Counter does not
// search for a single order of all operations. It also returns the index of the first read that is out of bounds, or
// -1.
func Counter(ops []CounterOp, initial int64) (Result, int) {
	// An acknowledged addition is certain from its return on. One that did not fail is possible from its call on.
	var certain, possible prefixSums
	var reads []int
	for i, o := range ops {
		switch {
		case o.Read && o.Outcome == history.OK:
			reads = append(reads, i)
		case o.Read || o.Outcome == history.Failed:
		default:
			possible.add(o.Call, o.N)
			if o.Outcome == history.OK {
				certain.add(o.Return, o.N)
			}
		}
	}
	if len(reads) == 0 {
		return Result{Name: "counter", Detail: "no read was answered, so there is nothing to judge by"}, -1
	}
	certain.accumulate()
	possible.accumulate()
	slices.SortFunc(reads, func(a, b int) int { return cmp.Compare(ops[a].Return, ops[b].Return) })
	for _, i := range reads {
		o := &ops[i]
		up, down := certain.totalsAt(o.Call - 1)
		possibleUp, possibleDown := possible.totalsAt(o.Return)
		lower := initial + up + possibleDown
		upper := initial + possibleUp + down
		if o.N < lower || o.N > upper {
			detail := fmt.Sprintf("a read returned %d, and the counter was from %d to %d then", o.N, lower, upper)
			return Result{Name: "counter", Verdict: Invalid, Detail: detail}, i
		}
	}
	detail := fmt.Sprintf("%s within the bounds that %s left",
		count(len(reads), "read"), count(len(possible.all), "addition"))
	return Result{Name: "counter", Verdict: Valid, Detail: detail}, -1
}

// prefixSums holds additions by the time from which they count. After accumulate, each entry is a running total.
type prefixSums struct {
	all []prefixSum
}

// A prefixSum holds the totals of the positive and of the negative additions up to a time.
type prefixSum struct{ at, up, down int64 }

func (s *prefixSums) add(at, n int64) { s.all = append(s.all, prefixSum{at, max(n, 0), min(n, 0)}) }

func (s *prefixSums) accumulate() {
	slices.SortFunc(s.all, func(a, b prefixSum) int { return cmp.Compare(a.at, b.at) })
	for i := 1; i < len(s.all); i++ {
		s.all[i].up += s.all[i-1].up
		s.all[i].down += s.all[i-1].down
	}
}

func (s *prefixSums) totalsAt(at int64) (up, down int64) {
	n := sort.Search(len(s.all), func(i int) bool { return s.all[i].at > at })
	if n == 0 {
		return 0, 0
	}
	return s.all[n-1].up, s.all[n-1].down
}
