package runner

import (
	"context"
	"fmt"
	"io"
	"net/netip"
	"sync"

	"github.com/reckon-bench/reckon/internal/run/ability"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/firewall"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/host"
)

// workers holds the workload's worker processes. At most one workload of a run has any.
type workers struct {
	name           string
	reckon.Workers        // nil before they are launched, and where no workload has any
	leader         string // see promiseLeader

	mu   sync.Mutex
	logs []io.Closer
}

// launchWorkers starts the workload's workers. The caller must stop them even after an error.
func (r *run) launchWorkers(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, r.plan.LaunchBound())
	defer cancel()
	for _, w := range r.plan.Launchers() {
		r.workers.name = w.Name
		if err := r.bed.ClientDisks(w.Name, r.journal.Scratch); err != nil {
			return err
		}
		if r.workers.Workers, err = w.Value.Launch(ctx, r.workerEnv()); err != nil {
			return fmt.Errorf("start the workers of %s: %w", w.Name, err)
		}
	}
	return nil
}

// workerEnv returns the environment in which the workers are launched.
func (r *run) workerEnv() reckon.Env {
	e := reckon.Env{
		Setting: r.plan.Setting, Members: r.plan.Members, Clock: r.journal.Clock, Certificates: r.drivers.Certificates,
		Start: r.startWorker, Log: r.workerLog, Dial: r.dial, Leader: r.promiseLeader,
		Redirect: func(host string, all []reckon.Redirect) error { return firewall.Redirect(r.bed.Hosts[host], all) },
		Scratch:  r.journal.Scratch, Pass: r.journal.Pass, Event: r.journal.Event,
	}
	e.Addrs = map[string]netip.Addr{}
	for _, h := range r.plan.Hosts {
		e.Addrs[h.Name] = h.Addr
	}
	if s, ok := r.plan.System.(ability.Authenticator); ok {
		e.User, e.Password = s.Login()
	}
	return e
}

// startWorker starts a worker process on the host. It implements reckon.Env.Start.
func (r *run) startWorker(hostName, logName string, c reckon.Command, stdout io.Writer) (reckon.Process, error) {
	h := r.bed.Hosts[hostName]
	if h == nil {
		return nil, fmt.Errorf("start %s on %s: there is no such host", c.Args[0], hostName)
	}
	stderr := stdout
	if logName != "" {
		log, err := r.workerLog(logName)
		if err != nil {
			return nil, err
		}
		stderr = log
		if stdout == nil {
			stdout = log
		}
	}
	return h.Start(host.Command{
		Path: c.Path, Args: c.Args, Env: c.Env, User: c.User, Root: c.Root, Shared: c.Shared,
		Container: c.Container, Main: c.Daemons, EndsStrays: c.Daemons, Stdout: stdout, Stderr: stderr,
	})
}

// workerLog opens a log that is closed when the workers have stopped.
func (r *run) workerLog(name string) (io.Writer, error) {
	log, err := r.journal.Log(name)
	if err != nil {
		return nil, err
	}
	r.workers.mu.Lock()
	defer r.workers.mu.Unlock()
	r.workers.logs = append(r.workers.logs, log)
	return log, nil
}

// Holder returns the workers as a Holder, or nil if faults cannot kill or pause them.
func (w *workers) Holder() reckon.Holder {
	h, _ := w.Workers.(reckon.Holder)
	return h
}

// List returns every worker, for faults that affect them.
func (w *workers) List() []reckon.Worker {
	if l, ok := w.Workers.(ability.WorkerLister); ok {
		return l.List()
	}
	return nil
}

// faultWorkers are the run's workers as cluster.Workers.
type faultWorkers struct {
	*workers
	extension
}

// notifyHold passes a member's Held or Released event on to the workers.
func (w *workers) notifyHold(e history.Event) {
	if listener, ok := w.Workers.(ability.FaultListener); ok {
		listener.Struck(e)
	}
}

// run runs the workers until ctx is done. It calls failed as soon as they fail, so that the run can stop early.
func (w *workers) run(ctx context.Context, failed func(error)) error {
	if w.Workers == nil {
		return nil
	}
	err := w.Run(ctx)
	if err != nil {
		err = fmt.Errorf("the workers of %s: %w", w.name, err)
		failed(err)
	}
	return err
}

// finishWorkers lets the workers complete their work.
func (r *run) finishWorkers(ctx context.Context) error {
	if r.workers.Workers == nil {
		return nil
	}
	r.journal.Phase("finish " + r.workers.name)
	if err := r.workers.Finish(ctx); err != nil {
		return fmt.Errorf("the workers of %s: %w", r.workers.name, err)
	}
	return nil
}

// stop ends the workers.
func (w *workers) stop() {
	if w.Workers != nil {
		w.Stop()
	}
	for _, l := range w.logs {
		_ = l.Close() // any write error has already been returned by Write
	}
}
