package check

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A clockOffset is the range by which one client's clock may be ahead of all others, such that no recorded effect
// precedes its cause.
type clockOffset struct {
	client             string
	minAhead, maxAhead time.Duration
}

func (o clockOffset) midpoint() time.Duration { return o.minAhead + (o.maxAhead-o.minAhead)/2 }

func (o clockOffset) String() string {
	by := o.midpoint()
	side := "ahead of"
	if by < 0 {
		by = -by
		side = "behind"
	}
	return fmt.Sprintf("nothing contradicts the order of revisions if the clock of %s was %s %s the others",
		o.client, formatDuration(by), side)
}

// clockBounds bounds the skew between clients' clocks, using operations that must have been called before others
// returned:
//
//	w(a) by c1 |--| revision 300
//	w(b) by c2         |--| revision 299      c2's clock is ahead, or the store is wrong
//
// If w(b) came first, it was called before w(a) returned. So c2's clock is ahead by at least the time between the two.
// Every pair of clients has a bound in each direction, which holds for the whole recording. So a skewed clock can
// explain many responses, but not a single stale one if other responses show that the clock is right.
type clockBounds struct {
	index map[string]int // by client name: its index in the slices
	names []string
	ahead [][]time.Duration // [b][a]: the most that b's clock can be ahead of a's
	// called holds, by client, the latest call of the operations that are known to precede the next one.
	called []time.Duration
	// reads are those of the current revision. They may have run in any order, so they count from the next revision on.
	reads    []clientCall
	revision int64
}

type clientCall struct {
	client int
	at     time.Duration
}

func newClockBounds() *clockBounds { return &clockBounds{index: map[string]int{}} }

func (c *clockBounds) clientIndex(name string) int {
	i, known := c.index[name]
	if !known {
		i = len(c.names)
		c.index[name] = i
		c.names = append(c.names, name)
		c.called = append(c.called, math.MinInt64)
		for a := range c.ahead {
			c.ahead[a] = append(c.ahead[a], math.MaxInt64)
		}
		c.ahead = append(c.ahead, slices.Repeat([]time.Duration{math.MaxInt64}, len(c.names)))
	}
	return i
}

// addOp adds the next operation in revision order. writes is true if the operation created the revision. orders is true
// if it must respect real-time order. If neither is set, only its return time is used.
func (c *clockBounds) addOp(o *history.Op, revision int64, writes, orders bool) {
	if revision != c.revision {
		for _, r := range c.reads {
			c.called[r.client] = max(c.called[r.client], r.at)
		}
		c.reads = c.reads[:0]
		c.revision = revision
	}
	client := c.clientIndex(o.Client)
	if o.Outcome == history.OK {
		for a, at := range c.called {
			if at != math.MinInt64 {
				c.addBound(a, client, at, o.Return)
			}
		}
	}
	switch {
	case writes:
		c.called[client] = max(c.called[client], o.Call)
	case orders:
		c.reads = append(c.reads, clientCall{client, o.Call})
	}
}

// addBound records that a call by client a preceded a response to client b.
func (c *clockBounds) addBound(a, b int, called, answered time.Duration) {
	c.ahead[b][a] = min(c.ahead[b][a], answered-called)
}

// offsets yields each offset of a single clock that satisfies all bounds.
func (c *clockBounds) offsets() iter.Seq[clockOffset] {
	return func(yield func(clockOffset) bool) {
		for skewed, name := range c.names {
			o := clockOffset{client: name, minAhead: math.MinInt64, maxAhead: math.MaxInt64}
			possible := true
			for b := range c.names {
				for a, bound := range c.ahead[b] {
					switch {
					case (a == skewed) == (b == skewed): // the offset does not affect this pair
						possible = possible && bound >= 0
					case b == skewed:
						o.maxAhead = min(o.maxAhead, bound)
					case bound != math.MaxInt64:
						o.minAhead = max(o.minAhead, -bound)
					}
				}
			}
			if possible && o.minAhead <= o.maxAhead && !yield(o.withFiniteBounds()) {
				return
			}
		}
	}
}

// withFiniteBounds replaces an unbounded end of the range by a finite one.
func (o clockOffset) withFiniteBounds() clockOffset {
	const far = time.Minute
	if o.minAhead == math.MinInt64 {
		o.minAhead = min(o.maxAhead, 0) - far
	}
	if o.maxAhead == math.MaxInt64 {
		o.maxAhead = max(o.minAhead, 0) + far
	}
	return o
}

// smallestOffset returns the smallest offset that satisfies all bounds. ok is false if there is none, or if the clocks
// need no correction.
func (c *clockBounds) smallestOffset() (found clockOffset, ok bool) {
	for o := range c.offsets() {
		if o.minAhead <= 0 && o.maxAhead >= 0 {
			return clockOffset{}, false
		}
		if !ok || o.midpoint().Abs() < found.midpoint().Abs() {
			found = o
			ok = true
		}
	}
	return found, ok
}

// clockBoundsOf derives the bounds from the store's revisions or, without revisions, from reads of other clients'
// writes.
func clockBoundsOf(h *history.History) (c *clockBounds, revisions bool) {
	s := newSweep(inMemory{h})
	s.ignoreTimes = true
	s.judge()
	if len(s.clocks.names) > 0 {
		return s.clocks, true
	}
	c = newClockBounds()
	writer := map[string]*history.Op{}
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Kind == history.Write && o.Txn == nil && o.Value != "" {
			writer[o.Key+"\x00"+history.Abridge(o.Value)] = o
		}
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		for kv := range answersOf(o) {
			if w := writer[kv.Key+"\x00"+kv.Value]; w != nil {
				c.addBound(c.clientIndex(w.Client), c.clientIndex(o.Client), w.Call, o.Return)
			}
		}
	}
	return c, false
}

// offsetsTried is the number of offsets tried within a clock's bounds if the history has no revisions.
const offsetsTried = 5

// AllowForClockSkew returns r, a check's result on h, unless clock skew explains its violation. If correcting the clock of a
// single client removes the violation, the result is Unknown. judge runs the check again. A history that has one
// clock has no skew.
func AllowForClockSkew(h *history.History, r Result, judge func(*history.History) Result) Result {
	if r.Verdict != Invalid || h.OneClock {
		return r
	}
	unpacked := h.Unpacked()
	c, revisions := clockBoundsOf(unpacked)
	if len(c.names) < 2 {
		return r
	}
	for o := range c.offsets() {
		var shifts []time.Duration
		switch {
		case !revisions:
			for n := range time.Duration(offsetsTried) {
				shifts = append(shifts, o.minAhead+(o.maxAhead-o.minAhead)*n/(offsetsTried-1))
			}
		case o.minAhead > 0 || o.maxAhead < 0: // else the clocks are right
			shifts = append(shifts, o.midpoint())
		}
		slices.SortFunc(shifts, func(a, b time.Duration) int { return cmp.Compare(a.Abs(), b.Abs()) })
		for _, d := range shifts {
			if d == 0 {
				continue
			}
			corrected := o.correctHistory(unpacked, d)
			if h != unpacked {
				corrected = corrected.Packed()
			}
			if rechecked := judge(corrected); rechecked.Verdict != Invalid {
				o.minAhead = d
				o.maxAhead = d
				return clocksDisagree(o.String() + "; as recorded, " + r.Detail).withName(r.Name)
			}
		}
	}
	return r
}

// correctHistory returns a copy of h in which the client's times are moved back by the given duration.
func (o clockOffset) correctHistory(h *history.History, by time.Duration) *history.History {
	corrected := *h
	corrected.Ops = slices.Clone(h.Ops)
	corrected.Notices = slices.Clone(h.Notices)
	for i := range corrected.Ops {
		if x := &corrected.Ops[i]; x.Client == o.client {
			x.Due = x.Due - by
			x.Call = x.Call - by
			x.Return = x.Return - by
		}
	}
	for i := range corrected.Notices {
		if n := &corrected.Notices[i]; strings.HasPrefix(n.Stream, o.client+"/") {
			n.At -= by
		}
	}
	return &corrected
}
