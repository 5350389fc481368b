package faults

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// Some disks acknowledge a flush but keep the data in their cache. This goes unnoticed until the power fails.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    lostFlushName,
		Summary: "ignore a follower's flushes, then cut its power",
		Group:   reckon.DiskFaults,
		Traits:  reckon.Irreversible,
		Doc: "a follower's disk acknowledges flushes without writing anything until the load ends, and " +
			"loses power halfway. Raft assumes that this never happens, so the node may not come back, " +
			"and writes may be lost",
		Source: "disks that lie about flushing (Rajimwale et al., DSN'11); etcd's issues on `tocommit is out of range`",
		New:    func(*pflag.FlagSet) reckon.Fault { return lostFlush{} },
	})
}

const lostFlushName = "lost-flush"

type lostFlush struct{}

var _ reckon.Requirer = (*lostFlush)(nil)

func (lostFlush) Requires() []reckon.Requirement {
	return diskRequirements(lostFlushName, reckon.DiskBlock)
}

var _ reckon.Trialer = (*lostFlush)(nil)

// Trial expects an invalid run: etcd does not survive it.
func (lostFlush) Trial() reckon.Trial { return reckon.Trial{Invalid: true} }

var _ reckon.Targeter = (*lostFlush)(nil)

func (lostFlush) Targets() reckon.Targets { return reckon.OneNode | reckon.ClientTarget }

var _ reckon.Validator = (*lostFlush)(nil)

func (f lostFlush) Validate(s reckon.Setting) error {
	if targetsWorker(s) {
		return requireWritingWorkers(s)
	}
	if err := validateTarget(s, f.Targets()); err != nil {
		return err
	}
	if err := requireDisk(s, reckon.DiskBlock); err != nil {
		return err
	}
	return requireFollower(s)
}

func (lostFlush) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := s.Window(s.Duration/3, s.Duration)
	tgt := drawTarget(s, roleFollower, rng)
	var faulty []string // nil until the first injection chooses them
	var awaitLosses []func(context.Context) error
	loseFlushes := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		nodes, err := tgt.resolveIn(c).targetNodes(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		faulty = nodeNames(nodes)
		awaitLosses = nil
		lying := reckon.NodeFault{Kind: reckon.FaultyDisk, Disk: reckon.DiskFault{Kind: reckon.DiskLying}}
		in, err := inject(ctx, "the disk of "+joinNodes(nodes)+" loses flushes", nodeFaultActions(nodes, lying)...)
		if w, ok := c.(worker.GenerateWatcher); ok && targetsWorker(s) { // only a completed generate must survive
			for _, host := range faulty {
				awaitLosses = append(awaitLosses, w.NextGenerate(host))
			}
		}
		return in, err
	}
	cutPower := func(ctx context.Context, c reckon.Cluster) (_ reckon.Injection, err error) {
		if faulty == nil {
			return reckon.Injection{}, errors.New("no disk loses flushes")
		}
		for _, awaitLoss := range awaitLosses {
			if err := awaitLoss(ctx); err != nil {
				return reckon.Injection{}, err
			}
		}
		nodes := slices.DeleteFunc(c.Nodes(), func(n reckon.Node) bool { return !slices.Contains(faulty, n.Name()) })
		if targetsWorker(s) {
			nodes, err = tgt.resolveIn(c).targetNodes(ctx)
		}
		if len(nodes) == 0 {
			if err != nil {
				return reckon.Injection{}, err
			}
			return reckon.Injection{}, errors.New("there is no node " + joinHosts(faulty))
		}
		return inject(ctx, "cut the power of "+joinNodes(nodes), holdAll(c, nodes, reckon.PowerOff)...)
	}
	halfway := from + (to-from)/2
	return []reckon.Strike{
		{From: from, To: to, Name: tgt.describe("let the disk of WHO lose flushes"), Inject: loseFlushes},
		{From: halfway, To: halfway + (to-from)/8, Name: "cut its power", Inject: cutPower},
	}
}
