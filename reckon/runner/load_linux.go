package runner

import (
	"context"
	"errors"
	"fmt"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// Load sends the plan's load from every client until EndLoad is called. p must equal the session's plan except for the
// load. A session can have only one load. It is recorded as an interrupted run, because manual faults are not part of a
// plan.
func (s *Session) Load(ctx context.Context, p *plan.Plan) error {
	r := s.run
	if r.conductor.LoadStarted() {
		return errors.New("a session can send load only once")
	}
	planCopy := *p
	planCopy.Members = r.plan.Members // these have their data directories set
	planCopy.Setting.Spikes = nil     // a session injects no planned fault
	r.plan, r.conductor.Plan, r.drivers.Plan = &planCopy, &planCopy, &planCopy
	if err := r.drivers.Start(); err != nil {
		return err
	}
	readyCtx, cancel := context.WithTimeout(ctx, p.Bounds.Ready)
	defer cancel()
	if err := r.drivers.Ready(readyCtx); err != nil {
		return err
	}
	if err := r.followChanges(ctx); err != nil {
		return err
	}
	if err := r.preload(ctx); err != nil {
		return fmt.Errorf("write what the load needs: %w", err)
	}
	_, err := r.conductor.Begin()
	return err
}

// EndLoad ends the load, heals the remaining manual faults, waits for the cluster to settle, and collects what the
// checks need. It returns a description of what it healed, or "".
func (s *Session) EndLoad(ctx context.Context) (healed string, err error) {
	r := s.run
	r.journal.Event(history.NewInterrupted("at the prompt, where faults are made by hand"))
	r.drivers.Stop()
	r.journal.Phase(history.PhaseDrain)
	if err := r.drivers.Await(ctx); err != nil {
		return "", err
	}
	healCtx, cancel := context.WithTimeout(ctx, r.plan.Bounds.Settle+plan.CollectBound)
	defer cancel()
	healed = r.cluster.Undo(healCtx, clusterstate.ByHand)
	r.recordLinks(healCtx)
	r.conductor.Lift = nil // the session goes on with its links
	if settled, err := r.conductor.Settle(ctx); err != nil || !settled {
		return healed, errors.Join(err, fmt.Errorf("the cluster did not settle within %v", r.plan.SettleTimeout()))
	}
	return healed, r.conductor.Final(ctx)
}

// Unanswered returns how many operations of the load the member did not answer.
func (s *Session) Unanswered(member string) int { return s.run.monitor.Node(member).Unanswered }
