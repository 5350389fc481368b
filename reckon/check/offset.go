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

// An clockOffset is by how much the clock of one client may be ahead of all others, so that the record has no effect
// before its cause.
type clockOffset struct {
	client      string
	least, most time.Duration
}

// midpoint is the offset in the middle of what is possible.
func (o clockOffset) midpoint() time.Duration { return o.least + (o.most-o.least)/2 }

func (o clockOffset) String() string {
	by, side := o.midpoint(), "ahead of"
	if by < 0 {
		by, side = -by, "behind"
	}
	return fmt.Sprintf("nothing contradicts the order of revisions if the clock of %s was %s %s the others", o.client, formatDuration(by), side)
}

// clockBounds compares the clocks of clients by what must have been called before something else was answered:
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
	ahead [][]time.Duration // [b][a]: at most so much is b's clock ahead of a's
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

// addOp takes the next operation in the order of revisions. Of one that does not order others, only the answer counts.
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

// addBound notes that what a called then came before the answer that b got.
func (c *clockBounds) addBound(a, b int, called, answered time.Duration) {
	c.ahead[b][a] = min(c.ahead[b][a], answered-called)
}

// offsets yields the offsets of one clock that explain all there is.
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

// withFiniteBounds returns the offset with both its ends, where the record has but one.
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

// smallestOffset returns the smallest offset that explains all there is, if the clocks cannot be right as they are.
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

// clockBoundsOf compares the clocks by the store's revisions, or, without them, by who read what others wrote.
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

// offsetsTried is how many offsets within its bounds are tried of a clock that no revisions tell.
const offsetsTried = 5

// Excused returns the result of a check, given its verdict on the history. A violation is no evidence against the store
// if there is none once the clock of a single client is put right: then the result is Unknown. judge runs the check.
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

// correctHistory returns the history as it is if the client's clock was ahead by so much.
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
