package plan

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/trigger"
)

// Checks returns the checks of the plan's workloads, and those that members agree and recover. Where
// several workloads run together, a check's name begins with its workload's, unless it judges all
// of the history: then it is there once.
func (p *Plan) Checks() (all []reckon.Check) {
	for _, w := range p.Workloads {
		for _, c := range w.Value.Checks(p.Setting) {
			c.NotGuaranteed = !reckon.Guarantees(p.System, c.Name)
			if c.Whole && slices.ContainsFunc(all, func(other reckon.Check) bool { return other.Name == c.Name }) {
				continue
			}
			if c.Name == "revisions" || c.Name == "lease" { // which take a linearizable read as proof of what was there
				c = p.withLocalReads(c)
			}
			if len(p.Workloads) > 1 && !c.Whole {
				c.Name = w.Name + " " + c.Name
			}
			all = append(all, afterSalvage(onlyObserved(excused(c))))
		}
	}
	if p.hashed() && !slices.ContainsFunc(all, func(c reckon.Check) bool { return strings.HasSuffix(c.Name, "replicas") }) {
		all = append(all, afterSalvage(reckon.Check{
			Name: "replicas", Packed: true, NotGuaranteed: !reckon.Guarantees(p.System, "replicas"),
			Run: func(_ context.Context, h *reckon.History) check.Result { return check.Replicas(h, p.Setting.Nodes) },
		}))
	}
	return append(all, reckon.Check{Name: "recovers", Packed: true, Run: func(_ context.Context, h *reckon.History) check.Result {
		r := check.Recovers(h)
		if p.Observed && r.Verdict == check.Invalid {
			_, missing, _ := strings.Cut(r.Detail, ": ")
			r.Verdict, r.Detail = check.Unknown, "the cluster did not recover after the load; reckon cannot tell whether your fault has ended: "+missing
		}
		return r
	}})
}

// hashed reports whether several members give hashes at the end that are to be equal, whatever the workloads are.
// Those of a store that others use, and may compact meanwhile, need not be.
func (p *Plan) hashed() bool {
	s := p.Setting
	return s.Hasher && s.Revisions == reckon.GlobalRevisions && len(s.Nodes) > 1 && !s.Shared && p.Front() == nil
}

// withLocalReads runs the check on the history with its reads as LocalRead returns them.
func (p *Plan) withLocalReads(c reckon.Check) reckon.Check {
	run := c.Run
	c.Run = func(ctx context.Context, h *reckon.History) check.Result { return run(ctx, p.LocalReads(h)) }
	return c
}

// LocalReads returns the history with its reads as LocalRead returns them.
func (p *Plan) LocalReads(h *reckon.History) *reckon.History {
	if !p.Setting.Eventual {
		return h
	}
	local := *h.Unpacked()
	local.Ops = slices.Clone(local.Ops)
	for i := range local.Ops {
		local.Ops[i] = *p.LocalRead(&local.Ops[i])
	}
	return &local
}

// LocalRead returns the operation marked as Serializable if it is a read and the plan's store answers all of them
// from a member's own state, as etcd does with --reads serializable. The record marks only reads for which the
// workload itself asked for that. Transactions are always linearizable.
func (p *Plan) LocalRead(o *history.Op) *history.Op {
	if !p.Setting.Eventual || o.Serializable || o.Kind != history.Read || o.Txn != nil && !o.Txn.IsRange() {
		return o
	}
	local := *o
	local.Serializable = true
	return &local
}

// excused excuses what one client's clock explains that is off.
func excused(c reckon.Check) reckon.Check {
	run := c.Run
	c.Run = func(ctx context.Context, h *reckon.History) check.Result {
		return check.Excused(h, run(ctx, h), func(h *reckon.History) check.Result { return run(ctx, h) })
	}
	return c
}

// afterSalvage excuses what a lost majority took with it.
func afterSalvage(c reckon.Check) reckon.Check {
	if strings.HasSuffix(c.Name, "watch") { // which judges what streams noticed of that
		return c
	}
	run := c.Run
	c.Run = func(ctx context.Context, h *reckon.History) check.Result { return check.AfterSalvage(ctx, h, run) }
	return c
}

// onlyObserved runs the check without reads whose answer is not known, and turns Valid into Unknown
// if there were any.
func onlyObserved(c reckon.Check) reckon.Check {
	run := c.Run
	c.Run = func(ctx context.Context, h *reckon.History) check.Result {
		rest, unobserved := h.Observed()
		r := run(ctx, rest)
		if unobserved > 0 && !c.Unobserved && r.Verdict != check.Invalid {
			r.Verdict = check.Unknown
			r.Detail = fmt.Sprintf("not decided: the client program did not report what %d reads answered; the rest: %s", unobserved, r.Detail)
		}
		return r
	}
	return c
}

// Requires returns what the plan requires of a machine, beyond what every run does.
func (p *Plan) Requires() (all []reckon.Requirement) {
	switch p.Options.Links {
	case "netem":
		all = append(all, reckon.Requirement{Name: reckon.KernelLinks, By: "--links netem"})
	case "direct":
		all = append(all, reckon.Requirement{Name: reckon.DirectLinks, By: "--links direct"})
	}
	for _, s := range p.Strikes {
		if s.Once.Kind == trigger.Uprobe {
			all = append(all, reckon.Requirement{Name: reckon.FunctionProbes, By: s.Once.String()})
		}
	}
	if need, ok := diskNeeds[p.Setting.Disk]; ok {
		all = append(all, reckon.Requirement{Name: need, By: "--disk " + p.Options.Disk})
	}
	if p.Options.RecordDisks {
		all = append(all, recorded)
	}
	asked := []any{p.System, p.Topology}
	for _, f := range p.Faults {
		asked = append(asked, f.Value)
	}
	for _, x := range asked {
		if r, ok := x.(reckon.Requirer); ok {
			all = append(all, r.Requires()...)
		}
	}
	return all
}
