package check

import (
	"cmp"
	"slices"
)

// decide checks the register by ordering its zones, in O(n log n). It follows Gibbons & Korach, Testing Shared
// Memories, SIAM J. Comput. 26(4), 1997, on histories in which each read identifies its write.
//
// Let e(A) be the earliest return in cluster A, and l(A) the latest call. A's zone lies between them.
//
// In any legal order, the operations of a cluster are adjacent: once another value is written, A's is never read again.
// So one cluster is entirely before or after another. If e(A) < l(B), some operation of A returned before one of B was
// called, so A precedes B. Two clusters conflict if e(A) < l(B) and e(B) < l(A), and then no order works. A stale read
// is an example:
//
//	w(a) |--|                      e(A)
//	w(b)        |--|               l(B) e(B)
//	r(a)               |--|        l(A)         e(A) < l(B) and e(B) < l(A)
//
// Now sort the clusters by the midpoints of their zones, e + l. Within each, put the write first and then the reads by
// call. Suppose that this order contradicts real time: x, of A, precedes y, of B, but y returned before x was called.
// That is impossible within a cluster, because no read returns before its write is called (see checkCausality), and
// the reads are sorted by call. So A ≠ B, and e(B) <= y.ret < x.call <= l(A). With e(A) + l(A) <= e(B) + l(B) it
// follows that e(A) <= l(B) - (l(A) - e(B)) < l(B), which is a conflict. So either this order works, or it fails at two
// clusters that conflict. No search is needed.
func (r *register) decide() (Verdict, *finding) {
	order := r.order()
	if !r.isLegalOrder(order) {
		return Unknown, nil
	}
	var best *proof
	consistent := true
	r.replay(order, func(x, y int) {
		consistent = false
		if p := r.proveConflict(r.ops[x].cluster, r.ops[y].cluster); p != nil && r.betterProof(p, best) {
			best = p
		}
	})
	switch {
	case consistent:
		return Valid, nil
	case best != nil:
		return Invalid, r.findingOf(r.smallestProof(best))
	}
	return Unknown, nil
}

// order returns the indexes of the operations, sorted by compare.
func (r *register) order() []int {
	order := make([]int, len(r.ops))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return r.compare(&r.ops[a], &r.ops[b]) })
	return order
}

// compare orders operations by the midpoint of their cluster's zone. Within a cluster, the write comes first and the
// reads follow by call.
func (r *register) compare(x, y *operation) int {
	switch {
	case x.cluster != y.cluster:
		return cmp.Or(cmp.Compare(r.zoneMidpoint(x.cluster), r.zoneMidpoint(y.cluster)),
			cmp.Compare(x.cluster, y.cluster))
	case x.write != y.write && x.write:
		return -1
	case x.write != y.write:
		return 1
	}
	return cmp.Or(cmp.Compare(x.call, y.call), cmp.Compare(x.op, y.op))
}

// zone returns the earliest return and the latest call of the cluster.
func (r *register) zone(c int32) (first, last int64) {
	return r.ops[r.clusters[c].early].ret, r.ops[r.clusters[c].late].call
}

// zoneMidpoint returns twice the midpoint of the cluster's zone.
func (r *register) zoneMidpoint(c int32) int64 {
	first, last := r.zone(c)
	return first + last
}

// isLegalOrder reports whether each read in the order returns the value of the latest write before it.
func (r *register) isLegalOrder(order []int) bool {
	state := int32(-1)
	for _, i := range order {
		o := &r.ops[i]
		if !o.write && o.cluster != state {
			return false
		}
		state = o.cluster
	}
	return true
}

// replay calls contradicts(x, y) for each y that returned before some x ahead of it in the order
// was called.
func (r *register) replay(order []int, contradicts func(x, y int)) {
	latest := order[0]
	for _, i := range order {
		if r.ops[i].ret < r.ops[latest].call {
			contradicts(latest, i)
		}
		if r.ops[i].call > r.ops[latest].call {
			latest = i
		}
	}
}
