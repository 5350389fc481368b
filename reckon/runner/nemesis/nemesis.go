// Package nemesis injects the faults of a plan. It injects each when it is due, retries those that do not take effect,
// heals them, and records every step. It has no side effects other than through its Config, so the same
// code serves real and simulated clusters.
package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// A Target is the cluster that a nemesis injects faults into. The real one is in reckon/runner/faults_linux.go.
type Target interface {
	TakeSnapshot() *clusterstate.Snapshot
	// ViewFor returns the cluster for one injection, as the snapshot shows it. Actions on it are recorded under the
	// injection's number.
	ViewFor(injection int, snapshot *clusterstate.Snapshot) reckon.Cluster
	// AwaitCondition waits for the condition of a fault, no later than bound, and returns what was observed.
	AwaitCondition(ctx context.Context, c reckon.Trigger, bound time.Duration) (why string, err error)
	// Undo undoes everything that the injection still has in effect, and returns a description of it, "" for nothing.
	Undo(ctx context.Context, injection int) string
}

// An EarlyEnder is a Target that may end the load once all queues are done.
type EarlyEnder interface {
	EndsEarly(ctx context.Context) bool
}

// Config has what a nemesis needs from the run.
type Config struct {
	Target Target
	Clock  clock.Clock
	// Wait returns at that instant of the clock, or with ctx's error when ctx ends earlier.
	Wait  func(ctx context.Context, until time.Duration) error
	Start time.Duration // of the load, on the clock
	Event func(history.Event)
	// ElectionTimeout is the store's election timeout. The retry interval is a fraction of it.
	ElectionTimeout time.Duration
	Bound           time.Duration // the time limit of one heal
	// Refusal returns the store's answer if the error says that the store refused a step, and otherwise "". It is nil
	// if no store is administered.
	Refusal func(error) string
}

// A Nemesis injects and heals the faults of a run. It runs their queues concurrently.
type Nemesis struct {
	Config
	agenda agenda
	// Run sets these two before it starts the queues.
	queues  map[string]*sync.WaitGroup // the goroutine of each queue, by name
	loadCtx context.Context            // ends with the load

	mu     sync.Mutex
	active []activeInjection // in order of injection
}

// New returns a nemesis.
func New(c Config) *Nemesis {
	if c.Refusal == nil {
		c.Refusal = func(error) string { return "" }
	}
	return &Nemesis{Config: c, agenda: agenda{timeout: c.ElectionTimeout, target: c.Target}}
}

// An activeInjection is an injection that has not been healed.
type activeInjection struct {
	plan.Injection
	heal func(context.Context) error
}

// An Actor is a Cluster that knows the time of the first action on it: just before a signal was sent or an overlay
// applied. The store may be affected from then on. The injection counts as in effect only later, for example once a
// process is known to be gone, which takes time on a busy machine.
type Actor interface {
	FirstActionTime() (at time.Duration, ok bool)
}

// Run injects and heals faults on schedule, until end or until ctx is done. It does not wait for injections still in
// progress, which may depend on other faults being healed. Release waits for them.
func (n *Nemesis) Run(ctx context.Context, end time.Duration, injections []plan.Injection) {
	ctx, cancel := context.WithCancelCause(ctx)
	lists := Queues(injections)
	n.loadCtx = ctx
	n.queues = map[string]*sync.WaitGroup{}
	for name := range lists {
		n.queues[name] = &sync.WaitGroup{}
	}
	for name, list := range lists {
		n.queues[name].Go(func() { n.RunQueue(ctx, end, list) })
	}
	if ender, ok := n.Target.(EarlyEnder); ok && len(injections) > 0 {
		go func() {
			for _, queue := range n.queues {
				queue.Wait()
			}
			if ender.EndsEarly(ctx) {
				cancel(ErrLoadEnded)
			}
		}()
	}
	_ = n.Wait(ctx, end) // an error only means that ctx has ended
	cancel(ErrLoadEnded) // an injection that is still waiting for its target has missed
}

// ErrLoadEnded is the cause that cancels injections when the load ends as planned. An injection that is cancelled for
// any other reason does not count as missed, because the run was cut short.
var ErrLoadEnded = errors.New("the load ended before it could be injected")

// RunQueue runs the injections of one queue, except those due at end or later. An injection that takes effect late
// delays the following ones by as much, so that they keep their duration and spacing. But a later cut of an
// intermittent fault delays only its own heal, or the delays of many cuts would push the last ones out of the load.
//
// Run calls it for every queue. Callers that run the queues themselves, as the simulator does, cancel ctx with
// ErrLoadEnded at the end.
func (n *Nemesis) RunQueue(ctx context.Context, end time.Duration, injections []plan.Injection) {
	var queue queueState
	ends := plan.Ends(injections)
	rows := &succession{nemesis: n}
	defer rows.finish(ctx)
	for i, e := range ends {
		queue.beginStep(e)
		due := n.Start + queue.dueTime(e)
		if due < end {
			err := n.Wait(ctx, due)
			isCutShort := err != nil && context.Cause(ctx) != ErrLoadEnded
			if isCutShort {
				return
			}
		}
		isLast := e.Injection.Index == injections[len(injections)-1].Index
		maySkip := isLast && queue.isLaterCut
		hasLoadEnded := due >= end || context.Cause(ctx) == ErrLoadEnded // it may have ended during a long heal
		if queue.skipsAtEnd(hasLoadEnded) {
			n.recordPastEnd(e, maySkip)
			continue
		}
		if e.Heal {
			rows.heal(ctx, e, ends[i+1:])
			continue
		}
		if !e.Injection.Once.None() {
			at, ok := n.awaitTrigger(ctx, e.Injection, due)
			if !ok {
				return
			}
			queue.noteWaited(at - due)
			due = at
		}
		at, ok := n.inject(ctx, rows.finishing(e.Injection), due, maySkip)
		if ok {
			queue.noteInjected(max(0, at-due))
		} else {
			queue.noteFailed()
		}
	}
}

// recordPastEnd records a step that the load ended before. A heal needs no record, as Release does it.
func (n *Nemesis) recordPastEnd(e plan.End, maySkip bool) {
	switch {
	case e.Heal:
	case maySkip:
		n.Event(plan.NewRepeatSkipped(e.Injection.Index, e.Injection.Fault))
	default:
		n.recordMissed(e.Injection, ErrLoadEnded.Error())
	}
}

// A queueState is what the earlier steps of a queue mean for the current one. A step is an injection or a heal.
//
// Invariant: delay is waited plus the lateness of the injections since the last punctual one, that one included. The
// lateness of a later cut is never part of it, and is in cutDelay until the next injection has been tried.
type queueState struct {
	delay    time.Duration // of every step
	waited   time.Duration // the time spent waiting for conditions
	cutDelay time.Duration // the further delay of a heal

	hasBegun   bool // an injection of the current series has taken effect
	isLaterCut bool // the current step continues such a series
	isPastEnd  bool // the latest step was left to the end of the load
}

// beginStep makes e the current step.
func (q *queueState) beginStep(e plan.End) {
	q.isLaterCut = e.Injection.Continues && q.hasBegun
	if !e.Heal && e.Injection.Punctual {
		q.delay = q.waited
	}
}

// dueTime returns when the step is due, since the start of the load.
func (q *queueState) dueTime(e plan.End) time.Duration {
	if e.Heal {
		return e.At + q.delay + q.cutDelay
	}
	return e.At + q.delay
}

// skipsAtEnd reports whether the current step is left to the end of the load, and remembers that for the next one.
func (q *queueState) skipsAtEnd(hasLoadEnded bool) bool {
	followsUnhealedCut := q.isPastEnd && q.isLaterCut // a cut cannot follow one that lasts until the end
	q.isPastEnd = hasLoadEnded || followsUnhealedCut
	return q.isPastEnd
}

// noteWaited notes how long after it was due the condition of the current injection held.
func (q *queueState) noteWaited(d time.Duration) {
	q.delay += d
	q.waited += d
}

// noteInjected notes that the current injection took effect, and how late.
func (q *queueState) noteInjected(lateness time.Duration) {
	q.hasBegun = true
	if q.isLaterCut {
		q.cutDelay = lateness
		return
	}
	q.cutDelay = 0
	q.delay += lateness
}

// noteFailed notes that the current injection did not take effect. A series that has begun continues.
func (q *queueState) noteFailed() {
	q.hasBegun = q.isLaterCut
	q.cutDelay = 0
}

// awaitTrigger waits for the injection's condition and returns when it held. If it does not hold in time, the injection
// has missed, and so has the rest of its queue.
func (n *Nemesis) awaitTrigger(ctx context.Context, s plan.Injection, due time.Duration) (at time.Duration, ok bool) {
	why, err := n.Target.AwaitCondition(ctx, s.Once, due+s.Within)
	switch cause := context.Cause(ctx); {
	case err == nil:
		at = n.Clock.Now()
		n.Event(history.NewTriggered(s.Index, s.Fault, why).When(at))
		return at, true
	case cause == nil || cause == ErrLoadEnded:
		n.recordMissed(s, fmt.Sprintf("%s did not come about within %v: %v", s.Once, s.Within, err))
	}
	return 0, false
}

// minNoticeableAttempt is how long a failed attempt must have acted for the store to notice it.
const minNoticeableAttempt = 100 * time.Millisecond

// inject injects the fault, retrying for a bounded time, and returns when it took effect. With maySkip, it is no miss
// if the load ends first.
func (n *Nemesis) inject(
	ctx context.Context, s plan.Injection, due time.Duration, maySkip bool,
) (at time.Duration, ok bool) {
	deadline := n.agenda.retryDeadline(s, due)
	planned := s.From
	if !s.Once.None() {
		planned = due // it sees the cluster as it was when its condition held
	}
	snapshot := n.agenda.snapshotFor(planned, due)
	var failed failedAttempts
	// Invariant: nothing of an earlier attempt is in effect.
	for {
		c := n.Target.ViewFor(s.Index, snapshot)
		begun := n.Clock.Now()
		if s.Rate > 0 {
			begun = due // the load drivers have raised the rate on time
		}
		injection, err := s.Inject(ctx, c)
		if err == nil {
			return n.recordInjected(s, injection, firstActionTime(c, begun), failed.count+1), true
		}
		now := n.Clock.Now()
		if ctx.Err() != nil && n.Refusal(failed.lastErr) != "" {
			err = failed.lastErr // the end of the load does not replace the store's answer
		}
		failed.add(err, firstActionTime(c, now), now)
		left := n.undoLeftovers(ctx, s.Index)
		if left != "" { // a mistake in the fault, which a retry does not fix
			n.recordAttempted(s, failed, fmt.Sprintf("%v, and it left %s", err, left))
			return 0, false
		}
		snapshot = n.agenda.snapshotAfter(snapshot, err)
		next := n.agenda.nextTry(n.Clock.Now())
		if next >= deadline || n.Wait(ctx, next) != nil {
			n.recordGivenUp(ctx, s, failed, maySkip)
			return 0, false
		}
	}
}

// failedAttempts sums up the attempts at an injection that did not take effect.
type failedAttempts struct {
	count     int
	lastErr   error
	noticedAt time.Duration // start of the first attempt that the store may have noticed; 0 if there is none
}

// add adds an attempt that acted on the cluster between from and to.
func (f *failedAttempts) add(err error, from, to time.Duration) {
	f.count++
	f.lastErr = err
	isNoticeable := to-from >= minNoticeableAttempt
	if isNoticeable && f.noticedAt == 0 {
		f.noticedAt = from
	}
}

// recordGivenUp records why an injection is not tried again.
func (n *Nemesis) recordGivenUp(ctx context.Context, s plan.Injection, failed failedAttempts, maySkip bool) {
	cause := context.Cause(ctx)
	err := failed.lastErr
	isRunCutShort := cause != nil && cause != ErrLoadEnded
	wasCanceled := errors.Is(err, context.Canceled) || errors.Is(err, ErrLoadEnded)
	wasEndedByLoad := wasCanceled && cause == ErrLoadEnded
	isSkippable := maySkip && failed.noticedAt == 0
	switch {
	case isRunCutShort: // that is no miss
	case n.Refusal(err) != "":
		n.recordAttempted(s, failed, err.Error()+timesTried(failed.count))
	case wasEndedByLoad && isSkippable:
		n.Event(plan.NewRepeatSkipped(s.Index, s.Fault))
	case wasEndedByLoad:
		n.recordAttempted(s, failed, ErrLoadEnded.Error())
	case errors.Is(err, reckon.ErrNotReady):
		n.Event(history.NewStopped(s.Index, s.Fault, err.Error()+timesTried(failed.count)))
	default:
		n.recordAttempted(s, failed, err.Error()+timesTried(failed.count))
	}
}

// recordAttempted records a miss, with the time for which the store may have noticed the attempts.
func (n *Nemesis) recordAttempted(s plan.Injection, failed failedAttempts, why string) {
	e := history.NewMissed(s.Index, s.Fault, why).WithRefusal(n.Refusal(failed.lastErr))
	if failed.noticedAt > 0 {
		now := n.Clock.Now()
		e = e.Attempted(now - failed.noticedAt).When(now)
	}
	n.Event(e)
}

// firstActionTime returns when the injection first acted on c, or fallback if c has no such time.
func firstActionTime(c reckon.Cluster, fallback time.Duration) time.Duration {
	if a, ok := c.(Actor); ok {
		if at, ok := a.FirstActionTime(); ok {
			return at
		}
	}
	return fallback
}

// timesTried returns the suffix of an error message after n attempts.
func timesTried(n int) string {
	if n == 1 {
		return ""
	}
	return fmt.Sprintf(" (tried %d times)", n)
}

// recordInjected records that the injection, which began to act at begun, is now in effect. It returns the current
// time.
func (n *Nemesis) recordInjected(s plan.Injection, in reckon.Injection, begun time.Duration, tries int) time.Duration {
	at := n.Clock.Now()
	n.Event(history.NewInjected(history.Injection{
		Number: s.Index, Fault: s.Fault, Target: in.Detail, PlannedFrom: s.From, PlannedTo: s.To, Took: at - begun,
		Tries: tries, Rate: s.Rate, Ineffective: in.Ineffective, Control: in.Control, Region: in.Region,
	}).When(at))
	// Only now may Release find it, or its heal could be recorded first.
	n.mu.Lock()
	n.active = append(n.active, activeInjection{s, in.Heal})
	n.mu.Unlock()
	return at
}

// heal heals the injection if it is in effect. It records the time at which all immediate steps were done. Whether a
// process answers again is observed later.
func (n *Nemesis) heal(ctx context.Context, index int) error {
	n.mu.Lock()
	i := slices.IndexFunc(n.active, func(e activeInjection) bool { return e.Index == index })
	if i < 0 {
		n.mu.Unlock()
		return nil
	}
	e := n.active[i]
	n.active = slices.Delete(n.active, i, i+1)
	n.mu.Unlock()
	healCtx, cancel := n.healContext(ctx, e.Injection)
	defer cancel()
	err := e.heal(healCtx)
	left := n.undoLeftovers(ctx, index)
	if left != "" {
		err = errors.Join(err, errors.New("it left "+left))
	}
	if err != nil {
		refusal := n.Refusal(err)
		n.Event(history.NewMissed(index, e.Fault, "heal: "+err.Error()).WithRefusal(refusal))
		if refusal != "" {
			return nil // reckon has not failed, so the run goes on to check the store
		}
		return fmt.Errorf("heal %s: %w", e.Fault, err)
	}
	n.Event(history.NewHealed(index, e.Fault))
	return nil
}

// healContext returns the context of a heal, which ends only at the heal's time limit. A heal may need nodes that
// another queue holds until the load ends. If there are several queues, its time therefore counts from then.
func (n *Nemesis) healContext(ctx context.Context, s plan.Injection) (context.Context, context.CancelFunc) {
	ctx = context.WithoutCancel(ctx)
	bound := n.Bound
	if s.Patient {
		bound = plan.WorkBound
	}
	if len(n.queues) < 2 {
		return context.WithTimeout(ctx, bound)
	}
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(n.loadCtx, func() {
		_ = n.Wait(ctx, n.Clock.Now()+bound) // fails if the heal ends in time
		cancel()
	})
	return ctx, func() {
		stop()
		cancel()
	}
}

// undoLeftovers undoes what the injection has left in effect, within n.Bound, and returns a description of it.
func (n *Nemesis) undoLeftovers(ctx context.Context, index int) string {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), n.Bound)
	defer cancel()
	return n.Target.Undo(ctx, index)
}

// Release heals all active faults, and then those that were about to take effect. It returns when no injection is in
// progress. The queues of Run are healed concurrently, because a heal may wait for nodes that another queue holds.
func (n *Nemesis) Release(ctx context.Context) error {
	if n.queues == nil { // the caller ran the queues
		return n.healAll(ctx, func(activeInjection) bool { return true })
	}
	results := make(chan error)
	for name, queue := range n.queues {
		inQueue := func(e activeInjection) bool { return e.Queue == name }
		go func() {
			err := n.healAll(ctx, inQueue)
			queue.Wait()
			results <- errors.Join(err, n.healAll(ctx, inQueue))
		}()
	}
	var errs []error
	for range n.queues {
		errs = append(errs, <-results)
	}
	return errors.Join(errs...)
}

// healAll heals the active injections that are selected, the latest first.
func (n *Nemesis) healAll(ctx context.Context, selected func(activeInjection) bool) error {
	n.mu.Lock()
	left := slices.DeleteFunc(slices.Clone(n.active), func(e activeInjection) bool { return !selected(e) })
	n.mu.Unlock()
	var errs []error
	for _, e := range slices.Backward(left) {
		errs = append(errs, n.heal(ctx, e.Index))
	}
	return errors.Join(errs...)
}

func (n *Nemesis) recordMissed(s plan.Injection, why string) {
	n.Event(history.NewMissed(s.Index, s.Fault, why))
}
