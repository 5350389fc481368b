// Package testbed builds the hosts of a run and the links between them, measures the activity of
// the machine beneath them, and tears everything down.
package testbed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/machine/cgroup"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/volume"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// Config has what a testbed needs from the run.
type Config struct {
	Plan    *plan.Plan
	Clock   clock.Clock
	Packets *capture.Set // the captures under way
	Event   func(history.Event)
	// Fatal is called when the links end by themselves, which invalidates everything that follows.
	Fatal func(error)
	// Log opens the log of a process for appending.
	Log func(name string) (io.WriteCloser, error)
	// DataDirs are directories on the file systems that hold the nodes' data.
	DataDirs []string
}

// A Testbed is hosts with links between them.
type Testbed struct {
	Config
	Hosts  map[string]*host.Host
	Net    *link.Net
	Fabric Fabric
	Downs  host.Holds                // of interfaces
	Disks  map[string]*volume.Volume // of members that have one of their own

	hub      *host.Host
	captured *capture.Capture // of the whole run; nil without --pcap

	congestionControl string // of the hosts' routes; "" if they use the machine's
	sendBuffer        int    // the limit of the hosts' TCP send buffers, in bytes

	life       context.Context // of the samplers
	stop       context.CancelFunc
	background sync.WaitGroup // the samplers
}

// New returns a testbed that has not been built. Call Build, Stop and Close once each, in this
// order; Stop and Close also when Build has failed.
func New(ctx context.Context, c Config) *Testbed {
	t := &Testbed{Config: c, Hosts: map[string]*host.Host{}, Disks: map[string]*volume.Volume{}}
	t.life, t.stop = context.WithCancel(context.WithoutCancel(ctx))
	return t
}

// Build makes the hosts and the links between them.
func (t *Testbed) Build(ctx context.Context) (err error) {
	cgroup.Sweep() // remove the control groups of killed runs
	cpus, err := t.pinRunner()
	if err != nil {
		return err
	}
	if t.hub, err = host.New("hub"); err != nil {
		return fmt.Errorf("make the hub: %w", err)
	}
	log, err := t.Log("switch")
	if err != nil {
		return err
	}
	if t.Fabric, err = startLinks(t.Plan, t.hub, log); err != nil {
		return fmt.Errorf("start the links: %w", err)
	}
	var seats []host.StarHost
	for _, h := range t.Plan.Hosts {
		seats = append(seats, host.StarHost{Name: h.Name, Addr: h.Addr})
	}
	hosts, err := host.Star(t.hub, seats)
	if err != nil {
		return fmt.Errorf("make the hosts: %w", err)
	}
	var ports []host.Port
	for _, h := range hosts {
		t.Hosts[h.Name()] = h
		ports = append(ports, h.Port())
	}
	if err := errors.Join(t.setCongestionControl(), t.setTCPBuffers()); err != nil {
		return err
	}
	if err := t.Fabric.Attach(ctx, ports); err != nil {
		return fmt.Errorf("attach the hosts: %w", err)
	}
	if hostRate := t.Plan.Options.HostRate; hostRate > 0 {
		if err := t.Fabric.LimitHosts(ctx, hostRate); err != nil {
			return err
		}
	}
	if t.Net, err = link.NewNet(ctx, t.Fabric, t.Plan.Links); err != nil {
		return fmt.Errorf("shape the links: %w", err)
	}
	t.background.Go(func() { SampleNoise(t.life, t.Event, t.DataDirs...) })
	t.background.Go(t.watchLinks)
	return t.pinNodes(cpus)
}

// LiftLinks removes the links' loss, rate limits and MTU for the rest of the run. No fault may be in effect.
func (t *Testbed) LiftLinks(ctx context.Context) error {
	if t.Plan.Options.HostRate > 0 {
		if err := t.Fabric.LimitHosts(ctx, 0); err != nil {
			return err
		}
	}
	return t.Fabric.Apply(ctx, t.Plan.LiftedLinks())
}

// watchLinks reports links that end by themselves.
func (t *Testbed) watchLinks() {
	select {
	case <-t.Fabric.processDone():
		t.Fatal(fmt.Errorf("the links ended by themselves: %w", t.Fabric.exitError()))
	case <-t.life.Done():
	}
}

// HostNames returns the names of all hosts, nodes before clients.
func (t *Testbed) HostNames() (names []string) {
	for _, h := range t.Plan.Hosts {
		names = append(names, h.Name)
	}
	return names
}

// Stop ends the samplers. After it, only Close records anything.
func (t *Testbed) Stop() {
	t.stop()
	t.background.Wait()
}

// Close ends every process on the hosts, the hosts and the links.
func (t *Testbed) Close() error {
	errs := []error{host.CloseAll(slices.Collect(maps.Values(t.Hosts)))}
	if t.Fabric.backend != nil {
		errs = append(errs, t.Fabric.Close())
	}
	if t.hub != nil {
		errs = append(errs, t.hub.Close())
	}
	return errors.Join(errs...)
}

// RecordLinks records the fabric's counters for each path that carried traffic, and their totals. It also
// verifies the congestion control, which faults may have disturbed until now.
func (t *Testbed) RecordLinks(ctx context.Context) error {
	counters, err := t.Fabric.Counters(ctx)
	if err != nil {
		return fmt.Errorf("ask the links for their counters: %w", err)
	}
	var total history.Traffic
	for path, c := range counters {
		t.Event(history.NewPath(path.String(), history.Traffic{
			Packets: c.Packets, Lost: c.Lost, Cut: c.Cut, Overflow: c.Overflow,
			Duplicated: c.Duplicated, Corrupted: c.Corrupted, Reordered: c.Reordered,
		}))
		total.Packets += c.Packets
		total.Lost += c.Lost
		total.Cut += c.Cut
		total.Overflow += c.Overflow
	}
	l, measured, err := t.Fabric.lateness(ctx)
	if err != nil {
		return fmt.Errorf("ask the links for their counters: %w", err)
	}
	var late *history.Late
	if measured {
		late = &history.Late{P50: l.P50, P99: l.P99, Max: l.Max}
	}
	t.Event(history.NewLinks(t.Fabric.Name, t.Fabric.Details, total, late))
	return t.verifyCongestionControl()
}
