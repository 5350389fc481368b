package validity

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// checkWorkerExits checks that no worker's process ended by itself.
func (p *passChecker) checkWorkerExits() {
	for _, e := range p.eventsOf(history.Worked) {
		if e.Step == history.WorkerExited {
			p.harnessDefect(Passes, "worker %s ended by itself: %s", e.Subject, e.Detail)
		}
	}
}

// checkWriteErrors checks that a worker failed to write its tree only after a fault on its host. Any earlier fault
// counts, because a file system may stay damaged after the heal. It names the first error of each worker.
func (p *passChecker) checkWriteErrors(faults check.HostFaults) {
	named := map[string]bool{}
	for _, pass := range p.history.Passes {
		for _, n := range pass.Nodes {
			// A worker that did not work on its tree has an error of the protocol, which the store can cause.
			failedToWrite := pass.Command == "generate" && n.State == "failed" && n.Worked > 0 &&
				!check.HasDamage(&n)
			if failedToWrite && !named[n.Node] && len(faults.During(n.Node, 0, pass.Return)) == 0 {
				named[n.Node] = true
				p.harnessDefect(Passes, "worker %s failed generate %d: %s; no fault touched its host or disk",
					n.Node, pass.Number, n.Error)
			}
		}
	}
}

// checkPlantedDamage checks that no verify passed a tree that a fault had damaged.
func (p *passChecker) checkPlantedDamage(faults check.HostFaults) {
	for _, e := range p.eventsOf(history.Verified) {
		i, ok := e.InjectionNumber()
		if !ok || i >= len(p.plan.Injections) || e.End != history.EndInjected ||
			!trait.Has(p.plan.Injections[i].Fault, reckon.DamagesTree) {
			continue
		}
		pass := p.verifyThatMissed(e)
		if pass == nil {
			continue
		}
		// A power cut, for example, can undo damage that was not synced.
		isOther := func(f check.HostFault) bool { return f.Injection != i }
		if !slices.ContainsFunc(faults.During(e.Subject, e.At, pass.Return), isOther) {
			p.harnessDefect(Passes, "worker %s passed verify %d, although %s had damaged its tree",
				e.Subject, pass.Number, p.plan.Injections[i].Fault)
		}
	}
}

// verifyThatMissed returns the verify in which the worker called its tree intact after the damage. It returns nil if a
// verify found damage first, or if a generate may have overwritten it.
func (p *passChecker) verifyThatMissed(damage history.Event) *history.Pass {
	for i := range p.history.Passes {
		pass := &p.history.Passes[i]
		if pass.Return <= damage.At {
			continue
		}
		k := slices.IndexFunc(pass.Nodes, func(n history.PassNode) bool { return n.Node == damage.Subject })
		switch {
		case pass.Command == "generate", k >= 0 && check.HasDamage(&pass.Nodes[k]):
			return nil
		case k >= 0 && pass.Nodes[k].State == "success":
			return pass
		}
	}
	return nil
}
