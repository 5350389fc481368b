package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/cluster"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// Debug builds the plan's hosts and links, starts the system as Run does, and calls use when it is ready. It sends no
// load and injects no fault. Everything is stopped when use returns or panics.
//
// It must be called in a process tree of its own (host.Settle).
func Debug(
	ctx context.Context, p *plan.Plan, rec history.Recorder, watch func(Progress), use func(context.Context, *Session),
) error {
	ready := func(r *run, ctx context.Context) error {
		if err := r.awaitReady(ctx); err != nil {
			return err
		}
		return r.moveLeader(ctx)
	}
	return runSession(ctx, p, rec, watch, ready, use)
}

// Attempt is Debug for a system that may not work. It calls use as soon as the members are started. The context of use
// ends when a member exits.
func Attempt(
	ctx context.Context, p *plan.Plan, rec history.Recorder, watch func(Progress), use func(context.Context, *Session),
) error {
	return runSession(ctx, p, rec, watch, func(*run, context.Context) error { return nil }, use)
}

// runSession builds the hosts, starts the members, calls ready and then use, and tears everything down.
func runSession(
	ctx context.Context, p *plan.Plan, rec history.Recorder, watch func(Progress),
	ready func(*run, context.Context) error, use func(context.Context, *Session),
) (err error) {
	r, ctx := newRun(ctx, p, rec, watch)
	defer func() { err = r.finish(err) }()
	return r.conductor.Prepare(ctx, r.build, r.startMembers, func(ctx context.Context) error { return ready(r, ctx) },
		func(ctx context.Context) error {
			r.journal.Phase("debug")
			use(ctx, &Session{Notes: r.hostNameNotes, run: r})
			return nil
		})
}

// A Session is a running cluster that a user controls from a prompt, through the same interface that faults use. It is
// safe for concurrent use.
type Session struct {
	Notes []string // features that this machine lacks, one line each
	run   *run
}

// Cluster returns the cluster through which the user injects faults manually.
func (s *Session) Cluster() reckon.Cluster {
	return s.run.administrator.ViewFor(clusterstate.ByHand, nil)
}

// Tools returns the system's command-line tools, if it has any.
func (s *Session) Tools() reckon.Tools {
	return reckon.ToolsOf(s.run.plan.System, s.run.plan.Members)
}

// Members returns the system's members, with their directories.
func (s *Session) Members() []reckon.Member { return s.run.plan.Members }

// Host returns the host with that name, or nil if there is none.
func (s *Session) Host(name string) *host.Host { return s.run.bed.Hosts[name] }

// Start runs a command on the host.
func (s *Session) Start(name string, c host.Command) (*host.Process, error) {
	h := s.run.bed.Hosts[name]
	if h == nil {
		return nil, fmt.Errorf("start %s on %s: there is no such host", c.Args[0], name)
	}
	return h.Start(c)
}

// Typed records a command that the user ran on the host, and that has just ended.
func (s *Session) Typed(host, line string, took time.Duration, status int) {
	s.run.journal.Event(history.NewTyped(host, line, took, status))
}

// NodeStatus is the last observed status of a node.
type NodeStatus = cluster.NodeStatus

// Status returns the status of every node.
func (s *Session) Status() []NodeStatus { return s.run.cluster.Status() }

// Ready waits until every node that is not held serves, and one leads. It gives up after Bounds.Ready.
func (s *Session) Ready(ctx context.Context) error {
	bound := s.run.plan.Bounds.Ready
	ctx, cancel := context.WithTimeout(ctx, bound)
	defer cancel()
	if err := s.run.cluster.ReadyNow(ctx); err != nil {
		if ctx.Err() != nil {
			return fmt.Errorf("%w after %v", err, bound)
		}
		return err
	}
	return nil
}

// Capture captures the host's packets into the file, up to limit bytes, until stop is called.
func (s *Session) Capture(name string, f *os.File, limit int64) (stop func() (capture.Counts, error), err error) {
	if s.run.plan.HasUserData() {
		refusal := errors.New("a capture would record the snapshot's data; " +
			"use --database-size in place of --from-snapshot")
		return nil, errors.Join(refusal, f.Close())
	}
	return s.run.bed.Capture(name, f, limit)
}
