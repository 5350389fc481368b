// Package conductor executes the steps of a run; start reading at Run.Execute. The caller supplies what differs between
// a cluster that reckon starts (package runner) and an existing one (package observe). Simulated runs go through the
// same phases in virtual time (World.RunPhases of reckon/sim), and package validity compares the phases of every record
// with the plan. Linux only.
//
// A Journal writes the record of the run, and shows its progress.
package conductor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
	"github.com/reckon-bench/reckon/reckon/runner/driver"
)

// startDelay is the time between announcing the load to the drivers and its start. It lets them start together.
const startDelay = 50 * time.Millisecond

// A Run is the execution of a plan on a cluster.
type Run struct {
	Plan    *plan.Plan
	Journal *Journal
	Aborter *Aborter
	Drivers *driver.Pool
	Monitor Monitor

	// Before lists the steps that prepare the cluster, the drivers and the data, in order.
	Before []func(context.Context) error
	// During injects the faults, or waits while others inject theirs, until ctx ends or the clock reaches end.
	During func(ctx context.Context, start, end time.Duration) After
	// Healed, if not nil, is called once no fault is in effect, even if the load was cut short.
	Healed func(context.Context)
	// MustStopRequests, if not nil, reports whether the run must stop sending requests to the cluster.
	MustStopRequests func() bool
	// Grace, if not 0, limits the wait for the cluster and the final reads, each by itself, once the run is cut short.
	Grace time.Duration
	// Settled waits until the cluster has settled, and returns the event that says so. An error means that it has
	// not settled, or that the run was aborted.
	Settled func(context.Context) (history.Event, error)
	// Lift gives the links the plan's LiftedLinks. It is nil if the links cannot be changed.
	Lift func(context.Context) error
	// Finish lets the workers finish before the final reads. It is nil if there are no workers.
	Finish func(context.Context) error
	// Reads returns the configuration of the final reads; Final sets its Plan, Journal and Members.
	Reads func() FinalReads
	// Collect fetches the store's own history. serving has the members whose data can be read; it may be empty.
	Collect func(ctx context.Context, serving []reckon.Member) error

	loaded  bool            // the load has begun
	serving []reckon.Member // set by Settle
	stable  bool            // set by Settle
}

// A Monitor knows the state of the members. In a run, it is a clusterstate.Monitor.
type Monitor interface {
	// NotServing returns the members that have not served since that time.
	NotServing(since time.Duration) []string
	// Crashed returns the members whose process has ended by itself.
	Crashed() []string
}

// After finishes the faults and other work that remain when the load ends. Both functions are required.
type After struct {
	Heal func(context.Context) error // ends faults still in effect, while clients wait for their last answers
	Wait func() error                // waits for all other work, after the context of During has ended
}

// Execute runs all steps of the run, and records the reason if they end early. An error means that the run is
// inconclusive.
func (r *Run) Execute(ctx context.Context) error {
	defer r.Journal.ReportAfterInterrupt(ctx)()
	return r.recordOutcome(ctx, r.steps(ctx))
}

// Prepare executes only the given steps, for example for a session without a load.
func (r *Run) Prepare(ctx context.Context, steps ...func(context.Context) error) error {
	return r.recordOutcome(ctx, runInOrder(ctx, steps))
}

func runInOrder(ctx context.Context, steps []func(context.Context) error) error {
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// recordOutcome records why the steps failed, if they did. It returns err unless an interrupt explains it.
func (r *Run) recordOutcome(ctx context.Context, err error) error {
	switch {
	case err != nil && r.isFromSignal(ctx, err):
		if r.Aborter.Err() == nil {
			when := "before the load, "
			if r.loaded {
				when = ""
			}
			r.Journal.Event(history.NewInterrupted(when + interruptReason(ctx)))
		}
		return nil
	case errors.As(err, new(reckon.InputError)): // the command prints it
		r.Journal.QuietEvent(history.NewInconclusive(err.Error()))
	case err != nil && r.Aborter.Err() == nil:
		r.Journal.Event(history.NewInconclusive(err.Error()))
	}
	return err
}

// steps executes the steps of a run in order: preparation, load, settling, final reads and collection.
func (r *Run) steps(ctx context.Context) error {
	if err := runInOrder(ctx, r.Before); err != nil {
		return err
	}
	loadErr := r.load(ctx)

	// The following steps run even if the load was interrupted, unless the run has failed. An interrupt that comes
	// later ends the wait for the cluster, and with it the run.
	runCtx := ctx
	settleCtx := ctx
	ctx = context.WithoutCancel(ctx)
	if runCtx.Err() != nil {
		settleCtx = ctx
	}
	deadline := time.Now().Add(r.Plan.SettleTimeout() + r.Plan.LiftedTimeout() + plan.CollectBound)
	finishCtx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	if r.Healed != nil {
		r.Healed(finishCtx)
	}
	if loadErr != nil || r.Aborter.Unrecoverable() {
		return loadErr
	}
	if r.MustStopRequests != nil && r.MustStopRequests() {
		return r.Collect(ctx, nil)
	}
	settled, err := r.settle(settleCtx, runCtx)
	if err != nil {
		return err
	}
	var finishErr error
	// Workers finish only on a settled cluster, but a majority is enough to verify files.
	if r.Finish != nil && (r.stable || (r.Plan.Setting.HasTrees && r.isMajority(len(r.serving)))) {
		finishErr = r.Finish(finishCtx)
	}
	finalCtx, stopFinal := context.WithCancel(ctx)
	defer stopFinal()
	if r.Grace > 0 {
		defer context.AfterFunc(runCtx, func() { time.AfterFunc(r.Grace, stopFinal) })()
	}
	err = r.Final(finalCtx) // also if the workers failed, because the store's history may show that it caused that
	if settled {
		return cmp.Or(finishErr, err)
	}
	if r.Aborter.Err() != nil || errors.Is(err, context.Canceled) {
		return err
	}
	return nil // reads may fail on a cluster that has not settled, and the checks report the missing data
}

// load runs the load and the faults. It returns when the last operation has finished and no fault is in effect.
func (r *Run) load(ctx context.Context) error {
	start, err := r.Begin()
	if err != nil { // a driver that does not respond has died, and the others need not go on
		r.Aborter.Abort(err)
	}
	loadCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	r.Drivers.OnDeath(loadCtx, cancel)

	after := r.During(loadCtx, start, start+r.Plan.Options.Duration)
	if ctx.Err() != nil && r.Aborter.Err() == nil {
		r.Journal.Event(history.NewInterrupted(interruptReason(ctx)))
	}
	if loadCtx.Err() != nil {
		r.Drivers.Stop()
	}
	r.Journal.Phase("drain")
	healed := make(chan error, 1)
	go func() { healed <- after.Heal(context.WithoutCancel(ctx)) }()
	err = r.Drivers.Await(context.WithoutCancel(ctx))
	cancel()
	return errors.Join(err, <-healed, after.Wait())
}

// Begin tells the drivers to begin the load and returns its start time.
func (r *Run) Begin() (start time.Duration, err error) {
	r.loaded = true
	start = r.Journal.Clock.Now() + startDelay
	r.Journal.BeginLoad(start, start+r.Plan.Options.Duration)
	return start, r.Drivers.Load(start)
}

// LoadStarted reports whether the load has begun.
func (r *Run) LoadStarted() bool { return r.loaded }

// Settle waits until the cluster has settled and records since when. It returns false if the cluster does not settle.
// Every heal has been verified by now, so every process runs and every link is as planned. A cluster that does not
// settle is therefore the store's failure.
func (r *Run) Settle(ctx context.Context) (settled bool, err error) { return r.settle(ctx, ctx) }

// settle is Settle. run is the context of the whole run, which may have ended during the load.
func (r *Run) settle(ctx, run context.Context) (settled bool, err error) {
	r.Journal.Phase("settle")
	timeout := r.Plan.SettleTimeout()
	if r.Grace > 0 && run.Err() != nil {
		timeout = min(timeout, r.Grace)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	died := func(err error) {
		r.Aborter.Fatal(err)
		cancel()
	}
	if err := r.Drivers.Settle(ctx, died); err != nil {
		return false, err
	}
	var outcome history.Event
	s, err := clusterstate.Settling{
		Nodes: r.Plan.Setting.Nodes, Serving: reckon.SystemInfoOf(r.Plan.System).Serving, Event: r.Journal.Event,
		Timeout: timeout, LiftedTimeout: r.Plan.LiftedTimeout(),
		Await: func(timeout time.Duration) (wait clusterstate.Wait, err error) {
			outcome, wait, err = r.await(ctx, timeout)
			return wait, err
		},
		Lift: func() (bool, error) { return r.lift(ctx, run) },
	}.Settle()
	if err != nil {
		return false, err
	}
	settled = s.Settled
	r.stable = s.Stable
	r.serving = slices.DeleteFunc(slices.Clone(r.Plan.Members), func(m reckon.Member) bool {
		return !slices.Contains(s.Readable, m.Name)
	})
	if len(r.serving) > 0 {
		if err := r.stopObservers(run); err != nil {
			return false, err
		}
	}
	if settled {
		r.Journal.Event(outcome)
	}
	return settled, nil
}

// await waits until the cluster has settled, and returns the event that says so, or else what is missing.
func (r *Run) await(ctx context.Context, timeout time.Duration) (history.Event, clusterstate.Wait, error) {
	begun := r.Journal.Clock.Now()
	defer r.Journal.Report(func() string { return r.settleProgress(begun, timeout) })()
	waitCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	settled, err := r.Settled(waitCtx)
	switch {
	case err == nil:
		return settled, clusterstate.Wait{}, nil
	case r.Aborter.Err() != nil && !r.Aborter.Unrecoverable():
		r.awaitSurvivors(begun)
		err = errors.New("a node has crashed")
	case r.Aborter.Err() != nil || waitCtx.Err() == nil:
		return settled, clusterstate.Wait{}, fmt.Errorf("settle: %w", err)
	case ctx.Err() != nil:
		return settled, clusterstate.Wait{}, fmt.Errorf("settle: %w", ctx.Err())
	}
	wait := clusterstate.Wait{Missing: err.Error(), NotServing: r.Monitor.NotServing(begun)}
	if notReady, ok := errors.AsType[clusterstate.NotReady](err); ok {
		wait.Finding = notReady.Error()
	}
	return settled, wait, nil
}

// lift lifts the links' limits, unless the run was interrupted, or a node has crashed, which no link explains.
func (r *Run) lift(ctx, run context.Context) (lifted bool, err error) {
	if r.Lift == nil || !r.Plan.HasLimitedLinks() || run.Err() != nil || r.Aborter.Err() != nil {
		return false, nil
	}
	r.Journal.Note("settle: waiting again without the links' loss, rate limits and MTU")
	if err := r.Lift(ctx); err != nil {
		return false, fmt.Errorf("lift the links' limits: %w", err)
	}
	return true, nil
}

func (r *Run) isMajority(members int) bool { return 2*members > len(r.Plan.Members) }

// awaitSurvivors waits until the members that have not crashed serve, provided that they are a majority.
func (r *Run) awaitSurvivors(begun time.Duration) {
	deadline := time.Now().Add(begun + r.Plan.SettleTimeout() - r.Journal.Clock.Now())
	for time.Now().Before(deadline) {
		crashed := len(r.Monitor.Crashed())
		survivors := len(r.Plan.Members) - crashed
		if len(r.Monitor.NotServing(begun)) <= crashed || !r.isMajority(survivors) || r.Aborter.Unrecoverable() {
			return
		}
		time.Sleep(plan.ProbeInterval / 10)
	}
}

// stopObservers stops the probes, and waits until the watches have caught up. Once the run is cut short, it waits for
// only one poll timeout, which is enough for a watch that is up to date.
func (r *Run) stopObservers(run context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(run), plan.CollectBound)
	defer cancel()
	if r.Plan.Setting.HasWatches {
		stopReport := r.Journal.Report(func() string { return "settle: waiting for the watches to catch up" })
		defer stopReport()
		unregister := context.AfterFunc(run, func() { time.AfterFunc(r.Plan.Timeouts().Poll, cancel) })
		defer unregister()
	}
	if err := r.Drivers.StopObservers(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	if r.Aborter.Err() == nil {
		r.Journal.Event(history.NewInterrupted("before the watches had caught up, " + interruptReason(run)))
	}
	return nil
}

// settleProgress returns a progress line that says what the run has been waiting for since begun.
func (r *Run) settleProgress(begun, timeout time.Duration) string {
	awaited := cmp.Or(strings.Join(r.Monitor.NotServing(begun), ", "), "a stable leader")
	waited := (r.Journal.Clock.Now() - begun).Round(time.Second)
	if waited > timeout { // the wait for the cluster is over, and each verification has a limit of its own
		return "settle: waiting for the last heals to be verified"
	}
	return fmt.Sprintf("settle: waiting for %s, %v of at most %v", awaited, waited, timeout)
}

// Final reads every key through every member that Settle found serving, and collects the store's own history.
func (r *Run) Final(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, r.Plan.Bounds.Final)
	defer cancel()
	var readErr error
	if len(r.serving) > 0 {
		reads := r.Reads()
		reads.Plan = r.Plan
		reads.Journal = r.Journal
		reads.Members = r.serving
		readErr = readFinal(ctx, reads)
	}
	collectErr := r.Collect(ctx, r.serving)
	return cmp.Or(readErr, collectErr)
}

// isFromSignal reports whether a signal caused err. Before the load, that holds for every error after a signal. For
// example, workers count as missing once the run stops waiting for them.
func (r *Run) isFromSignal(ctx context.Context, err error) bool {
	if !r.loaded && r.Aborter.Err() == nil && context.Cause(ctx) == context.Canceled {
		return true
	}
	return ctx.Err() != nil && errors.Is(err, context.Canceled)
}

// A Sink passes on the output of load drivers: to the record, and to the monitor, which decides which members serve.
type Sink struct {
	*Journal
	Monitor *clusterstate.Monitor
}

// Answered passes the outcome of a client operation to the monitor and records the resulting events.
func (s Sink) Answered(a clusterstate.Answer) {
	for _, e := range s.Monitor.Answered(a) {
		s.Event(e)
	}
}
