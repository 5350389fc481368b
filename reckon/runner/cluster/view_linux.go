package cluster

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
	"github.com/reckon-bench/reckon/reckon/runner/nemesis"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// leaderWaitTimeouts is how long Leader waits for a leader, in election timeouts. It is four times as long as an
// election with one or two split votes.
const leaderWaitTimeouts = 20

func (c *Cluster) leaderWait() time.Duration {
	return leaderWaitTimeouts * max(c.ElectionTimeout, c.SlowestElection)
}

// ViewFor returns a view whose actions are recorded under the injection's number. The view shows the cluster as in
// the snapshot, or in its current state if the snapshot is nil.
func (c *Cluster) ViewFor(injection int, snapshot *clusterstate.Snapshot) *View {
	c.noteActivity()
	return &View{cluster: c, injection: injection, snapshot: snapshot}
}

// A View is a Cluster whose actions are recorded under one injection's number.
type View struct {
	cluster   *Cluster
	injection int
	snapshot  *clusterstate.Snapshot

	mu          sync.Mutex
	hasActed    bool
	firstAction time.Duration // just before its first action
}

var (
	_ reckon.Cluster = (*View)(nil)
	_ worker.Cluster = (*View)(nil)
	_ nemesis.Actor  = (*View)(nil)
	_ Injection      = (*View)(nil)
)

// Number returns the number of the view's injection.
func (v *View) Number() int { return v.injection }

// Begin notes that the view is about to act.
func (v *View) Begin() { v.BeginAt(v.cluster.Clock.Now()) }

// BeginAt notes that the view began to act at the given time, unless it has acted before.
func (v *View) BeginAt(at time.Duration) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.hasActed {
		v.firstAction = at
		v.hasActed = true
	}
}

// FirstActionTime returns when the view first acted, or false if it has not acted.
func (v *View) FirstActionTime() (time.Duration, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.firstAction, v.hasActed
}

// Record records an event of the injection.
func (v *View) Record(e history.Event) { v.cluster.Event(e) }

// Verified records that the injection or its heal was observed on subject, which is "" for the links.
func (v *View) Verified(end history.End, subject, seen string) {
	v.cluster.Event(history.NewVerified(v.injection, end, subject, seen))
}

// Enter records in the ledger what the injection did, and returns the function that undoes it.
func (v *View) Enter(what string, undo func(context.Context) error) func(context.Context) error {
	return v.cluster.ledger.Enter(v.injection, what, undo)
}

// Workers returns the workers of all workloads, as targets of faults.
func (v *View) Workers() (workers []worker.Worker) {
	for _, w := range v.cluster.Workers.List() {
		workers = append(workers, workerView{w, v})
	}
	return workers
}

func (v *View) Nodes() []reckon.Node {
	var ns []reckon.Node
	for _, n := range v.cluster.allNodes() {
		ns = append(ns, nodeView{n, v})
	}
	return ns
}

// Leader returns the node that led at the time of the view's snapshot, or the first to lead since
// then.
func (v *View) Leader(ctx context.Context) (reckon.Node, error) {
	name := v.snapshot.Leader()
	if name == "" {
		c := v.cluster
		ctx, cancel := context.WithTimeout(ctx, c.leaderWait())
		defer cancel()
		err := c.await(ctx, func(s clusterstate.View) error {
			name = s.Leading().Node
			if name == "" {
				return fmt.Errorf("%w within %v", reckon.ErrNoLeader, c.leaderWait())
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		name = v.snapshot.Found(name, c.states())
	}
	return nodeView{v.cluster.find(name), v}, nil
}

// MoveLeader asks the leader to hand over, and waits until the node is observed to lead.
func (v *View) MoveLeader(ctx context.Context, to reckon.Node) (func(context.Context) error, error) {
	c := v.cluster
	leader, err := v.Leader(ctx)
	if err != nil {
		return nil, err
	}
	if c.Can.LeadershipMover == nil || leader.Name() == to.Name() {
		return nil, fmt.Errorf("have %s hand over to %s: it cannot", leader.Name(), to.Name())
	}
	timeout := c.leaderWait()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	v.Begin()
	if err := c.HandOver(ctx, leader.Name(), to.Name()); err != nil {
		return nil, fmt.Errorf("have %s hand over to %s: %w", leader.Name(), to.Name(), err)
	}
	seen := ""
	err = c.await(ctx, func(s clusterstate.View) error {
		l := s.Leading()
		if l.Node != to.Name() {
			return fmt.Errorf("%s does not lead within %v of being asked to", to.Name(), timeout)
		}
		seen = fmt.Sprintf("%s leads term %d", l.Node, l.Term)
		return nil
	})
	if err != nil {
		return nil, err
	}
	v.Verified(history.EndInjected, to.Name(), seen)
	return v.Enter("leadership of "+to.Name(), func(context.Context) error {
		v.Verified(history.EndHealed, to.Name(), "there is nothing to undo")
		return nil
	}), nil
}

func (v *View) Links() link.Matrix { return v.cluster.Links.Matrix() }

func (v *View) Degrade(ctx context.Context, overlay link.Matrix) (func(context.Context) error, error) {
	return v.cluster.Links.Degrade(ctx, v, overlay)
}

func (v *View) Cut(ctx context.Context, paths []link.Path, mode reckon.CutMode) (func(context.Context) error, error) {
	return v.cluster.Links.Cut(ctx, v, paths, mode)
}

// HoldAll holds the nodes concurrently, so that none delays the others.
func (*View) HoldAll(ctx context.Context, nodes []reckon.Node, s reckon.State) (func(context.Context) error, error) {
	return clusterstate.HoldAll(ctx, nodes, s)
}

// nodeView is a node for one injection.
type nodeView struct {
	node *node
	view *View
}

var _ reckon.Node = nodeView{}

func (v nodeView) Name() string { return v.node.Name() }

// State returns the state in which the node was held at the time of the injection's snapshot.
func (v nodeView) State() reckon.State {
	if snapshot := v.view.snapshot; snapshot != nil {
		return snapshot.State(v.Name())
	}
	return v.node.State()
}

// Ready waits until the node serves, for at most the cluster's Bound.
func (v nodeView) Ready(ctx context.Context) error {
	c := v.view.cluster
	ctx, cancel := context.WithTimeout(ctx, c.Bound)
	defer cancel()
	start := c.Clock.Now()
	return c.await(ctx, func(s clusterstate.View) error {
		if !isReadySince(s.Node(v.Name()), start) {
			return fmt.Errorf("%w: %s does not serve within %v", reckon.ErrNotReady, v.Name(), c.Bound)
		}
		return nil
	})
}

// Hold puts the node into the state, and records it with what was observed.
func (v nodeView) Hold(ctx context.Context, s reckon.State) (func(context.Context) error, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	v.view.Begin()
	workers := v.view.cluster.Workers
	if other := workers.StandIn(v.Name()); other != "" {
		return v.view.holdServer(workers.Holder(), other, s)
	}
	grace := reckon.Grace
	if deadline, ok := ctx.Deadline(); ok {
		grace = min(grace, time.Until(deadline))
	}
	seen, err := v.node.hold(v.view.injection, s, grace)
	if err != nil {
		return nil, err
	}
	v.view.cluster.Event(clusterstate.Entered(v.view.injection, v.Name(), s))
	s = s.Held()
	verified := history.NewVerified(v.view.injection, history.EndInjected, v.Name(), seen)
	if s == reckon.Dead && v.node.wasKilled() {
		verified = verified.AsKilled()
	}
	v.view.cluster.Event(verified)
	return v.view.Enter(v.Name()+" "+s.String(), func(context.Context) error {
		end := func() (string, int, bool, error) { return v.node.release(v.view.injection, s) }
		return v.release(history.State(s.String()), end)
	}), nil
}

// release ends what the injection did to the node. A goroutine then checks that the node answers again, and the run
// waits for that goroutine before it ends.
func (v nodeView) release(s history.State, end releaseFunc) error {
	c := v.view.cluster
	seen, moves, free, err := end()
	if err != nil {
		return err
	}
	c.Event(history.NewReleased(v.view.injection, v.Name(), s))
	if !free {
		v.view.Verified(history.EndHealed, v.Name(), seen)
		return nil
	}
	released := c.Clock.Now()
	c.verifying.Go(func() { v.recordRecovery(seen, released, moves) })
	return nil
}

// recordRecovery records the node as healed once it answers again or the wait times out. It records nothing if the run
// ends first.
func (v nodeView) recordRecovery(seen string, released time.Duration, moves int) {
	if outcome := v.awaitAnswer(released, moves); outcome != "" {
		v.view.Verified(history.EndHealed, v.Name(), seen+outcome)
	}
}

// awaitAnswer waits a bounded time for the node to answer again. It returns a description of the outcome, or "" if the
// run ended first. The process is already known to run, so no answer is a result of the run, not a failed heal.
func (v nodeView) awaitAnswer(released time.Duration, moves int) string {
	c := v.view.cluster
	ctx, cancel := context.WithTimeout(context.Background(), c.Bound)
	defer cancel()
	var moved, over, gaveUp bool
	err := c.await(ctx, func(s clusterstate.View) error {
		n := s.Node(v.Name())
		moved = n.Moves != moves
		if moved || (n.Up && n.Seen >= released) {
			return nil
		}
		over = s.Over()
		gaveUp = time.Duration(c.gaveUp.Load()) > released
		if over || gaveUp {
			return nil
		}
		return fmt.Errorf("it does not answer within %v", c.Bound)
	})
	switch {
	case over:
		return ""
	case err != nil:
		return ", but " + err.Error()
	case gaveUp:
		return ", but it does not answer while the cluster is to settle"
	case moved:
		return ", and was affected again before it was asked"
	}
	return fmt.Sprintf(", and answers again after %v", (c.Clock.Now() - released).Round(time.Millisecond))
}
