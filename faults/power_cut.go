package faults

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// A host loses power. Unlike a kill, that loses what its kernel had not written back. So this fault exposes a store
// that acknowledges writes before it flushes them.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "power-cut",
		Summary: "cut the leader's power, losing unflushed writes",
		Group:   reckon.DiskFaults,
		Doc: "the leader's host loses power, and with it everything that was not flushed. Power returns after " +
			"--power-off, and --power-cuts repeats the cut",
		Source: "coordinated power loss; CrashMonkey (OSDI'18)",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &powerCut{times: optionalCount{limit: 10_000}}
			fs.Var(&f.times, "power-cuts", "how often the power is cut (default: once)")
			flags.SecondsVar(fs, &f.off, "power-off", time.Second, "how long the power is off each time; "+
				"--fault-for, churn and random override it, and --fault-every limits it to half the interval")
			return f
		},
	})
}

type powerCut struct {
	times optionalCount // by default once, at the beginning of its window
	off   time.Duration
}

var _ reckon.Requirer = (*powerCut)(nil)

func (*powerCut) Requires() []reckon.Requirement {
	return diskRequirements("power-cut", reckon.DiskFS)
}

var _ reckon.SelfHealing = (*powerCut)(nil)

func (*powerCut) HealsItself() bool { return true }

func (p *powerCut) hasExtremeSize() bool { return p.times.isControl() }

var _ reckon.Targeter = (*powerCut)(nil)

func (*powerCut) Targets() reckon.Targets { return reckon.AnyNodes | reckon.ClientTarget }

var _ reckon.Validator = (*powerCut)(nil)

func (p *powerCut) Validate(s reckon.Setting) error {
	from, to := p.window(s)
	if minWindow := 2 * p.off * time.Duration(p.times.n); to-from < minWindow {
		return fmt.Errorf("--power-cuts %d: the fault must last at least %v, twice the total time without power, "+
			"but lasts %v; raise --fault-for", p.times.n, minWindow, to-from)
	}
	if p.off <= 0 {
		return fmt.Errorf("--power-off %v: must be above 0", p.off)
	}
	if targetsWorker(s) {
		return nil
	}
	if err := validateTarget(s, p.Targets()); err != nil {
		return err
	}
	return requireDisk(s, reckon.DiskFS)
}

// window returns the period in which the power cuts happen.
func (p *powerCut) window(s reckon.Setting) (from, to time.Duration) {
	if p.times.given {
		return middleThird(s)
	}
	return s.Window(s.Duration/3, s.Duration/3+p.off)
}

func (p *powerCut) Strikes(s reckon.Setting, rng *rand.Rand) (all []reckon.Strike) {
	from, to := p.window(s)
	if p.times.isControl() {
		return controlInjections(from, to)
	}
	if !p.times.given {
		return []reckon.Strike{p.injection(s, drawTarget(s, roleLeader, rng), from, to, false)}
	}
	slot := (to - from) / time.Duration(p.times.n)
	for i := range p.times.n {
		at := from + time.Duration(i)*slot
		all = append(all, p.injection(s, drawTarget(s, roleLeader, rng), at, at+p.off, i > 0))
	}
	return all
}

// injection returns one power cut of the target. If awaitRecovery is set, it first waits until the live nodes have
// recovered from the previous cut.
func (p *powerCut) injection(s reckon.Setting, tgt target, from, to time.Duration, awaitRecovery bool) reckon.Strike {
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		r := tgt.resolveIn(c)
		if awaitRecovery {
			for _, n := range r.liveNodes() {
				if err := n.Ready(ctx); err != nil {
					return reckon.Injection{}, err
				}
			}
		}
		nodes, err := r.targetNodes(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		if w, ok := c.(worker.GenerateWatcher); ok && targetsWorker(s) && !s.GeneratesOnce {
			w.AwaitWriting(ctx, nodes[0].Name(), p.maxWaitForWrites(s))
			if err := ctx.Err(); err != nil {
				return reckon.Injection{}, err
			}
		}
		return inject(ctx, "cut the power of "+joinNodes(nodes), holdAll(c, nodes, reckon.PowerOff)...)
	}
	return reckon.Strike{From: from, To: to, Name: tgt.describe("cut the power of WHO"), Inject: apply}
}

// maxWaitForWrites returns how long one cut may wait for a worker to write, which another fault may prevent. Each wait
// delays the later cuts, so together they take at most half of the load that is left after the last.
func (p *powerCut) maxWaitForWrites(s reckon.Setting) time.Duration {
	_, to := p.window(s)
	return (s.Duration - to) / time.Duration(2*max(1, p.times.n))
}

// requireDisk returns an error if the nodes' disks lack the features of the given kind.
func requireDisk(s reckon.Setting, kind reckon.DiskKind) error {
	if s.Simulated || s.Disk == "" || s.Disk.Covers(kind) {
		return nil
	}
	if kind == reckon.DiskFS {
		return errors.New("--disk dir: this fault needs a separate file system for each node; use --disk fs or auto")
	}
	return fmt.Errorf("--disk %s: this fault needs an emulated block device for each node; use --disk block or auto",
		s.Disk)
}
