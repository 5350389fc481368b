package check

import (
	"fmt"
	"math"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Instants before and after every operation, far enough from the ends of int64 that two of them can
// be added.
const (
	beforeAll int64 = math.MinInt64 / 2
	afterAll  int64 = math.MaxInt64 / 2
)

// An operation has the part of a history.Op that matters for a register. Its interval is closed: [1, 2] and [2, 3] are
// concurrent. Clocks have a finite resolution, so two operations that share an instant may have happened in either
// order. With open intervals, a correct store could fail the check:
//
//	w(a)  |--|           [1, 2]
//	r(-)     |--|        [2, 3]   found nothing: right, if both took effect at 2 and the read first
type operation struct {
	op        int32 // index in the record; -1 for a synthetic operation, such as the initial write
	cluster   int32
	write     bool
	call, ret int64
}

// A cluster is a write and the reads of its value. Cluster 0 has the reads that found nothing, and a synthetic initial
// write that precedes all operations.
type cluster struct {
	write int // index into register.ops
	// early is the operation that returned first, and late the one that was called last. The cluster's
	// zone is between ops[early].ret and ops[late].call.
	early, late int
}

// A register is one key, reduced to what can matter. Soundness: the whole history of
// the key is linearizable if and only if the reduced one is.
//
//   - A read that was not answered is dropped: it changed nothing and says nothing.
//
//   - A failed write is dropped: the client promised that it has no effect. (If its
//     value was read, that promise was broken, and the key never gets here.)
//
//   - A write of unknown outcome that no read observed is dropped. Whatever order worked
//     with it works without it, since no read depends on it; and whatever order works
//     without it works with it put last, since it never returned:
//
//     w(a) |--|
//     w(u)    |-----?                u may come after the last read,
//     r(a)            |--|           or may never have happened
//
//   - A write of unknown outcome that was observed is known to return after
//     everything: its interval ends at afterAll.
type register struct {
	r        *record
	key      string
	ops      []operation
	clusters []cluster
}

// register builds the reduced register of a key. If a read returned an impossible value, it returns a finding instead.
func (r *record) register(key keyOps) (*register, *finding) {
	reg := &register{
		r: r, key: key.name,
		ops: make([]operation, 0, len(key.ops)+1), clusters: make([]cluster, 0, len(key.ops)/2+1),
	}
	seen, f := r.observedUnknownWrites(key)
	if f != nil {
		return nil, f
	}
	reg.addWrite(operation{op: -1, write: true, call: beforeAll, ret: beforeAll})
	for _, i := range key.ops {
		o := r.row(i)
		if o.Kind != history.Write || o.Outcome == history.Failed {
			continue
		}
		if o.Outcome == history.Unknown && !seen[i] {
			continue
		}
		ret := int64(o.Return)
		if o.Outcome == history.Unknown {
			ret = afterAll
		}
		r.cluster[i] = int32(len(reg.clusters))
		reg.addWrite(operation{op: i, cluster: r.cluster[i], write: true, call: int64(o.Call), ret: ret})
	}
	for _, i := range key.ops {
		o := r.row(i)
		if o.Kind != history.Read || o.Outcome != history.OK {
			continue
		}
		c := int32(0)
		if !r.foundAbsent(i) {
			w, _ := r.writerOfValue(o.Value)
			c = r.cluster[w]
		}
		reg.addRead(operation{op: i, cluster: c, call: int64(o.Call), ret: int64(o.Return)})
	}
	return reg, nil
}

func (r *register) addWrite(w operation) {
	at := len(r.ops)
	r.ops = append(r.ops, w)
	r.clusters = append(r.clusters, cluster{write: at, early: at, late: at})
}

func (r *register) addRead(read operation) {
	at := len(r.ops)
	r.ops = append(r.ops, read)
	c := &r.clusters[read.cluster]
	if read.ret < r.ops[c.early].ret {
		c.early = at
	}
	if read.call > r.ops[c.late].call {
		c.late = at
	}
}

// observedUnknownWrites returns the writes of unknown outcome whose values were read. It also returns a finding if a
// read's value came from no write, a failed write or another key. The smallest proof wins, then the earliest.
func (r *record) observedUnknownWrites(key keyOps) (seen map[int32]bool, worst *finding) {
	for _, i := range key.ops {
		o := r.row(i)
		if o.Kind != history.Read || o.Outcome != history.OK || r.foundAbsent(i) {
			continue
		}
		w, ok := r.writerOfValue(o.Value)
		if !ok || r.row(w).Key != o.Key || r.row(w).Outcome == history.Failed {
			read := r.at(i)
			if f := r.thinAirFinding(&read, w, ok); f.betterThan(worst) {
				worst = f
			}
			continue
		}
		if r.row(w).Outcome == history.Unknown {
			if seen == nil {
				seen = make(map[int32]bool)
			}
			seen[w] = true
		}
	}
	return seen, worst
}

// thinAirFinding describes a read whose value came from no write, a failed write or another key.
func (r *record) thinAirFinding(read *history.Op, writer int32, written bool) *finding {
	const brief = "%s returned a value of key %s %s"
	if !written {
		return newFinding(read.Return, read.Key, describeRead(read)+", which nobody ever wrote", *read).
			withBrief(brief, nodeOf(read), read.Key, "that nobody wrote")
	}
	w := r.at(writer)
	if w.Key != read.Key {
		detail := fmt.Sprintf("%s, which %s wrote to key %s", describeRead(read), processName(&w), w.Key)
		return newFinding(read.Return, read.Key, detail, *read).
			withBrief(brief, nodeOf(read), read.Key, "that was written to key "+w.Key)
	}
	detail := fmt.Sprintf("%s, whose write by %s failed%s, so it must never take effect",
		describeRead(read), processName(&w), errorSuffix(&w))
	return newFinding(read.Return, read.Key, detail, w, *read).
		withBrief(brief, nodeOf(read), read.Key, "whose write had failed")
}

func newFinding(at time.Duration, key, detail string, evidence ...history.Op) *finding {
	return &finding{detail: "key " + key + ": " + detail, evidence: sortByCall(evidence), at: at}
}
