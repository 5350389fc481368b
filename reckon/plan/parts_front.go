package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// Front returns the workload whose clients use frontend servers, or nil if clients use the store directly.
func (p *Parts) Front() worker.Frontend {
	for _, w := range p.Workloads {
		if f, ok := w.Value.(worker.Frontend); ok {
			return f
		}
	}
	return nil
}

// kubeadmStore is a system that gets other default flags behind Kubernetes' API servers.
type kubeadmStore interface{ UseKubeadmFlags() }

// setUpFrontend validates a workload with frontend servers, and makes the system report changes as the workload's
// clients see them.
func (p *Parts) setUpFrontend() error {
	f := p.Front()
	if f == nil {
		return nil
	}
	if len(p.Workloads) > 1 {
		return errors.New("workload " + p.Args.Workload + ": clients ask servers before the store, " +
			"or the store itself; use only one of them")
	}
	t, ok := p.System.(worker.ChangeConverter)
	if !ok {
		return fmt.Errorf("workload %s: its servers store their objects in etcd, "+
			"and system %s has no etcd API; use etcd", p.Args.Workload, p.Args.System)
	}
	t.ConvertChanges(f.ConvertChange)
	for _, s := range []reckon.System{p.System, p.Next} {
		if k, ok := s.(kubeadmStore); ok {
			k.UseKubeadmFlags()
		}
	}
	for _, fault := range p.Faults {
		if p.ActualTarget("n1") != "n1" && !trait.Has(fault.Name, reckon.ProcessOnly) {
			return fmt.Errorf("fault %s: it cannot target the servers that --fault-scope selects; use one of %s",
				fault.Name, strings.Join(trait.FaultsWith(reckon.ProcessOnly), ", "))
		}
	}
	return nil
}

// ActualTarget returns the actual target of a fault that kills or pauses the member: the member itself, or the frontend
// server beside it.
func (p *Parts) ActualTarget(member string) string {
	if f := p.Front(); f != nil {
		return cmp.Or(f.TargetFor(member), member)
	}
	return member
}

// DialLoad returns the function that makes the load's clients.
func (p *Parts) DialLoad() func(context.Context, []reckon.Member, reckon.Dial) (reckon.Client, error) {
	if f := p.Front(); f != nil {
		return f.DialFront
	}
	return p.System.Dial
}
