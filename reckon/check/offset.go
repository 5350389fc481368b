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
	client      string
	least, most time.Duration
}

func (o clockOffset) midpoint() time.Duration { return o.least + (o.most-o.least)/2 }

func (o clockOffset) String() string {
	by, side := o.midpoint(), "ahead of"
	if by < 0 {
		by, side = -by, "behind"
	}
	return fmt.Sprintf("nothing contradicts the order of revisions if the clock of %s was %s %s the others", o.client, formatDuration(by), side)
}

// clockBounds bounds the skew between clients' clocks, using operations that must have been called before others
// returned:
//
//	w(a) by c1 |--| revision 300
//	w(b) by c2         |--| revision 299      c2's clock is ahead, or the store is wrong
//
// If w(b) came first, it was called before w(a) returned. So c2's clock is ahead by at least the time between the two.
// Every pair of clients has a bound in each direction; they hold for the whole record, so that a wrong clock explains
// many answers, and one stale answer is not explained by a clock that others show to be right.
type clockBounds struct {
	of    map[string]int
	names []string
	ahead [][]time.Duration // [b][a]: the most that b's clock can be ahead of a's
	// by client: the latest call of what is known to have come before
	called []time.Duration
	// reads of one revision may have come in any order: they count from the next revision on
	reads    []call
	revision int64
}

type call struct {
	client int
	at     time.Duration
}

func newClockBounds() *clockBounds { return &clockBounds{of: map[string]int{}} }

func (c *clockBounds) clientIndex(name string) int {
	i, known := c.of[name]
	if !known {
		i = len(c.names)
		c.of[name], c.names, c.called = i, append(c.names, name), append(c.called, math.MinInt64)
		for a := range c.ahead {
			c.ahead[a] = append(c.ahead[a], math.MaxInt64)
		}
		c.ahead = append(c.ahead, slices.Repeat([]time.Duration{math.MaxInt64}, len(c.names)))
	}
	return i
}

// addOp adds the next operation in revision order. Unless own or orders is set, only its return time is used.
func (c *clockBounds) addOp(o *history.Op, revision int64, own, orders bool) {
	if revision != c.revision {
		for _, r := range c.reads {
			c.called[r.client] = max(c.called[r.client], r.at)
		}
		c.reads, c.revision = c.reads[:0], revision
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
	case own:
		c.called[client] = max(c.called[client], o.Call)
	case orders:
		c.reads = append(c.reads, call{client, o.Call})
	}
}

// addBound records that a call by client a preceded a response to client b.
func (c *clockBounds) addBound(a, b int, called, answered time.Duration) {
	c.ahead[b][a] = min(c.ahead[b][a], answered-called)
}

// offsets yields each offset of a single clock that satisfies all bounds.
func (c *clockBounds) offsets() iter.Seq[clockOffset] {
	return func(yield func(clockOffset) bool) {
		for one, name := range c.names {
			o := clockOffset{client: name, least: math.MinInt64, most: math.MaxInt64}
			possible := true // as for the clocks of the others
			for b := range c.names {
				for a, most := range c.ahead[b] {
					switch {
					case (a == one) == (b == one):
						possible = possible && most >= 0
					case b == one:
						o.most = min(o.most, most)
					case most != math.MaxInt64:
						o.least = max(o.least, -most)
					}
				}
			}
			if possible && o.least <= o.most && !yield(o.withFiniteBounds()) {
				return
			}
		}
	}
}

// withFiniteBounds replaces an unbounded end of the range by a finite one.
func (o clockOffset) withFiniteBounds() clockOffset {
	const far = time.Minute
	if o.least == math.MinInt64 {
		o.least = min(o.most, 0) - far
	}
	if o.most == math.MaxInt64 {
		o.most = max(o.least, 0) + far
	}
	return o
}

// smallestOffset returns the smallest offset that satisfies all bounds. ok is false if there is none, or if the clocks
// need no correction.
func (c *clockBounds) smallestOffset() (found clockOffset, ok bool) {
	for o := range c.offsets() {
		if o.least <= 0 && o.most >= 0 {
			return clockOffset{}, false
		}
		if !ok || o.midpoint().Abs() < found.midpoint().Abs() {
			found, ok = o, true
		}
	}
	return found, ok
}

// clockBoundsOf derives the bounds from the store's revisions or, without revisions, from reads of other clients'
// writes.
func clockBoundsOf(h *history.History) (c *clockBounds, revisions bool) {
	s := newSweep(inMemory{h})
	s.undated = true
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

// Excused returns r, a check's result on h, unless clock skew explains its violation. If correcting the clock of a
// single client removes the violation, the result is Unknown. judge runs the check again.
func Excused(h *history.History, r Result, judge func(*history.History) Result) Result {
	if r.Verdict != Invalid {
		return r
	}
	whole := h.Unpacked()
	c, revisions := clockBoundsOf(whole)
	if len(c.names) < 2 {
		return r
	}
	for o := range c.offsets() {
		var by []time.Duration
		switch {
		case !revisions:
			for n := range time.Duration(offsetsTried) {
				by = append(by, o.least+(o.most-o.least)*n/(offsetsTried-1))
			}
		case o.least > 0 || o.most < 0: // else the clocks are right
			by = append(by, o.midpoint())
		}
		slices.SortFunc(by, func(a, b time.Duration) int { return cmp.Compare(a.Abs(), b.Abs()) })
		for _, d := range by {
			if d == 0 {
				continue
			}
			righted := o.correctHistory(whole, d)
			if h != whole {
				righted = righted.Packed()
			}
			if again := judge(righted); again.Verdict != Invalid {
				o.least, o.most = d, d
				return clocksDisagree(o.String() + "; as recorded, " + r.Detail).withName(r.Name)
			}
		}
	}
	return r
}

// correctHistory returns a copy of h in which the client's times are moved back by the given duration.
func (o clockOffset) correctHistory(h *history.History, by time.Duration) *history.History {
	righted := *h
	righted.Ops, righted.Notices = slices.Clone(h.Ops), slices.Clone(h.Notices)
	for i := range righted.Ops {
		if x := &righted.Ops[i]; x.Client == o.client {
			x.Due, x.Call, x.Return = x.Due-by, x.Call-by, x.Return-by
		}
	}
	for i := range righted.Notices {
		if n := &righted.Notices[i]; strings.HasPrefix(n.Stream, o.client+"/") {
			n.At -= by
		}
	}
	return &righted
}
