package testbed

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/link/netem"
	"github.com/reckon-bench/reckon/reckon/link/userspace"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

// A backend is a fabric that hosts can be attached to. If it measures delivery lateness, it has link.Fabric's optional
// method Lateness. If it runs as a separate process, it has Done and Err.
type backend interface {
	link.Fabric
	link.HostLimiter
	Attach(ctx context.Context, ports []host.Port) error
}

// A Fabric is a link backend, with its name and details for the run's record.
type Fabric struct {
	backend
	Name, Details string // "userspace", and in which mode it runs
}

// kernelProbes find out what a kernel can do. Each returns why it cannot.
type kernelProbes struct{ netem, pathRates, hostRates, direct func() error }

var thisKernel = kernelProbes{netem.Available, netem.CanLimitPaths, netem.CanLimitHosts, userspace.DirectAvailable}

// autoBackend returns the backend for --links auto: the kernel's netem if it can do all that the run may need, else the
// userspace switch. If no link has impairments, it prefers the direct backend, which bypasses the switch.
//
// Every run may need rates on paths, because a fault or the shell can add one that the plan does not show.
func (k kernelProbes) autoBackend(p *plan.Plan, log io.Writer) string {
	hostRate := p.Options.HostRate
	fitsNetem := func() error { return preview.CheckNetem(p) }
	passes := func(probe func() error) bool {
		err := probe()
		if err != nil {
			_, _ = fmt.Fprintln(log, err) // this is only for the log, not a failure
		}
		return err == nil
	}
	switch {
	case passes(k.netem) && passes(k.pathRates) && (hostRate == 0 || passes(k.hostRates)) && passes(fitsNetem):
		return "netem"
	case p.Links.Perfect() && hostRate == 0 && passes(k.direct):
		return userspace.DirectName
	}
	return "userspace"
}

// startLinks starts the backend that --links names.
func startLinks(p *plan.Plan, hub *host.Host, log io.Writer) (Fabric, error) {
	name := p.Options.Links
	seed := p.Options.Seed
	if name == "auto" {
		name = thisKernel.autoBackend(p, log)
	}
	if name == "netem" {
		f, err := netem.Start(hub, seed)
		if err != nil {
			return Fabric{}, err
		}
		return Fabric{f, name, f.Describe().String()}, nil
	}
	if name == userspace.DirectName {
		f, err := userspace.DirectStart(hub, seed, log)
		if err != nil {
			return Fabric{}, err
		}
		return Fabric{f, name, fmt.Sprint(f.Describe())}, nil
	}
	f, err := userspace.Start(hub, seed, log)
	if err != nil {
		return Fabric{}, err
	}
	return Fabric{f, name, fmt.Sprint(f.Describe())}, nil
}

// latenessReporter is a fabric that measures how late it delivers packets.
type latenessReporter interface {
	Lateness(context.Context) (link.Lateness, error)
}

// fabricProcess is a fabric that runs in a process of its own, which may exit.
type fabricProcess interface {
	Done() <-chan struct{}
	Err() error
}

var (
	_ latenessReporter = (*userspace.Fabric)(nil)
	_ fabricProcess    = (*userspace.Fabric)(nil)
)

// lateness returns how late the fabric delivers, and whether it measures that; the kernel's fabric
// does not.
func (f Fabric) lateness(ctx context.Context) (link.Lateness, bool, error) {
	l, ok := f.backend.(latenessReporter)
	if !ok {
		return link.Lateness{}, false, nil
	}
	late, err := l.Lateness(ctx)
	return late, true, err
}

// dropReporter returns the fabric's reporter of dropped packets, or nil if it has none.
func (f Fabric) dropReporter() capture.DropReporter {
	r, _ := f.backend.(capture.DropReporter)
	return r
}

// processDone returns a channel that is closed when the fabric's process exits, or nil if it has no process.
func (f Fabric) processDone() <-chan struct{} {
	if p, ok := f.backend.(fabricProcess); ok {
		return p.Done()
	}
	return nil
}

// exitError returns how the fabric's process ended.
func (f Fabric) exitError() error {
	if p, ok := f.backend.(fabricProcess); ok {
		return p.Err()
	}
	return errors.New("no reason is known")
}
