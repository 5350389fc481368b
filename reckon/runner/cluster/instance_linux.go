package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
)

var (
	_ worker.Cluster         = (*View)(nil)
	_ worker.GenerateWatcher = (*View)(nil)
)

// NextGenerate asks the workers: see worker.GenerateWatcher.
func (v *View) NextGenerate(host string) func(context.Context) error {
	if w, ok := v.cluster.Workers.Holder().(worker.GenerateWatcher); ok {
		return w.NextGenerate(host)
	}
	return func(context.Context) error { return fmt.Errorf("%s reports no generate passes", host) }
}

// AwaitWriting asks the workers: see worker.GenerateWatcher.
func (v *View) AwaitWriting(ctx context.Context, host string, limit time.Duration) {
	if w, ok := v.cluster.Workers.Holder().(worker.GenerateWatcher); ok {
		w.AwaitWriting(ctx, host, limit)
	}
}

// Instance returns the workload's process on a client host, as the target of a fault.
func (v *View) Instance(host string) reckon.Node { return instanceView{host, v} }

type instanceView struct {
	host string
	view *View
}

func (i instanceView) Name() string { return i.host }

// State is always Running: the holds of several faults on an instance compose.
func (instanceView) State() reckon.State { return reckon.Running }

func (instanceView) Ready(context.Context) error { return nil }

func (i instanceView) Hold(_ context.Context, s reckon.State) (func(context.Context) error, error) {
	holder := i.view.cluster.Workers.Holder()
	if holder == nil {
		return nil, fmt.Errorf("hold %s: the workload has no process there that faults can hold", i.host)
	}
	if s == reckon.PowerOff {
		holder = powerSwitch{holder, i.view.cluster.Disks[i.host]}
	}
	i.view.Begin()
	return i.view.holdServer(holder, i.host, s)
}

// Inject applies a disk fault under which the disk stays mounted.
func (i instanceView) Inject(_ context.Context, h reckon.NodeFault) (func(context.Context) error, error) {
	c := i.view.cluster
	i.view.Begin()
	end, seen, err := c.Disks[i.host].Inject(h.Disk, func() error { return errors.ErrUnsupported })
	if err != nil {
		return nil, fmt.Errorf("%s: %w", i.host, err)
	}
	c.Event(history.NewHeld(i.view.injection, i.host, history.State(h.String())))
	return i.view.trackHold(i.host, h.String(), seen, end), nil
}

// A powerSwitch is a Holder that cuts the power of a process and of its disk. The host's network stays up, because a
// load driver shares it.
type powerSwitch struct {
	processes worker.Holder
	disk      poweredDisk
}

// A poweredDisk is a disk that can lose its power, as a volume.Volume can.
type poweredDisk interface {
	Cut(pause, kill func() error) (seen string, err error)
	On() (seen string, err error)
}

func (p powerSwitch) Hold(host string, _ reckon.State) (seen string, release func() (string, error), err error) {
	var releases []func() (string, error)
	hold := func(s reckon.State) error {
		observed, release, err := p.processes.Hold(host, s)
		if err == nil {
			seen = observed
			releases = append(releases, release)
		}
		return err
	}
	release = func() (process string, err error) {
		disk, err := p.disk.On()
		for ; err == nil && len(releases) > 0; releases = releases[1:] {
			process, err = releases[0]()
		}
		return process + disk, err
	}
	disk, err := p.disk.Cut(func() error { return hold(reckon.Paused) }, func() error { return hold(reckon.Dead) })
	if err != nil {
		_, undoErr := release()
		return "", nil, errors.Join(err, undoErr)
	}
	return seen + disk, release, nil
}
