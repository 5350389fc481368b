package check

import (
	"cmp"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A place is the position of an operation, or of one of its actions, in revision order.
type place struct {
	revision int64
	o        *history.Op
	op       int32 // the operation's index in the recording
	action   int16 // wholeOp, timeOnly, or the number of an action that reads an older revision
	isWrite  bool  // the operation changed something, and so created the revision
}

// Values of place.action.
const (
	wholeOp = -1 // the whole operation
	// timeOnly marks a response that only shows that the store had reached the revision. It is not applied.
	timeOnly = -2
)

// before reports whether p sorts before q. Places are sorted by revision. Within a revision, the write comes first and
// the other operations follow by call time.
func (p *place) before(q *place) bool {
	if p.revision != q.revision {
		return p.revision < q.revision
	}
	if p.isWrite != q.isWrite {
		return p.isWrite
	}
	return cmp.Or(cmp.Compare(p.o.Call, q.o.Call), cmp.Compare(p.op, q.op), cmp.Compare(p.action, q.action)) < 0
}

// A placeHeap is a binary min-heap ordered by place.before.
type placeHeap []place

func (h *placeHeap) push(p place) {
	heap := append(*h, p)
	i := len(heap) - 1
	for i > 0 {
		parent := (i - 1) / 2
		if !p.before(&heap[parent]) {
			break
		}
		heap[i] = heap[parent]
		i = parent
	}
	heap[i] = p
	*h = heap
}

func (h *placeHeap) pop() place {
	heap := *h
	first := heap[0]
	last := heap[len(heap)-1]
	heap[len(heap)-1] = place{} // so that its operation can be collected
	heap = heap[:len(heap)-1]
	*h = heap
	if len(heap) == 0 {
		return first
	}
	i := 0
	for child := 1; child < len(heap); child = 2*i + 1 {
		if child+1 < len(heap) && heap[child+1].before(&heap[child]) {
			child++
		}
		if !heap[child].before(&last) {
			break
		}
		heap[i] = heap[child]
		i = child
	}
	heap[i] = last
	return first
}

// isDataOp reports whether the operation reads or writes keys, and is not a probe. Not all probes are recorded.
func isDataOp(o *history.Op) bool { return o.Verb == history.Data && o.Stage != history.Probing }

// answeredLocally reports whether a member may answer the operation by itself, without a majority.
func answeredLocally(o *history.Op) bool { return o.Serializable || o.Verb == history.KeepAlive }

// isRangeOfPast reports whether t is a range at an older revision. t may be nil.
func isRangeOfPast(t *history.Txn) bool { return t != nil && t.IsRange() && t.Then[0].At != 0 }

// placesOf calls add with each position that the operation has in revision order. It skips operations that were not
// acknowledged or have no store revision.
func placesOf(o *history.Op, i int32, add func(place)) {
	if o.Outcome != history.OK || o.Store == 0 {
		return
	}
	p := place{revision: o.Store, o: o, op: i, action: wholeOp, isWrite: o.Kind == history.Write && o.Revision != 0}
	if !isDataOp(o) {
		p.action = timeOnly
	}
	if o.Txn == nil || p.action == timeOnly {
		add(p)
		return
	}
	if isRangeOfPast(o.Txn) {
		add(place{revision: o.Txn.Then[0].At, o: o, op: i, action: wholeOp})
		p.action = timeOnly
		add(p)
		return
	}
	for n, a := range o.Txn.Taken() {
		if a.At != 0 {
			add(place{revision: a.At, o: o, op: i, action: int16(n)})
		}
	}
	add(p)
}
