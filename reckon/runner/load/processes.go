package load

import (
	"cmp"
	"container/heap"
	"slices"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
)

// Processes hands out logical process ids. An operation that ends Unknown may take effect at any later time, as if its
// process were still running it. That process is therefore retired, and the next operation gets a new one:
//
//	c1/0  write k=a  [1 ......... unknown, and it may still land here ->
//	c1/0  write k=b             [5, 6]   would claim that a came before b
//	c1/1  write k=b             [5, 6]   claims nothing
//
// Call and Return are read from the clock under the lock that assigns processes. Otherwise a Call could precede the
// Return of the previous operation of its process, and the process would seem to do two things at once.
type Processes struct {
	mu    sync.Mutex
	slots []processSlot
	free  []int
	busy  int
	quiet chan struct{} // closed when busy falls to zero, while someone waits
}

type processSlot struct {
	op   reckon.Op
	busy bool
}

// Begin assigns op a free process and sets its Call. It returns the slot to pass to End and the number of operations in
// flight. index identifies the client among stride clients, which keeps their process ids distinct.
func (ps *Processes) Begin(op *reckon.Op, c clock.Clock, index, stride int) (slot, busy int) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	op.Call = c.Now()
	i := len(ps.slots)
	if n := len(ps.free); n > 0 {
		i = ps.free[n-1]
		ps.free = ps.free[:n-1]
	} else {
		ps.slots = append(ps.slots, processSlot{})
	}
	op.Process = i*stride + index
	ps.slots[i] = processSlot{*op, true}
	ps.busy++
	return i, ps.busy
}

// End sets op's Return, records it and frees its process, unless the outcome is unknown. It does nothing if the
// operation was abandoned, and so has been recorded already.
func (ps *Processes) End(i int, op reckon.Op, c clock.Clock, record func(reckon.Op)) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if !ps.slots[i].busy {
		return // abandoned
	}
	op.Return = c.Now()
	record(op)
	ps.slots[i] = processSlot{}
	if op.Outcome != history.Unknown {
		ps.free = append(ps.free, i)
	}
	ps.decrementBusy(1)
}

// Count returns how many logical processes there have been.
func (ps *Processes) Count() int {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return len(ps.slots)
}

// idle returns a channel that is closed when no operation is in flight.
func (ps *Processes) idle() <-chan struct{} {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	quiet := make(chan struct{})
	ps.quiet = quiet
	ps.decrementBusy(0)
	return quiet
}

// decrementBusy notes that n operations have ended, and wakes the waiter if none is left. The caller holds mu.
func (ps *Processes) decrementBusy(n int) {
	ps.busy -= n
	if ps.busy == 0 && ps.quiet != nil {
		close(ps.quiet)
		ps.quiet = nil
	}
}

// abandon records every operation in flight as unknown, or as failed if it is a read.
func (ps *Processes) abandon(now time.Duration, record func(reckon.Op)) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for i, s := range ps.slots {
		if !s.busy {
			continue
		}
		s.op.Return = now
		s.op.Error = "the client did not return"
		if s.op.Kind == history.Read {
			s.op.Outcome = history.Failed
		}
		record(s.op)
		ps.slots[i] = processSlot{}
	}
	ps.busy = 0
}

// Sequence assigns logical processes to finished operations, starting at slot first. The operations of one process do
// not overlap, and none follows an operation whose outcome is unknown.
func Sequence(ops []reckon.Op, first, index, stride int) {
	byCall := make([]*reckon.Op, len(ops))
	for i := range ops {
		byCall[i] = &ops[i]
	}
	slices.SortStableFunc(byCall, func(a, b *reckon.Op) int { return cmp.Compare(a.Call, b.Call) })
	var free opsByReturn // the last operation of each process that can be reused
	next := first
	for _, op := range byCall {
		if len(free) > 0 && free[0].Return < op.Call {
			op.Process = heap.Pop(&free).(*reckon.Op).Process
		} else {
			op.Process = next*stride + index
			next++
		}
		if op.Outcome != history.Unknown {
			heap.Push(&free, op)
		}
	}
}

// opsByReturn is a heap (container/heap).
type opsByReturn []*reckon.Op

func (r opsByReturn) Len() int { return len(r) }

func (r opsByReturn) Less(i, j int) bool { return r[i].Return < r[j].Return }

func (r opsByReturn) Swap(i, j int) { r[i], r[j] = r[j], r[i] }

func (r *opsByReturn) Push(x any) { *r = append(*r, x.(*reckon.Op)) }

func (r *opsByReturn) Pop() any {
	last := (*r)[len(*r)-1]
	*r = (*r)[:len(*r)-1]
	return last
}
