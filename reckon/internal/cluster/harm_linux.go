package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/disk"
	"github.com/reckon-bench/reckon/reckon/history"
)

var _ reckon.Harmable = nodeView{}

// Harm harms the node, and records that as a hold, with what was observed.
func (v nodeView) Harm(ctx context.Context, h reckon.Harm) (func(context.Context) error, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	v.view.Begin()
	end, seen, err := v.node.suffer(h)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", v.Name(), err)
	}
	state := history.State(h.String())
	v.view.cluster.Event(history.NewHeld(v.view.strike, v.Name(), state))
	v.view.Verified(history.EndStruck, v.Name(), seen)
	return v.view.Enter(v.Name()+" "+h.String(), func(context.Context) error { return v.release(state, end) }), nil
}

// suffer harms the node until end is called. Meanwhile its process may end by itself, and is started
// again at the end.
func (n *node) suffer(h reckon.Harm) (end func() (seen string, moves int, free bool, err error), seen string, err error) {
	if n.State() == reckon.Dead {
		return nil, "", errors.New("it is dead")
	}
	if _, has := n.damaged.LoadOrStore(h.Disk, true); has && h.Disk.AtRest() {
		return nil, "", disk.ErrDamaged
	}
	n.harms.Add(1)
	n.harmed.Store(true)
	over, seen, err := n.cluster.Harm(n.Name(), n.process.PID(), h, n.log, n.stop, n.within)
	if err = errors.Join(err, n.again()); err != nil {
		n.harms.Add(-1)
		n.damaged.Delete(h.Disk)
		return nil, "", err
	}
	var ended sync.Once // however often it is tried
	return func() (string, int, bool, error) {
		seen, err := over()
		ended.Do(func() { n.harms.Add(-1); n.damaged.Delete(h.Disk) })
		err = errors.Join(err, n.again())
		n.cluster.Monitor.Moved(n.Name())
		return seen, n.cluster.Monitor.Node(n.Name()).Moves, n.State() == reckon.Running, err
	}, seen, nil
}

// stop ends the process, which again starts again.
func (n *node) stop() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.ended() {
		return nil
	}
	n.killed = true
	err := n.process.Kill()
	n.cluster.record(n.cluster.Monitor.Killed(n.cluster.Clock.Now(), n.Name()))
	return err
}

// within has the process start in the control groups of these files: see Config.Harm.
func (n *node) within(files []string, goesOn bool) (pid int, err error) {
	n.mu.Lock()
	n.groups = files
	if !n.ended() {
		pid = n.process.PID()
	}
	n.mu.Unlock()
	if goesOn || len(files) == 0 {
		return pid, nil
	}
	if err := n.stop(); err != nil {
		return 0, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	err = n.revive()
	return n.process.PID(), err
}

// again starts the process where it has ended and no strike holds it dead. One that is held paused is
// stopped again.
func (n *node) again() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.revive(); err != nil || n.State() != reckon.Paused {
		return err
	}
	return n.process.Pause()
}

// revive starts the process where it has ended and no strike holds it dead. The caller holds mu.
func (n *node) revive() error {
	if !n.ended() || n.State() == reckon.Dead {
		return nil
	}
	return n.start()
}
