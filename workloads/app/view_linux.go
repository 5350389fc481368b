package app

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
	"github.com/reckon-bench/reckon/reckon/history"
)

const (
	viewInterval = time.Second
	oldViews     = 3 // see apprecord.ViewComparer.Old
	// minFreshAge is how long a restarted instance runs before its view counts, beyond the time that its first start
	// took. Until then the view may be a file that the old process has left.
	minFreshAge = 5 * time.Second
)

// A viewedInstance is the first instance of a group with a view. It is the one that a drill cuts off.
type viewedInstance struct {
	*instance
	initial  apprecord.ViewRecorder // before any fault or change
	failure  string                 // of the command that took it
	views    apprecord.ViewComparer
	obstacle error // why it cannot be compared
}

// takeInitialViews takes the views with which a drill sees that the change has altered them.
func (a *Application) takeInitialViews(ctx context.Context) {
	for _, g := range a.groups() {
		if v := (&viewedInstance{instance: g.instances[0]}); v.service.View != nil {
			a.viewed = append(a.viewed, v)
			if a.config.Rules.Tracking.Mode != apprecord.SingleRun {
				v.initial, v.failure, v.obstacle = a.takeView(ctx, v.instance)
			}
		}
	}
}

// judgeViews compares views with those after a restart, if the keys were changed. A survey changes them itself, and so
// shows what happens without a fault.
func (a *Application) judgeViews(ctx context.Context, settled time.Duration) error {
	viewed := a.viewed
	mode := a.config.Rules.Tracking.Mode
	if len(viewed) == 0 || (mode == apprecord.Scenario && !a.hasChanged.Load()) {
		return nil
	}
	a.stopProbes() // the restart is no outage
	if mode != apprecord.Survey {
		a.takeOldViews(ctx, viewed, settled)
	} else if err := a.rehearseChange(ctx, viewed); err != nil {
		a.recordViews(apprecord.ViewComparison{Instance: apprecord.Whole, Obstacle: err.Error()})
		return nil
	}
	var comparisons []apprecord.ViewComparison
	var diff string
	for _, v := range viewed {
		if v.obstacle == nil {
			v.obstacle = a.takeFreshViews(ctx, v)
		}
		c := v.views.Comparison(v.name)
		c.Unaltered = mode == apprecord.Scenario && !slices.ContainsFunc(viewed, (*viewedInstance).isAltered)
		if v.obstacle != nil {
			c.Obstacle = v.obstacle.Error()
		}
		comparisons = append(comparisons, c)
		diff = diff + v.views.Diff(v.name)
	}
	a.recordViews(comparisons...)
	return a.writeDiff(diff)
}

func (v *viewedInstance) isAltered() bool { return !slices.ContainsFunc(v.views.Old, v.initial.Equal) }

// rehearseChange changes the keys and takes the old views. It returns an error unless a view shows the change.
func (a *Application) rehearseChange(ctx context.Context, viewed []*viewedInstance) error {
	var failures string
	for _, v := range viewed {
		if v.obstacle != nil {
			return v.obstacle
		}
		failures = cmp.Or(failures, v.failure) // the change may create what is missing
	}
	if _, err := a.changeKeys(ctx); err != nil {
		return err
	}
	a.takeOldViews(ctx, viewed, a.env.Clock.Now())
	if slices.ContainsFunc(viewed, (*viewedInstance).isAltered) {
		return nil
	}
	if err := failureError("app-view", failures); err != nil {
		return err
	}
	return errors.New("--app-change did not change what --app-view prints")
}

// takeOldViews first waits for the whole time to recover. Only the restart shows which view is right, so nothing tells
// earlier that an instance has caught up.
func (a *Application) takeOldViews(ctx context.Context, viewed []*viewedInstance, since time.Duration) {
	time.Sleep(since + a.config.Recovery - a.env.Clock.Now())
	for range oldViews {
		for _, v := range viewed {
			view, _, err := a.takeView(ctx, v.instance)
			v.views.Old = append(v.views.Old, view)
			v.obstacle = cmp.Or(v.obstacle, err)
		}
		time.Sleep(viewInterval)
	}
}

// takeFreshViews restarts the instance. It takes views until one matches, or the time to recover is up.
func (a *Application) takeFreshViews(ctx context.Context, v *viewedInstance) error {
	var lockWait time.Duration // the old process may exit without releasing its locks
	if a.observer != nil {
		a.observer.withTracker(func(t *rules.Judge) { lockWait = t.LongestLockTTL(v.name) })
	}
	v.replaced.Store(true)
	if _, err := v.supervisor.Hold(reckon.Terminated); err != nil {
		return err
	}
	if _, err := v.supervisor.Release(reckon.Terminated.Held()); err != nil {
		return err
	}
	time.Sleep(lockWait + minFreshAge + a.readyAt - v.launchedAt + a.config.Rules.Tracking.Expected.WarmUp)
	deadline := a.env.Clock.Now() + a.config.Recovery
	return pollEvery(ctx, viewInterval, func() (done bool, _ error) {
		now := a.env.Clock.Now()
		view, _, err := a.takeView(ctx, v.instance)
		if err == nil && v.views.AddFresh(view, now) {
			return true, nil
		} else if now > deadline {
			return true, err
		}
		return false, nil
	})
}

func (a *Application) recordViews(comparisons ...apprecord.ViewComparison) {
	var events []history.Event
	for _, c := range comparisons {
		events = append(events, c.Event().When(a.env.Clock.Now()))
	}
	for _, e := range append(events, apprecord.JudgeViews(events)...) {
		a.env.Event(e)
	}
}

// writeDiff writes the lines that differ to the run's private data.
func (a *Application) writeDiff(diff string) error {
	dir, err := a.env.Scratch(apprecord.ViewScratchName)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, apprecord.DiffFile), []byte(diff), 0o600)
}
