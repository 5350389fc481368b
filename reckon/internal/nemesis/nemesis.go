// Package nemesis carries out the strikes of a plan: it injects each when it is due, retries those
// that do not take effect, heals them, and records all of that. It is pure, except for the
// functions that it is given: the same code strikes real and simulated clusters.
package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/clock"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/internal/clusterstate"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/trigger"
)

// Config has what a nemesis needs from the run.
type Config struct {
	Clock clock.Clock
	// Wait returns at that instant of the clock, or with ctx's error when ctx ends earlier.
	Wait  func(ctx context.Context, until time.Duration) error
	Start time.Duration // of the load, on the clock
	Event func(history.Event)
	// Until waits, at most until bound, for the condition, and returns what was seen of it; nil where no
	// strike of the plan has one.
	Until func(ctx context.Context, c trigger.Condition, bound time.Duration) (why string, err error)
	// ElectionTimeout is the store's. Strikes that fail are tried again at fractions of it.
	ElectionTimeout time.Duration
	Bound           time.Duration // of one heal
	Look            func() *clusterstate.Snapshot
	// Cluster returns the cluster for one strike, as that snapshot shows it; what is done to it is
	// recorded under the strike's number.
	Cluster func(strike int, shown *clusterstate.Snapshot) reckon.Cluster
	// Undo undoes everything that the strike still has in effect, and returns a description of it,
	// "" for nothing.
	Undo func(ctx context.Context, strike int) string
}

// A Nemesis carries out the strikes of a run, the queues of those that wait for each other side by
// side.
type Nemesis struct {
	Config
	agenda agenda
	queues sync.WaitGroup

	mu     sync.Mutex
	struck []inEffect // in order of injection
}

// New returns a nemesis.
func New(c Config) *Nemesis {
	return &Nemesis{Config: c, agenda: agenda{timeout: c.ElectionTimeout, look: c.Look}}
}

// inEffect is a strike that has not been healed.
type inEffect struct {
	plan.Strike
	heal func(context.Context) error
}

// An Actor is a Cluster that knows when something was first done to it: just before a signal was
// sent, or an overlay applied. The store may feel a strike from then on, although the strike counts
// as in effect only once, say, a process is known to be gone, which takes time on a busy machine.
type Actor interface {
	Acted() (at time.Duration, ok bool)
}

// Run strikes and heals on time, until end or until ctx is done. It does not wait for what is under
// way then, which may depend on other strikes being healed; Release does.
func (n *Nemesis) Run(ctx context.Context, end time.Duration, strikes []plan.Strike) {
	ctx, cancel := context.WithCancelCause(ctx)
	for _, list := range Queues(strikes) {
		n.queues.Go(func() { n.RunQueue(ctx, end, list) })
	}
	_ = n.Wait(ctx, end) // that ctx is done shows in ctx
	cancel(ErrOver)      // a strike that is still waiting for its target has missed
}

// ErrOver is the cause that cancels strikes when the load ends as planned. A strike that is
// cancelled for any other reason has not missed: the run was cut short.
var ErrOver = errors.New("the load ended before it could be injected")

// RunQueue carries out strikes that wait for each other, except for those due at end or later. A
// strike that takes effect late delays the following ones by as much, so that they keep their
// length and distance. Run does this for every queue. Callers that run the queues themselves, as
// the simulator does, cancel ctx with ErrOver at the end.
func (n *Nemesis) RunQueue(ctx context.Context, end time.Duration, strikes []plan.Strike) {
	var shift time.Duration
	for _, e := range plan.Ends(strikes) {
		due := n.Start + e.At + shift
		if due >= end || context.Cause(ctx) == ErrOver { // as after a heal that took until then
			if !e.Heal {
				n.missed(e.Strike, ErrOver.Error())
			}
			continue
		}
		if n.Wait(ctx, due) != nil {
			return
		}
		if !e.Heal && !e.Strike.Once.None() {
			at, ok := n.trigger(ctx, e.Strike, due)
			if !ok {
				return
			}
			shift, due = shift+at-due, at
		}
		if e.Heal {
			_ = n.heal(ctx, e.Strike.Index) // has been recorded as missed
			continue
		}
		if at, ok := n.inject(ctx, e.Strike, due); ok {
			shift += max(0, at-due)
		}
	}
}

// trigger waits for the strike's condition, and returns when it held. The strike has missed where that
// did not come about in time, and with it whatever follows in its queue.
func (n *Nemesis) trigger(ctx context.Context, s plan.Strike, due time.Duration) (at time.Duration, ok bool) {
	why, err := n.Until(ctx, s.Once, due+s.Within)
	switch cause := context.Cause(ctx); {
	case err == nil:
		at = n.Clock.Now()
		n.Event(history.NewTriggered(s.Index, s.Fault, why).When(at))
		return at, true
	case cause == nil || cause == ErrOver:
		n.missed(s, fmt.Sprintf("%s did not come about within %v: %v", s.Once, s.Within, err))
	}
	return 0, false
}

// felt is how long an attempt that fails must have acted, for the store to have noticed.
const felt = 100 * time.Millisecond

// inject injects the strike, trying for a bounded time, and returns when it was in effect.
func (n *Nemesis) inject(ctx context.Context, s plan.Strike, due time.Duration) (at time.Duration, ok bool) {
	last := n.agenda.lastTry(s, due)
	planned := s.From
	if !s.Once.None() {
		planned = due // it sees the cluster as it was when its condition held
	}
	shown := n.agenda.snapshotFor(planned, due)
	var tried time.Duration // when the first attempt acted that the store may have felt
	missed := func(why string) {
		e := history.NewMissed(s.Index, s.Fault, why)
		if tried > 0 {
			now := n.Clock.Now()
			e = e.Attempted(now - tried).When(now)
		}
		n.Event(e)
	}
	for tries := 1; ; tries++ {
		c := n.Cluster(s.Index, shown)
		begun := n.Clock.Now()
		in, err := s.Inject(ctx, c)
		if err == nil {
			return n.took(s, in, acted(c, begun), tries), true
		}
		if now := n.Clock.Now(); tried == 0 && now-acted(c, now) >= felt {
			tried = acted(c, now)
		}
		if left := n.clear(ctx, s.Index); left != "" { // a mistake in the fault, which a retry does not fix
			missed(fmt.Sprintf("%v, and it left %s", err, left))
			return 0, false
		}
		shown = n.agenda.snapshotAfter(shown, err)
		next := n.agenda.nextTry(n.Clock.Now())
		if next < last && n.Wait(ctx, next) == nil {
			continue
		}
		switch cause := context.Cause(ctx); {
		case cause == ErrOver && errors.Is(err, context.Canceled):
			missed(ErrOver.Error())
		case errors.Is(err, reckon.ErrNotReady) && (cause == nil || cause == ErrOver):
			n.Event(history.NewStopped(s.Index, s.Fault, err.Error()+timesTried(tries)))
		case cause == nil || cause == ErrOver:
			missed(err.Error() + timesTried(tries))
		}
		return 0, false
	}
}

// acted returns when the strike first acted on the cluster; otherwise if the cluster does not
// record that.
func acted(c reckon.Cluster, otherwise time.Duration) time.Duration {
	if a, ok := c.(Actor); ok {
		if at, ok := a.Acted(); ok {
			return at
		}
	}
	return otherwise
}

func timesTried(n int) string {
	if n == 1 {
		return ""
	}
	return fmt.Sprintf(" (tried %d times)", n)
}

// took records that the strike, which began to act at begun, is now in effect.
func (n *Nemesis) took(s plan.Strike, in reckon.Injection, begun time.Duration, tries int) time.Duration {
	at := n.Clock.Now()
	n.mu.Lock()
	n.struck = append(n.struck, inEffect{s, in.Heal})
	n.mu.Unlock()
	n.Event(history.NewStruck(history.Injection{
		Strike: s.Index, Fault: s.Fault, Target: in.Detail, PlannedFrom: s.From, PlannedTo: s.To, Took: at - begun, Tries: tries,
	}).When(at))
	return at
}

// heal heals the strike, if it is in effect. The recorded moment is when everything that could be
// done at once has been done; that a process answers again is observed later.
func (n *Nemesis) heal(ctx context.Context, index int) error {
	n.mu.Lock()
	i := slices.IndexFunc(n.struck, func(e inEffect) bool { return e.Index == index })
	if i < 0 {
		n.mu.Unlock()
		return nil
	}
	e := n.struck[i]
	n.struck = slices.Delete(n.struck, i, i+1)
	n.mu.Unlock()
	bound := n.Bound
	if e.Patient {
		bound = plan.WorkBound
	}
	healing, cancel := context.WithTimeout(context.WithoutCancel(ctx), bound) // a heal is never interrupted half-way
	defer cancel()
	err := e.heal(healing)
	if left := n.clear(ctx, index); left != "" {
		err = errors.Join(err, errors.New("it left "+left))
	}
	if err != nil {
		n.missed(e.Strike, "heal: "+err.Error())
		return fmt.Errorf("heal %s: %w", e.Fault, err)
	}
	n.Event(history.NewHealed(index, e.Fault))
	return nil
}

// clear undoes what the strike has left, within its bound, and returns what that was.
func (n *Nemesis) clear(ctx context.Context, index int) string {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), n.Bound)
	defer cancel()
	return n.Undo(ctx, index)
}

// Release heals everything that is still in effect, the last first, and what was about to take
// effect as well. It returns when no strike is at work any more.
func (n *Nemesis) Release(ctx context.Context) error {
	err := n.healAll(ctx)
	n.queues.Wait()
	return errors.Join(err, n.healAll(ctx))
}

func (n *Nemesis) healAll(ctx context.Context) error {
	n.mu.Lock()
	left := slices.Clone(n.struck)
	n.mu.Unlock()
	var errs []error
	for _, e := range slices.Backward(left) {
		errs = append(errs, n.heal(ctx, e.Index))
	}
	return errors.Join(errs...)
}

func (n *Nemesis) missed(s plan.Strike, why string) {
	n.Event(history.NewMissed(s.Index, s.Fault, why))
}
