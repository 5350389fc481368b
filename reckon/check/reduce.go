package check

import (
	"cmp"
	"slices"
)

// narrow shrinks each interval to the time in which the operation can have taken effect. A write takes effect before
// any read of it returns, and a read after its write was called. This gives a write of unknown outcome an end. That end
// is never before its call, because no read returns before its write is called.
//
//	w(u) |------?                w(u) |-------|
//	r(u)     |---|          ->   r(u)     |---|
//	r(u)        |------|         r(u)        |------|
func (r *register) narrow() []operation {
	ops := slices.Clone(r.ops)
	for i := range ops {
		o := &ops[i]
		c := &r.clusters[o.cluster]
		if o.write {
			o.ret = min(o.ret, r.ops[c.early].ret)
		} else {
			o.call = max(o.call, r.ops[c.write].call)
		}
	}
	return ops
}

// dropInnerReads keeps only the write and the last-called operation (late) of each cluster of narrowed operations. If
// an order works without the other reads, each dropped read r can be put back among the adjacent operations of its
// cluster. Whatever precedes the cluster precedes the write, so it was called by the write's narrowed return, which is
// no later than r's return. Whatever follows the cluster follows late, so it returned no sooner than late's call, which
// is no sooner than r's call.
//
//	w(a)  |--|                      w(a)  |--|
//	r(a)     |--|
//	r(a)       |----|          ->
//	r(a)            |---|           late            |---|
//	w(b)             |-----|        w(b)             |-----|
func (r *register) dropInnerReads(ops []operation) []operation {
	kept := make([]operation, 0, 2*len(r.clusters))
	for i, o := range ops {
		if o.write || i == r.clusters[o.cluster].late {
			kept = append(kept, o)
		}
	}
	return kept
}

// merge replaces a cluster by a single write if all its operations overlap, that is, if the latest call is no later
// than the earliest return. The write may take effect between those two.
//
//	w(a) |-------|
//	r(a)     |-----|           ->  w(a)      |---|
//	r(a)    |-------|
//
// If an order of the merged operations works, the cluster's operations can all take effect at the instant of the merged
// write. If an order of the original operations works, those of the cluster are adjacent in it, at instants from p to
// q. p is no later than the earliest return, and q is no sooner than the latest call. So some instant of [p, q] lies
// between the latest call and the earliest return, and all of them can be moved there.
func (r *register) merge(ops []operation) []operation {
	kept := ops[:0]
	for _, o := range ops {
		first, last := r.zone(o.cluster)
		switch {
		case first < last:
			kept = append(kept, o)
		case o.write:
			o.call = last
			o.ret = first
			kept = append(kept, o)
		}
	}
	return kept
}

// separate narrows the merged writes by the rule that decide uses: if a's earliest return is before b's latest call,
// all of a takes effect before all of b. So nothing of b takes effect before a's latest call, and nothing of a after
// b's earliest return. If that would leave an empty interval, no order works. The interval then stays unchanged, and
// porcupine finds the conflict.
//
//	w(a) |--|                     w(a) |--|
//	r(a)        |-------|    ->   r(a)        |-------|
//	w(b)      |----------|        w(b)        |--------|
//
// Porcupine tries writes as soon as they are called; this shows it that writes called during an
// outage take effect after what was read before it.
func (r *register) separate(ops []operation) []operation {
	from, to := r.clusterBounds()
	for i := range ops {
		o := &ops[i]
		if first, last := r.zone(o.cluster); first < last {
			continue
		}
		call := max(o.call, from[o.cluster])
		ret := min(o.ret, to[o.cluster])
		if call <= ret {
			o.call = call
			o.ret = ret
		}
	}
	return ops
}

// clusterBounds returns two times for each cluster. from is the latest call among the clusters that must precede it,
// and to is the earliest return among those that must follow it. They are valid for clusters whose earliest return is
// not before their own latest call. Other clusters are treated as preceding and following themselves.
func (r *register) clusterBounds() (from, to []int64) {
	n := len(r.clusters)
	first := make([]int64, n)
	last := make([]int64, n)
	for c := range n {
		first[c], last[c] = r.zone(int32(c))
	}
	from = latestPredecessorCalls(first, last)
	// The same backwards in time, where the calls are returns.
	for c := range n {
		first[c], last[c] = -last[c], -first[c]
	}
	to = latestPredecessorCalls(first, last)
	for c := range n {
		to[c] = -to[c]
	}
	return from, to
}

// latestPredecessorCalls returns, for each c, the largest last[d] of all d with first[d] < last[c], or beforeAll if
// there is none.
func latestPredecessorCalls(first, last []int64) []int64 {
	order := make([]int, len(first))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(first[a], first[b]) })
	prefixMax := []int64{beforeAll} // the largest last in each prefix of order
	for i, d := range order {
		prefixMax = append(prefixMax, max(prefixMax[i], last[d]))
	}
	found := make([]int64, len(first))
	for c := range found {
		n, _ := slices.BinarySearchFunc(order, last[c], func(d int, t int64) int { return cmp.Compare(first[d], t) })
		found[c] = prefixMax[n]
	}
	return found
}

// sortedRealOps returns the operations in call order, without the synthetic initial write.
func sortedRealOps(ops []operation) []operation {
	ops = slices.DeleteFunc(ops, func(o operation) bool { return o.op < 0 })
	slices.SortFunc(ops, func(a, b operation) int {
		return cmp.Or(cmp.Compare(a.call, b.call), cmp.Compare(a.op, b.op))
	})
	return ops
}

// noCluster is a state that no read can have found.
const noCluster = -1

// A segment is a part of a register's history that starts and ends with no operation in flight.
type segment struct {
	start int32 // the cluster whose value is there at the start, or noCluster
	ops   []operation
}

// minSegmentOps is the minimum number of operations in a segment. Each segment costs porcupine a goroutine, but
// porcupine's memory grows with the square of a segment's length.
const minSegmentOps = 48

// split cuts the operations, which are sorted by call, at instants at which none is in flight. It also determines the
// state at each cut. Values are unique, so there are three cases:
//
//   - One cluster has operations on both sides. Its write is on the left, because no read returns before its write is
//     called, and nothing may replace its value before the read on the right. So that value is the state at the cut.
//     The left segment gets a closing read of it, and the right segment starts with it.
//   - Two clusters have operations on both sides. Each would have to be the state at the cut, so no order works.
//     Whichever is carried over, the read of the other fails on the right.
//   - No cluster has. Then no read on the right depends on the state, and the right segment starts with noCluster.
//
// Any order of the whole puts the left segment before the right one, so it gives an order of each. Conversely, the
// orders of the segments concatenate to an order of the whole.
//
//	w(a) |--|         |           w(a) |--|
//	w(b)  |--|        |      ->   w(b)  |--|          then from a:  r(a) |--|
//	r(a)              ||--|       r(a)        |
//
// Every segment except the last has at least size operations.
func (r *register) split(ops []operation, size int) []segment {
	last := make([]int, len(r.clusters)) // by cluster: the place of its last operation
	for i, o := range ops {
		last[o.cluster] = i
	}
	var (
		segments []segment
		spanning = make(map[int32]bool) // clusters with operations on both sides of place i
		start    int32                  // cluster 0: the key is absent at first
		from     int
		latest   = beforeAll
	)
	if len(ops) > 0 && ops[last[0]].cluster == 0 {
		spanning[0] = true
	}
	for i, o := range ops {
		if i >= from+size && o.call > latest {
			c := int32(noCluster)
			for c = range spanning { // any one will do
				break
			}
			segments = append(segments, segment{start, withClosingRead(ops[from:i], c, o.call)})
			start = c
			from = i
		}
		latest = max(latest, o.ret)
		spanning[o.cluster] = true
		if last[o.cluster] == i {
			delete(spanning, o.cluster)
		}
	}
	return append(segments, segment{start, ops[from:]})
}

// withClosingRead returns ops followed by a read of cluster c's value at the given time. It adds nothing for noCluster.
func withClosingRead(ops []operation, c int32, at int64) []operation {
	if c == noCluster {
		return ops
	}
	return append(slices.Clone(ops), operation{op: -1, cluster: c, call: at, ret: at})
}
