package check

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A pair is two operations of which the first returned before the second was called.
type pair struct{ first, second int } // indexes into register.ops

// A proof shows that clusters a and b cannot be ordered: one pair puts a before b, and another puts b before a. It
// consists of these four operations and the writes of both clusters. Some of them may be the same operation.
type proof struct {
	a, b   int32
	ab, ba pair
	set    []int // indexes into register.ops
}

// bestProof returns the smallest proof that takes one operation from each of the four lists, or nil.
func (r *register) bestProof(a, b int32, abFirst, abSecond, baFirst, baSecond []int) *proof {
	var best *proof
	for _, x := range abFirst {
		for _, y := range abSecond {
			for _, u := range baFirst {
				for _, v := range baSecond {
					if r.ops[x].ret >= r.ops[y].call || r.ops[u].ret >= r.ops[v].call {
						continue
					}
					set := r.distinctOps(r.clusters[a].write, r.clusters[b].write, x, y, u, v)
					if best == nil || len(set) < len(best.set) {
						best = &proof{a: a, b: b, ab: pair{x, y}, ba: pair{u, v}, set: set}
					}
				}
			}
		}
	}
	return best
}

// proveConflict returns a proof that clusters a and b conflict, or nil if they do not. Their earliest and latest
// operations always suffice. The writes are tried too, because they are part of the proof anyway.
func (r *register) proveConflict(a, b int32) *proof {
	earlyA := r.proofCandidates(a, r.clusters[a].early)
	lateA := r.proofCandidates(a, r.clusters[a].late)
	earlyB := r.proofCandidates(b, r.clusters[b].early)
	lateB := r.proofCandidates(b, r.clusters[b].late)
	return r.bestProof(a, b, earlyA, lateB, earlyB, lateA)
}

// smallestProof returns the smallest proof that the clusters of p conflict.
//
// A proof must include the write of each of its reads. Otherwise it would "prove" that the value came from nowhere. It
// also needs both clusters, because one cluster alone is always linearizable. So it can only shrink by using fewer
// reads: none, one or two of each cluster. If it needs two reads, or one and the write, the earliest and the latest are
// as good as any, and proveConflict has tried them. But a single read may serve in both pairs: it follows one operation
// of the other cluster and precedes another. That read need not be the earliest or the latest:
//
//	w(a) |--|
//	w(b)  |--------?
//	r(b)      |--|                        after w(a), so a before b; and before r(a), so b before a
//	r(b)          |--|                    the latest of b, which proves no more
//	r(a)            |--|
func (r *register) smallestProof(p *proof) *proof {
	keepSmaller := func(q *proof) {
		if q != nil && len(q.set) < len(p.set) {
			p = q
		}
	}
	a := p.a
	b := p.b
	earlyA := r.proofCandidates(a, r.clusters[a].early)
	lateA := r.proofCandidates(a, r.clusters[a].late)
	earlyB := r.proofCandidates(b, r.clusters[b].early)
	lateB := r.proofCandidates(b, r.clusters[b].late)
	for i := range r.ops {
		switch o := &r.ops[i]; {
		case o.write:
		case o.cluster == a:
			keepSmaller(r.bestProof(a, b, []int{i}, lateB, earlyB, []int{i}))
		case o.cluster == b:
			keepSmaller(r.bestProof(a, b, earlyA, []int{i}, []int{i}, lateA))
		}
	}
	return p
}

// betterProof reports whether p should be reported instead of q. The smaller proof wins, then the one with the earlier
// stale read.
func (r *register) betterProof(p, q *proof) bool {
	if q == nil {
		return true
	}
	ps, _ := r.stalePair(p.ab, p.ba)
	qs, _ := r.stalePair(q.ab, q.ba)
	return cmp.Or(cmp.Compare(len(p.set), len(q.set)), cmp.Compare(r.ops[ps.second].call, r.ops[qs.second].call)) < 0
}

// findingOf converts a proof to a finding.
func (r *register) findingOf(p *proof) *finding {
	evidence := make([]history.Op, len(p.set))
	for i, at := range p.set {
		evidence[i] = *r.op(at)
	}
	stale, order := r.stalePair(p.ab, p.ba)
	f := newFinding(time.Duration(r.ops[stale.second].call), r.key, r.explain(stale, order), evidence...)
	f.staleRead = true
	read := r.op(stale.second)
	seen := r.op(stale.first)
	after := formatDuration(read.Call - seen.Return)
	if foundAbsent(read) {
		return f.withBrief("%s did not find key %s, %s after a value was %s", nodeOf(read), r.key, after, knownBy(seen))
	}
	return f.withBrief("%s returned an old value of key %s, %s after a newer one was %s",
		nodeOf(read), r.key, after, knownBy(seen))
}

// proofCandidates returns the write of cluster c, followed by other if that is a different operation.
func (r *register) proofCandidates(c int32, other int) []int {
	if w := r.clusters[c].write; w != other {
		return []int{w, other}
	}
	return []int{other}
}

// distinctOps returns the sorted indexes without duplicates and without the synthetic initial write.
func (r *register) distinctOps(places ...int) []int {
	slices.Sort(places)
	places = slices.Compact(places)
	return slices.DeleteFunc(places, func(at int) bool { return r.ops[at].op < 0 })
}

// stalePair returns the pair that ends in the stale read, and the pair that shows that its value had been overwritten.
// With ab = (x, y) and ba = (u, v), at least one of y and v is a read. If both were writes, u would return before v is
// called, and so before y is called, because x is no earlier than its write v. But u is no earlier than its write y. If
// both are reads, the later one is the stale one.
func (r *register) stalePair(ab, ba pair) (stale, order pair) {
	v := &r.ops[ba.second]
	y := &r.ops[ab.second]
	if v.write || (!y.write && y.call > v.call) {
		return ab, ba
	}
	return ba, ab
}

// explain describes a conflict in one sentence.
func (r *register) explain(stale, order pair) string {
	read := r.op(stale.second)
	seen := r.op(stale.first)
	s := describeRead(read)
	ago := formatDuration(read.Call - seen.Return)
	if seen.Kind == history.Write {
		s += fmt.Sprintf(" although %s had been acknowledged %s before", seen.Value, ago)
	} else {
		s += fmt.Sprintf(" although %s had read %s %s before", processName(seen), seen.Value, ago)
	}
	// Two writes one after the other need no explanation, nor does a write after absence.
	x := &r.ops[order.first]
	y := &r.ops[order.second]
	if x.op < 0 || (x.write && y.write) {
		return s
	}
	return s + fmt.Sprintf(", and %s began after %s had ended",
		opPhrase(r.op(order.second)), opPhrase(r.op(order.first)))
}

// op returns the recorded operation of r.ops[at].
func (r *register) op(at int) *history.Op {
	o := r.r.at(r.ops[at].op)
	return &o
}

// describeRead formats a read and its result: "c1/4 read a17 (revision 40, from n2)".
func describeRead(read *history.Op) string {
	s := processName(read)
	if foundAbsent(read) {
		s += " found nothing"
	} else {
		s += " read " + read.Value
	}
	switch {
	case read.Revision != 0 && read.Member != "":
		s += fmt.Sprintf(" (revision %d, from %s)", read.Revision, read.Member)
	case read.Revision != 0:
		s += fmt.Sprintf(" (revision %d)", read.Revision)
	case read.Member != "":
		s += fmt.Sprintf(" (from %s)", read.Member)
	}
	return s
}

// opPhrase returns an operation as a noun: "c1/4's write of a17".
func opPhrase(o *history.Op) string {
	if o.Kind == history.Read && foundAbsent(o) {
		return processName(o) + "'s read of nothing"
	}
	return fmt.Sprintf("%s's %s of %s", processName(o), o.Kind, o.Value)
}

func processName(o *history.Op) string { return fmt.Sprintf("%s/%d", o.Client, o.Process) }

// errorSuffix returns the operation's error in parentheses, or "" if it has none.
func errorSuffix(o *history.Op) string {
	if o.Error == "" {
		return ""
	}
	return " (" + o.Error + ")"
}

// formatDuration formats d with three significant digits: "1.2 s".
func formatDuration(d time.Duration) string {
	switch {
	case d >= time.Second:
		return fmt.Sprintf("%.3g s", d.Seconds())
	case d >= time.Millisecond:
		return fmt.Sprintf("%.3g ms", d.Seconds()*1e3)
	}
	return fmt.Sprintf("%.3g us", d.Seconds()*1e6)
}

// sortByCall sorts ops in place by call time, then by return time, and returns them.
func sortByCall(ops []history.Op) []history.Op {
	slices.SortStableFunc(ops, func(a, b history.Op) int {
		return cmp.Or(cmp.Compare(a.Call, b.Call), cmp.Compare(a.Return, b.Return))
	})
	return ops
}
