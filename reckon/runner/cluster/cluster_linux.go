// Package cluster runs the system under test on its hosts. It manages the nodes' processes, gives each injection a View
// through which it acts, and keeps observations in a clusterstate.Monitor. The View changes links, connections and
// membership, and verifies each change by its effect.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/volume"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// Config has what a cluster needs from the run.
type Config struct {
	System          reckon.System
	Can             reckon.SystemAbilities
	Monitor         *clusterstate.Monitor // keeps what is observed of the members
	Members         []reckon.Member       // with their directories
	Clock           clock.Clock
	ElectionTimeout time.Duration
	SlowestElection time.Duration // as in reckon.Setting
	Bound           time.Duration // for a released node to answer again
	Transfer        time.Duration // the timeout of one attempt to transfer leadership
	HasUserData     bool          // the members' logs must be redacted
	// Disks are those of the members and workers that have one of their own.
	Disks        map[string]*volume.Volume
	NodeInjector NodeInjector
	Links        *Links // nil if no fault changes the links
	Workers      Workers

	Event func(history.Event)
	// Fatal is called with the event to record when the run cannot go on: a process ended that no fault had killed.
	Fatal func(history.Event, error)
	// Log opens the log of a process for appending.
	Log func(name string) (io.WriteCloser, error)
}

// A Cluster is the system's processes, and what was observed of them.
type Cluster struct {
	Config
	// Filled counts the injections that filled the store, after which a member's alarm is expected. Healing does not
	// lower it, because a lagging member raises the alarm when it catches up.
	Filled atomic.Int32

	ledger       clusterstate.Ledger
	lastActivity atomic.Int64   // when something last happened or was waited for, by the clock
	gaveUp       atomic.Int64   // when Settle last stopped waiting in vain, by the clock
	verifying    sync.WaitGroup // heals that have not been observed yet

	mu    sync.Mutex
	nodes []*node
}

// New returns a cluster without processes.
func New(c Config) *Cluster { return &Cluster{Config: c} }

// Start starts the member's process on the host.
func (c *Cluster) Start(m reckon.Member, h *host.Host) error {
	log, err := c.Log(m.Name)
	if err != nil {
		return err
	}
	c.Monitor.Add(m.Name)
	n := newNode(c, m, h, log)
	if err := n.start(); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes = append(c.nodes, n)
	slices.SortStableFunc(c.nodes, func(a, b *node) int { return link.CompareHosts(a.Name(), b.Name()) })
	return nil
}

// allNodes returns the nodes in the order of their names.
func (c *Cluster) allNodes() []*node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.nodes)
}

// find returns the node with that name, or nil.
func (c *Cluster) find(name string) *node {
	for _, n := range c.allNodes() {
		if n.Name() == name {
			return n
		}
	}
	return nil
}

// record records the events, each of which counts as activity.
func (c *Cluster) record(events []history.Event) {
	for _, e := range events {
		c.noteActivity()
		c.Event(e)
	}
}

// await calls Await with the cluster's monitor, and keeps sampling at its full rate meanwhile.
func (c *Cluster) await(ctx context.Context, condition func(clusterstate.View) error) error {
	return Await(ctx, c.Monitor, c.ElectionTimeout, func(v clusterstate.View) error {
		c.noteActivity()
		return condition(v)
	})
}

// Await waits until the condition holds, evaluating it whenever the monitor sees a change. When ctx ends
// first, it returns the condition's error; when a node's process ended by itself, how it ended.
func Await(
	ctx context.Context, m *clusterstate.Monitor, electionTimeout time.Duration,
	condition func(clusterstate.View) error,
) error {
	for {
		changed, exitErr, unmet := m.Evaluate(condition)
		switch {
		case unmet == nil:
			return nil
		case exitErr != nil:
			return exitErr
		}
		select {
		case <-changed:
		case <-time.After(electionTimeout / 4): // for conditions that become true as time passes
		case <-ctx.Done():
			if errors.Is(ctx.Err(), context.Canceled) {
				return ctx.Err()
			}
			return unmet
		}
	}
}

// withLogTail appends the last lines of the node's log to a NotReady error. It returns other errors unchanged.
func (c *Cluster) withLogTail(err error) error {
	if notReady, ok := errors.AsType[clusterstate.NotReady](err); ok {
		if n := c.find(notReady.Node); n != nil {
			return fmt.Errorf("%w%s", err, n.log.QuoteRunning())
		}
	}
	return err
}

// Ready waits until every node serves and one leads. From then on, the store is responsible for a
// process that ends by itself.
func (c *Cluster) Ready(ctx context.Context) error {
	if err := c.withLogTail(c.await(ctx, clusterstate.View.AllReady)); err != nil {
		return err
	}
	c.Monitor.Start()
	return nil
}

// Settle waits until every node has served a new client operation and the same node has led for two election timeouts.
// It returns since when that has been so, and the leader, which is "" for a leaderless system.
func (c *Cluster) Settle(ctx context.Context) (since time.Duration, leader string, err error) {
	begun := c.Clock.Now()
	err = c.withLogTail(c.await(ctx, func(v clusterstate.View) error { return v.Settled(c.Clock.Now(), begun) }))
	if err != nil {
		c.gaveUp.Store(int64(c.Clock.Now()))
	}
	if !reckon.SystemInfoOf(c.System).Serving.Leaderless {
		leader = c.Monitor.Leading().Node
	}
	return c.Monitor.Steady(), leader, err
}

// HandOver asks the leader to hand over until it answers or no longer leads. Each attempt has its own deadline, because
// etcd asks raft only once, and goes on waiting after raft has given up. The caller must see who leads then.
func (c *Cluster) HandOver(ctx context.Context, leader, next string) error {
	from := c.find(leader)
	to := c.find(next)
	for {
		deadline := time.Now().Add(max(c.Transfer, c.ElectionTimeout))
		attempt, cancel := context.WithDeadline(ctx, deadline)
		err := c.Can.LeadershipMover.MoveLeadership(attempt, from.member, to.member, from.host.Dial)
		cancel()
		switch {
		case err == nil || ctx.Err() != nil || time.Now().Before(deadline):
			return err
		case c.Monitor.Leading().Node != leader:
			return nil
		}
	}
}

// Answers records the result of a status request to a member.
func (c *Cluster) Answers(member string, st reckon.Status, err error) {
	c.find(member).recordStatus(st, err)
}

// MemberOfProcess returns the member whose process has the pid, or "" if there is none.
func (c *Cluster) MemberOfProcess(pid int) string {
	for _, s := range c.Status() {
		if s.PID == pid {
			return s.Name
		}
	}
	return ""
}

// ReadyNow waits until a node leads and a new status request shows every node ready, except those killed or paused by a
// fault.
func (c *Cluster) ReadyNow(ctx context.Context) error {
	start := c.Clock.Now() // earlier observations may be outdated
	held := map[string]bool{}
	for _, n := range c.allNodes() {
		held[n.Name()] = n.State() != reckon.Running
	}
	return c.await(ctx, func(v clusterstate.View) error {
		for _, n := range v.Nodes() {
			if !held[n.Name] && !isReadySince(n, start) {
				return clusterstate.NotReady{Node: n.Name}
			}
		}
		return v.Led()
	})
}

// isReadySince reports whether the node reported itself ready in a sample taken at or after t.
func isReadySince(n clusterstate.Observation, t time.Duration) bool {
	return n.Up && n.Status.Ready && n.Seen >= t
}

// TakeSnapshot returns a snapshot of the present state.
func (c *Cluster) TakeSnapshot() *clusterstate.Snapshot {
	return clusterstate.NewSnapshot(c.Monitor.Leading().Node, c.states())
}

// states returns the state in which each node is held, by name.
func (c *Cluster) states() map[string]reckon.State {
	states := map[string]reckon.State{}
	for _, n := range c.allNodes() {
		states[n.Name()] = n.State()
	}
	return states
}

// Undo undoes everything that the injection still has in effect, and returns a description of it, "" for nothing.
func (c *Cluster) Undo(ctx context.Context, injection int) string {
	return c.ledger.Undo(ctx, injection)
}

// Change changes how the member is started from now on.
func (c *Cluster) Change(member string, edit func(*reckon.Member, *reckon.System)) {
	n := c.find(member)
	n.mu.Lock()
	defer n.mu.Unlock()
	edit(&n.member, &n.system)
}

// Later runs a verification in the background. Verified waits for it.
func (c *Cluster) Later(do func()) { c.verifying.Go(do) }

// Verified waits until every heal has been observed, or has missed its bound.
func (c *Cluster) Verified() { c.verifying.Wait() }

// Close kills every process; this is not a fault.
func (c *Cluster) Close() {
	c.Monitor.End()
	var closing sync.WaitGroup
	for _, n := range c.allNodes() {
		closing.Go(n.close)
	}
	closing.Wait()
}
