package check

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// checkRevisionOrder returns a violation if the revisions of acknowledged operations contradict real-time order, and
// nil otherwise. It is for stores with one global revision counter. A write takes the next revision when it takes
// effect, which is between its call and its return:
//
//	w(a) |--| ok, revision 300
//	w(b)         |--| ok, revision 203      it was called when revision 300 had been taken already
//
// No two writes share a revision, and the revision that a read returns was written by the time it returns. The check
// goes through calls and returns in order, in O(n log n).
func checkRevisionOrder(h *history.History) *Result {
	if h = h.Packed(); revisionsInOrder(h) {
		return nil
	}
	type answer struct {
		revision int64
		at       time.Duration // the operation's call or return
		op       int32
	}
	var calls, returns []answer
	for i, o := range h.Each() {
		if o.Outcome != history.OK || o.Revision == 0 {
			continue
		}
		returns = append(returns, answer{o.Revision, o.Return, int32(i)})
		if o.Kind == history.Write {
			calls = append(calls, answer{o.Revision, o.Call, int32(i)})
		}
	}
	slices.SortStableFunc(calls, func(a, b answer) int { return cmp.Compare(a.revision, b.revision) })
	for i := 1; i < len(calls); i++ {
		if calls[i-1].revision == calls[i].revision {
			a := h.At(int(calls[i-1].op))
			b := h.At(int(calls[i].op))
			return invalidResult(fmt.Sprintf("%s and %s were both acknowledged at revision %d",
				opPhrase(&a), opPhrase(&b), a.Revision), a, b).withSharedRevision(&a, &b, a.Revision)
		}
	}
	slices.SortStableFunc(calls, func(a, b answer) int { return cmp.Compare(a.at, b.at) })
	slices.SortStableFunc(returns, func(a, b answer) int { return cmp.Compare(a.at, b.at) })
	newest := answer{revision: math.MinInt64} // of what had returned
	for _, w := range calls {
		for len(returns) > 0 && returns[0].at < w.at {
			if returns[0].revision > newest.revision {
				newest = returns[0]
			}
			returns = returns[1:]
		}
		if newest.revision >= w.revision {
			first := h.At(int(newest.op))
			second := h.At(int(w.op))
			return invalidResult(fmt.Sprintf("%s was acknowledged at revision %d, "+
				"and called %s after revision %d had been answered",
				opPhrase(&second), w.revision, formatDuration(w.at-newest.at), newest.revision), first, second).
				withOldRevision(&second, w.revision, &first, newest.revision)
		}
	}
	return nil
}

// revisionsInOrder reports whether the revisions of a packed history are certain to agree with real-time order.
func revisionsInOrder(h *history.History) bool {
	var d Dates
	for i, o := range h.Rows() {
		revision, _, _ := h.Revisions(i)
		d.Take(o.Kind, o.Outcome, revision, o.Call, o.Return)
	}
	return d.InOrder()
}

// Dates records, for each revision, when its write was called and when it was first returned. It accepts operations in
// any order and uses 16 bytes per revision.
type Dates struct {
	called, answered []time.Duration
	ops              int64
	undecidable      bool
}

// Take adds an operation.
func (d *Dates) Take(kind history.Kind, outcome history.Outcome, revision int64, call, ret time.Duration) {
	d.ops++
	if outcome != history.OK || revision == 0 || d.undecidable {
		return
	}
	const spareRevisions, revisionsPerOp = 1000, 4 // more would take more memory than the operations
	if revision < 0 || revision > spareRevisions+revisionsPerOp*d.ops {
		d.undecidable = true
		return
	}
	for int64(len(d.called)) <= revision {
		d.called = append(d.called, math.MinInt64)
		d.answered = append(d.answered, math.MaxInt64)
	}
	d.answered[revision] = min(d.answered[revision], ret)
	if kind == history.Write {
		d.undecidable = d.called[revision] != math.MinInt64 // two writes have it
		d.called[revision] = call
	}
}

// InOrder reports whether the revisions are certain to agree with real-time order. They agree if no operation returned
// before the call of a write with the same or a lower revision. It takes O(n) time.
func (d *Dates) InOrder() bool {
	latest := time.Duration(math.MinInt64)
	for r, call := range d.called {
		if latest = max(latest, call); d.answered[r] < latest {
			return false
		}
	}
	return !d.undecidable
}

func invalidResult(detail string, ops ...history.Op) *Result {
	return &Result{Verdict: Invalid, Detail: detail, Evidence: ops}
}
