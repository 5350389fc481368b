// Package load sends the operations of one client when they are due, and gives each its logical process, its times and
// its outcome. It has no side effects other than through the functions that it is given.
package load

import (
	"context"
	"fmt"
	"iter"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// Config is what a generator needs to know of its client and of the run.
type Config struct {
	Name   string // of the client host
	Client reckon.Client
	Clock  clock.Clock
	// Wait blocks until the clock reaches until or ctx ends.
	Wait      func(ctx context.Context, until time.Duration)
	Record    func(reckon.Op) // safe for concurrent use
	Timeout   time.Duration   // of one operation
	InFlight  int             // maximum number of operations in flight
	Index     int             // of this client, from 0
	Clients   int             // number of clients
	Processes *Processes      // shared with whatever else this client does in the run
	Failover  plan.KeepAliveFailover
}

// A Generator sends one client's operations when they are due, whether or not earlier ones have finished. A store that
// stalls then shows as latency, not as fewer samples.
type Generator struct{ Config }

// NewGenerator returns a generator.
func NewGenerator(c Config) *Generator { return &Generator{c} }

// Grace is how long after its time-out an operation may still return before its client is
// considered hung.
const Grace = 2 * time.Second

// inFlightLimitError is the error of a generator that reached its limit of operations in flight.
type inFlightLimitError int

func (e inFlightLimitError) Error() string {
	return fmt.Sprintf("%d operations under way at once: the cap on one client", int(e))
}

// Send sends ops as an open-loop load. An operation whose Due is d is sent at start+d, unless that is at or after end.
// Send returns when every operation sent has been recorded with its outcome. lag is how late operations were sent, in
// nanoseconds. Retries count for neither result.
func (g *Generator) Send(
	ctx context.Context, ops iter.Seq[reckon.Op], start, end time.Duration,
) (offered int, lag *hdrhistogram.Histogram, err error) {
	lag = NewLag()
	w := workerPool{do: func(t task) { g.do(ctx, t) }}
	defer w.close()
	for op, answered := range withRetries(ops, g.Failover) {
		op.Due += start
		if op.Due >= end {
			break
		}
		g.Wait(ctx, op.Due)
		if ctx.Err() != nil {
			break
		}
		if answered != nil && answered.Load() {
			continue
		}
		op.Client = g.Name
		p, n := g.Processes.Begin(&op, g.Clock, g.Index, g.Clients)
		if op.Stage != history.Retry {
			AddLag(lag, op)
			offered++
		}
		w.start(task{op, p, answered})
		if n >= g.InFlight {
			err = inFlightLimitError(n)
			break
		}
	}
	g.drain(ctx)
	return offered, lag, err
}

// failurePause is how long a caller waits after a failed operation. Without it, a store that refuses at once would get
// as many operations as the CPUs can generate, and all would be recorded.
const failurePause = 100 * time.Millisecond

// OfferClosed sends ops as a closed-loop load from start until end. Each caller sends its next operation when its
// previous one has returned. An operation is due when it is sent, so lag is negligible. The results are as for Send.
func (g *Generator) OfferClosed(
	ctx context.Context, ops iter.Seq[reckon.Op], callers int, start, end time.Duration,
) (offered int, lag *hdrhistogram.Histogram, err error) {
	next, stop := iter.Pull(ops)
	defer stop()
	l := &closedLoop{Generator: g, next: next, end: end, lag: NewLag()}
	g.Wait(ctx, start)
	for range callers {
		go l.runCaller(ctx)
	}
	g.Wait(ctx, end)
	offered = l.close()
	g.drain(ctx)
	return offered, l.lag, nil
}

// A closedLoop is the state that the callers of a closed-loop load share.
type closedLoop struct {
	*Generator
	end time.Duration

	mu      sync.Mutex // also keeps calls in the order of the stream
	next    func() (reckon.Op, bool)
	over    bool
	offered int
	lag     *hdrhistogram.Histogram
}

// runCaller sends one operation at a time until the load is over.
func (l *closedLoop) runCaller(ctx context.Context) {
	for {
		t, ok := l.beginNext(ctx)
		if !ok {
			return
		}
		if l.do(ctx, t) != history.OK {
			_ = clock.Sleep(ctx, failurePause) // beginNext checks ctx
		}
	}
}

// beginNext begins the next operation. It returns false if the load is over.
func (l *closedLoop) beginNext(ctx context.Context) (task, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.Clock.Now()
	if l.over || now >= l.end || ctx.Err() != nil {
		return task{}, false
	}
	op, ok := l.next()
	if !ok {
		return task{}, false
	}
	op.Due = now
	op.Client = l.Name
	slot, _ := l.Processes.Begin(&op, l.Clock, l.Index, l.Clients)
	AddLag(l.lag, op)
	l.offered++
	return task{op: op, slot: slot}, true
}

// close ends the load, and returns how many operations were sent.
func (l *closedLoop) close() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.over = true
	return l.offered
}

// maxLag is the largest lag that a histogram holds. Larger values are clamped to it.
const maxLag = time.Minute

// NewLag returns an empty histogram of lag: how late operations were dispatched, in nanoseconds.
func NewLag() *hdrhistogram.Histogram { return hdrhistogram.New(1, int64(maxLag), 3) }

// AddLag records the lag of op, whose Call must be set.
func AddLag(lag *hdrhistogram.Histogram, op reckon.Op) {
	_ = lag.RecordValue(int64(min(max(op.Call-op.Due, 1), maxLag))) // always within its range
}

// do runs one operation, and returns its outcome.
func (g *Generator) do(ctx context.Context, t task) history.Outcome {
	ctx, cancel := context.WithTimeout(ctx, g.Timeout)
	defer cancel()
	done := g.Client.Do(ctx, t.op)
	if t.answered != nil && done.Answered() { // before its Return is read, so that no retry is due after that
		t.answered.Store(true)
	}
	g.Processes.End(t.slot, done, g.Clock, g.Record)
	return done.Outcome
}

// drain waits until nothing is in flight. An operation that does not return in time is recorded as
// unknown (a read as failed, since it cannot have had an effect), and its own return is ignored if
// it comes later.
func (g *Generator) drain(ctx context.Context) {
	limit := time.NewTimer(g.Timeout + Grace)
	defer limit.Stop()
	select {
	case <-g.Processes.idle():
	case <-limit.C:
		g.Processes.abandon(g.Clock.Now(), g.Record)
	}
}
