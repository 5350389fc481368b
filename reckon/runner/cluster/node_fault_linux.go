package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

// A NodeInjector applies node and disk faults. In a run, it is the testbed.Testbed.
type NodeInjector interface {
	// Inject applies the fault until end is called. Both describe what they observed.
	Inject(p Process, h reckon.NodeFault) (end func() (seen string, err error), seen string, err error)
}

// A Process is the process of a member, as a NodeInjector acts on it.
type Process interface {
	Name() string
	PID() int
	Log() *proc.LastWords
	// Stop kills the process, which is restarted afterwards.
	Stop() error
	// SetCgroups sets the control groups, by their cgroup.procs files, in which the process starts from then on.
	// Without files it starts outside them. With files, and unless keepRunning is set, it also restarts the process at
	// once. pid is the running process, or 0 if it has ended.
	SetCgroups(files []string, keepRunning bool) (pid int, err error)
}

// Inject applies a node or disk fault, and records it as a hold together with what was observed.
func (v nodeView) Inject(ctx context.Context, h reckon.NodeFault) (func(context.Context) error, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	v.view.Begin()
	end, seen, err := v.node.applyFault(h)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", v.Name(), err)
	}
	state := history.State(h.String())
	v.view.cluster.Event(history.NewHeld(v.view.injection, v.Name(), state))
	v.view.Verified(history.EndInjected, v.Name(), seen)
	return v.view.Enter(v.Name()+" "+h.String(), func(context.Context) error { return v.release(state, end) }), nil
}

// A releaseFunc ends a fault on a node. It returns what was observed, how often the node had changed its state by then,
// and whether no injection holds it any more.
type releaseFunc func() (seen string, moves int, free bool, err error)

// applyFault applies a node or disk fault until end is called. The process may exit meanwhile, in which case end
// restarts it.
func (n *node) applyFault(h reckon.NodeFault) (end releaseFunc, seen string, err error) {
	if n.State() == reckon.Dead {
		return nil, "", errors.New("it is dead")
	}
	if _, active := n.damaged.LoadOrStore(h.Disk, true); active && h.Disk.AtRest() {
		return nil, "", reckon.ErrDiskDamaged
	}
	n.activeFaults.Add(1)
	n.hadFault.Store(true)
	heal, seen, err := n.cluster.NodeInjector.Inject(n, h)
	if err = errors.Join(err, n.ensureStarted()); err != nil {
		n.activeFaults.Add(-1)
		n.damaged.Delete(h.Disk)
		return nil, "", err
	}
	var ended sync.Once // end may be retried
	return func() (string, int, bool, error) {
		seen, err := heal()
		ended.Do(func() { n.activeFaults.Add(-1); n.damaged.Delete(h.Disk) })
		err = errors.Join(err, n.ensureStarted())
		n.cluster.Monitor.Moved(n.Name())
		return seen, n.cluster.Monitor.Node(n.Name()).Moves, n.State() == reckon.Running, err
	}, seen, nil
}

func (n *node) PID() int             { return n.process.PID() }
func (n *node) Log() *proc.LastWords { return n.log }

func (n *node) Stop() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.hasExited() {
		return nil
	}
	n.killed = true
	err := n.process.Kill()
	n.cluster.record(n.cluster.Monitor.Killed(n.cluster.Clock.Now(), n.Name()))
	return err
}

func (n *node) SetCgroups(files []string, keepRunning bool) (pid int, err error) {
	n.mu.Lock()
	n.groups = files
	if !n.hasExited() {
		pid = n.process.PID()
	}
	n.mu.Unlock()
	if keepRunning || len(files) == 0 {
		return pid, nil
	}
	if err := n.Stop(); err != nil {
		return 0, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	err = n.restartIfExited()
	return n.process.PID(), err
}

// ensureStarted restarts the process if it has exited and no fault holds it dead. If a fault holds it paused, it pauses
// the process again.
func (n *node) ensureStarted() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.restartIfExited(); err != nil || n.State() != reckon.Paused {
		return err
	}
	return n.process.Pause()
}

// restartIfExited restarts the process if it has exited and no fault holds it dead. The caller holds mu.
func (n *node) restartIfExited() error {
	if !n.hasExited() || n.State() == reckon.Dead {
		return nil
	}
	return n.start()
}
