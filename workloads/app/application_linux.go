package app

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// An Application is the running instances of all services.
type Application struct {
	config     Config
	env        worker.Env
	instances  []*instance
	observer   *observer // nil if the system shows nothing of the application
	suggested  bool      // see suggestGroup
	readyAt    time.Duration
	hasChanged atomic.Bool // Config.Change has run
	viewed     []*viewedInstance
	slackEnd   atomic.Int64 // a time of the clock; see awaitRecovery

	probing    sync.WaitGroup
	stopProbes context.CancelFunc
	stopped    sync.Once
}

var (
	_ worker.Group  = (*Application)(nil)
	_ worker.Holder = (*Application)(nil)
)

const pollInterval = 20 * time.Millisecond

// Launch starts the services in the order of their dependencies. It returns when every instance serves, and every
// group with a leader probe has a leader. The caller must stop the application even after an error.
func Launch(ctx context.Context, c Config, env worker.Env) (*Application, error) {
	probes, stop := context.WithCancel(context.WithoutCancel(ctx))
	a := &Application{config: c, env: env, stopProbes: stop}
	for i := range c.Services {
		for _, host := range c.Services[i].Hosts {
			in, err := newInstance(&c.Services[i], host, env)
			if err != nil {
				return a, err
			}
			a.instances = append(a.instances, in)
		}
	}
	if err := a.serveLocalhost(); err != nil {
		return a, err
	}
	if err := a.observeStart(); err != nil {
		return a, err
	}
	deadline := env.Clock.Now() + c.Ready
	err := poll(ctx, func() (bool, error) {
		if err := a.startUnblocked(probes); err != nil {
			return false, err
		} else if a.isStartInjected() {
			return a.isReadyOrFailed(deadline), nil
		}
		a.suggestGroup()
		return a.checkReady(env.Clock.Now() > deadline)
	})
	if err != nil {
		return a, err
	}
	a.readyAt = env.Clock.Now()
	for _, g := range a.groups() {
		for _, in := range g.instances {
			env.Event(apprecord.New(apprecord.Ready, in.name, in.service.Group))
		}
	}
	return a, a.observe(ctx)
}

// poll calls step until it is done or fails, or ctx ends.
func poll(ctx context.Context, step func() (done bool, err error)) error {
	return pollEvery(ctx, pollInterval, step)
}

func pollEvery(ctx context.Context, interval time.Duration, step func() (done bool, err error)) error {
	for {
		if done, err := step(); done || err != nil {
			return err
		}
		select {
		case <-time.After(interval):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// notServing returns the instances without a successful probe since that time.
func (a *Application) notServing(since time.Duration) []*instance {
	return slices.DeleteFunc(slices.Clone(a.instances), func(in *instance) bool { return in.isServing(since) })
}

// Finish waits until every instance serves again, and records those that do not in time. It then judges the rules.
func (a *Application) Finish(ctx context.Context) error {
	settled := a.env.Clock.Now()
	for _, in := range a.instances {
		if !in.isJob() { // a check that hangs since the fault must leave time for another
			defer time.AfterFunc(a.config.Recovery/2, in.serving.blockingProbe()).Stop()
		}
	}
	var down []*instance
	err := poll(ctx, func() (bool, error) {
		down = a.notServing(settled)
		mayRecover := slices.ContainsFunc(down, func(in *instance) bool { return !in.supervisor.Finished() })
		return !mayRecover || a.env.Clock.Now() > settled+a.config.Recovery, nil
	})
	if err != nil {
		return fmt.Errorf("wait for the application to serve: %w", err)
	}
	for _, in := range down {
		why := fmt.Sprintf("did not serve within %v after the cluster had settled", a.config.Recovery)
		detail := ": " + in.notServingReason()
		if in.supervisor.Finished() {
			last, _ := in.lastExit()
			detail = ""
			why = fmt.Sprintf("exited (%s) and was not restarted", last.Reason)
			if last.Success && in.service.MayFinish {
				why += " (if it is a job, let a service depend on it with service_completed_successfully)"
			}
		}
		a.env.Event(apprecord.New(apprecord.GaveUp, in.name, why+detail))
		a.noteNotServing(in, why)
	}
	if err := a.awaitRules(ctx, settled); err != nil {
		return fmt.Errorf("judge the application: %w", err)
	}
	// The comparison bounds its own waits, for which ctx leaves too little time.
	if err := a.judgeViews(context.WithoutCancel(ctx), settled); err != nil {
		return fmt.Errorf("compare the application's views: %w", err)
	}
	a.Stop() // the record of the application ends here, and so do its writes
	return nil
}

// Hold puts the instance on the host into the state, until release is called.
func (a *Application) Hold(host string, s reckon.State) (seen string, release func() (string, error), err error) {
	i := slices.IndexFunc(a.instances, func(in *instance) bool { return in.host == host && !in.isJob() })
	if i < 0 {
		return "", nil, fmt.Errorf("hold %s: no instance of the application runs there", host)
	}
	held := a.instances[i].supervisor
	seen, err = held.Hold(s)
	return seen, func() (string, error) { return held.Release(s.Held()) }, err
}

// Stop ends the probes and the instances. A second call does nothing.
func (a *Application) Stop() {
	a.stopped.Do(func() {
		a.observer.stop()
		a.stopProbes()
		a.probing.Wait()
		for _, in := range slices.Backward(a.instances) {
			in.supervisor.Stop()
			if err := in.log.finish(); err != nil {
				a.env.Event(history.NewInconclusive(fmt.Sprintf("write the log of %s: %v", in.name, err)))
			}
		}
	})
}
