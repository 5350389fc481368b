package app

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
)

// maxAnswerWait bounds the wait for snapshots of a cluster that has settled, beyond the time to recover.
const maxAnswerWait = 35 * time.Second

// maxUnseenWait is how long the load waits for the first leased key or watch of an application that may have none.
const maxUnseenWait = 3 * time.Second

// lastingInstances returns the instances that are no jobs.
func (a *Application) lastingInstances() []*instance {
	return slices.DeleteFunc(slices.Clone(a.instances), func(in *instance) bool { return in.isJob() })
}

// observe begins to observe the application, once it is ready.
func (a *Application) observe(ctx context.Context) (err error) {
	for _, in := range a.lastingInstances() {
		if in.service.Serving == nil {
			a.env.Event(apprecord.New(apprecord.Unprobed, in.name, ""))
		}
	}
	if a.config.Rules.Source.Store == nil {
		return nil
	}
	if a.observer == nil { // see observeStart
		if a.observer, err = startObserver(a.config, a.env, a.lastingInstances()); err != nil {
			return err
		}
	}
	inDrill := a.config.Rules.Tracking.Mode != apprecord.SingleRun
	if inDrill {
		a.env.Event(apprecord.New(apprecord.Drilled, apprecord.Whole, ""))
	}
	if a.config.Rules.Deciding != NoRules || inDrill {
		err = a.awaitSteady(ctx)
	}
	a.takeInitialViews(ctx)
	a.observer.tell(apprecord.Input{Kind: apprecord.PreloadBegan})
	return err
}

// awaitSteady waits until it is clear which of the application's keys and watches last. It gives up before ctx ends.
// An application that does not use etcd is an error, unless etcd may not show its requests and AllRules was not chosen.
func (a *Application) awaitSteady(ctx context.Context) error {
	start := a.env.Clock.Now()
	limit := a.config.Ready + rules.SteadyBound(a.config.Rules.Tracking)
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)-time.Second)
	}
	deciding := a.config.Rules.Deciding
	mayBeUnseen := (deciding == BasicRules || deciding == AutoRules) && a.observer.TraceDir == ""
	return pollEvery(ctx, snapshotInterval, func() (steady bool, err error) {
		now := a.env.Clock.Now()
		inUse := false
		a.observer.withTracker(func(t *rules.Judge) {
			inUse = t.IsInUse()
			steady = t.IsSteady()
		})
		if !inUse && mayBeUnseen {
			return now > start+min(limit, maxUnseenWait), nil
		}
		if !inUse && now > start+min(limit, a.config.Ready) {
			return false, a.unusedError(now - start)
		}
		return steady || now > start+limit, nil
	})
}

// Run notes what the application holds, if no injection does so first. The instances run from Launch to Finish.
func (a *Application) Run(ctx context.Context) error {
	o := a.observer
	if o == nil {
		return nil
	}
	o.hasBegunLoad.Store(true)
	o.tell(apprecord.Input{Kind: apprecord.LoadBegan})
	select {
	case <-time.After(o.BaselineAt):
	case <-ctx.Done():
	}
	o.tell(apprecord.Input{Kind: apprecord.BaselineNoted, NoFault: true})
	return nil
}

// NoteBaseline records that a fault begins. The application is expected to get back what it holds at the first one.
func (a *Application) NoteBaseline() {
	if o := a.observer; o != nil {
		o.tell(apprecord.Input{Kind: apprecord.BaselineNoted})
	}
}

// awaitStep tells the judge that a step has ended, and waits until done is true or the clock reaches bound.
func (a *Application) awaitStep(ctx context.Context, bound time.Duration, done func(*rules.Judge) bool) error {
	a.observer.tell(apprecord.Input{Kind: apprecord.StepEnded})
	return pollEvery(ctx, snapshotInterval, func() (isDone bool, _ error) {
		a.reportLeaders()
		a.observer.withTracker(func(t *rules.Judge) { isDone = done(t) })
		return isDone || a.env.Clock.Now() >= bound, nil
	})
}

// JudgeStep waits until the rules are decided. What is broken then is a warning, even if a later fault cures it.
func (a *Application) JudgeStep(ctx context.Context, bound time.Duration) (seen string, err error) {
	if a.observer == nil {
		return "", errUnobserved
	}
	a.NoteBaseline()
	err = a.awaitStep(ctx, bound, (*rules.Judge).IsDecided)
	a.observer.tell(apprecord.Input{Kind: apprecord.StepJudged})
	return "the rules were judged", err
}

// awaitRecovery waits in a scenario until all rules hold, but in all for no longer than the slack of its load. It
// returns false at once in any other run, and in a drill whose plan leaves no time for delays.
func (a *Application) awaitRecovery(ctx context.Context) bool {
	selected := a.config.Rules
	if a.observer == nil || !selected.Tracking.Expected.Measured || selected.Source.Slack <= apprecord.MaxDelay {
		return false
	}
	a.slackEnd.CompareAndSwap(0, int64(a.env.Clock.Now()+selected.Source.Slack-apprecord.MaxDelay))
	isOver := func(t *rules.Judge) bool { return t.StartFailed || t.IsRecovered() }
	return a.awaitStep(ctx, time.Duration(a.slackEnd.Load()), isOver) == nil
}

// AwaitLoadEnd reports whether the load ends early, and records that.
func (a *Application) AwaitLoadEnd(ctx context.Context) bool {
	endsEarly := ctx.Err() == nil && a.awaitRecovery(ctx)
	if endsEarly {
		a.env.Event(apprecord.New(apprecord.LoadEnded, apprecord.Whole, ""))
	}
	return endsEarly
}

// awaitRules waits until the rules are decided, and records the findings.
func (a *Application) awaitRules(ctx context.Context, settled time.Duration) error {
	o := a.observer
	if o == nil {
		return nil
	}
	if a.config.Rules.Deciding != AllRules {
		a.env.Event(apprecord.New(apprecord.Measured, apprecord.Whole, ""))
	}
	o.tell(apprecord.Input{Kind: apprecord.ClusterSettled, From: settled})
	return pollEvery(ctx, snapshotInterval, func() (done bool, err error) {
		a.reportLeaders()
		allExited := !slices.ContainsFunc(a.instances, func(in *instance) bool { return !in.supervisor.Finished() })
		overdue := a.env.Clock.Now() > settled+a.config.Recovery+maxAnswerWait
		o.withTracker(func(t *rules.Judge) {
			switch {
			case o.traceErr != nil:
				err = o.traceErr
			case t.IsDecided(), allExited && t.CanJudge(), overdue && a.config.Rules.Deciding != AllRules:
				done = true
				o.feedTracker(apprecord.Input{Kind: apprecord.WaitEnded})
			case overdue:
				err = errors.New("no node answered the queries for its leases and keys")
			}
		})
		return done, err
	})
}
