package app

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// maxStartExits is how often an instance with a restart policy may exit before it is first ready.
const maxStartExits = 3

// startUnblocked starts the instances whose dependencies serve. Those of one service start in order.
func (a *Application) startUnblocked(probes context.Context) error {
	var waiting *Service
	for _, in := range a.instances {
		blocks := func(other *instance) bool {
			if slices.Contains(in.service.StartAfter, other.service.Name) {
				return !other.launched
			}
			return slices.Contains(in.service.DependsOn, other.service.Name) && !other.isServing(0)
		}
		if in.launched || in.service == waiting {
			continue
		}
		if a.awaitsFirst(in) || slices.ContainsFunc(a.instances, blocks) {
			waiting = in.service
		} else if err := in.launch(probes, &a.probing); err != nil {
			return reckon.InputError{Err: err}
		}
	}
	return nil
}

// checkReady reports whether the load can begin. It returns an error if an instance has failed for good, or if the
// application is not ready and the time is up.
func (a *Application) checkReady(timeIsUp bool) (bool, error) {
	waiting := a.notServing(0)
	for _, in := range waiting {
		if err := in.checkExits(); err != nil {
			return false, a.noteUnconnected(in, err)
		}
		if timeIsUp && in.launched && !in.finished.Load() {
			return false, a.noteUnconnected(in, in.startError(fmt.Sprintf(
				"was not ready within %v (--app-ready-timeout): %s", a.config.Ready, in.notServingReason())))
		}
	}
	if len(waiting) > 0 {
		return false, nil
	}
	if len(a.lastingInstances()) == 0 {
		first := slices.IndexFunc(a.instances, func(in *instance) bool { return !in.service.Job })
		return false, a.instances[max(0, first)].startError("exited with status 0, and no service is left to test")
	}
	leaderless := slices.DeleteFunc(a.electingGroups(), group.hasLeader)
	if len(leaderless) > 0 && timeIsUp {
		return false, a.noteUnconnected(leaderless[0].instances[0], a.leaderlessError(leaderless[0]))
	}
	return len(leaderless) == 0, nil
}

// noteUnconnected returns the error of an instance that did not start. If nothing has connected to etcd, it records
// that, and puts it first: an exit or a failed probe is then most likely its consequence.
func (a *Application) noteUnconnected(failed *instance, err error) error {
	isUnlaunched := func(g group) bool { return !g.instances[0].launched }
	if failed.service.Job || (failed.service.Verbatim && slices.ContainsFunc(a.groups(), isUnlaunched)) {
		return err // the service that uses etcd may be waiting for this one
	}
	traced := a.config.Rules.Source.TraceDir != ""
	if traced && a.mayHaveConnected(a.lastingInstances()) {
		return err
	}
	a.env.Event(apprecord.New(apprecord.Unseen, apprecord.Whole, ""))
	if !traced {
		return err
	}
	return reckon.InputError{Err: fmt.Errorf("the application never connected to etcd: %w", err)}
}

// mayHaveConnected reports whether a trace has a request of one of the instances, or cannot be read.
func (a *Application) mayHaveConnected(instances []*instance) (connected bool) {
	for _, m := range a.env.Members {
		file, err := os.Open(filepath.Join(a.config.Rules.Source.TraceDir, m.Name))
		if err != nil {
			return true
		}
		err = (&traceReader{in: bufio.NewReader(file)}).readNew(func(e apprecord.Entry) {
			connected = connected || slices.ContainsFunc(instances, func(in *instance) bool { return in.hasSent(e) })
		})
		file.Close()
		if connected || err != nil {
			return true
		}
	}
	return false
}

// hasSent reports whether the entry is a request from the instance's host, since the instance was launched.
func (in *instance) hasSent(e apprecord.Entry) bool {
	return e.Kind == apprecord.Requested && e.From == in.env.Addrs[in.host] &&
		in.launched && in.env.Clock.Now()-time.Since(e.Time) >= in.launchedAt
}

// unusedError records that the application was ready but did not use etcd, and returns that as an error.
func (a *Application) unusedError(waited time.Duration) error {
	a.env.Event(apprecord.New(apprecord.Unseen, apprecord.Whole, ""))
	problem := "did not connect to etcd"
	if a.observer.TraceDir == "" {
		problem = "had no leased key and no watch in etcd"
	}
	instances := a.lastingInstances()
	in := instances[len(instances)-1]
	advice := "pass it {endpoints}, {endpoint} or {addresses}"
	if in.service.Verbatim {
		advice = "check its endpoints"
	} else if !a.config.Localhost {
		advice += ", add --app-localhost"
	}
	return in.startError(fmt.Sprintf("%s within %v, nor did another instance; %s, or raise --app-ready-timeout",
		problem, waited.Round(time.Second), advice))
}
