package faults

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// A power cut does not always lose all unflushed data. The disk may have written any part of it in any order, including
// only some sectors of one write.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    tornWriteName,
		Summary: "cut the leader's power in the middle of a write",
		Group:   reckon.DiskFaults,
		Doc: "the leader's host loses power for a second, and only a random subset of its unflushed sectors is " +
			"written",
		Source: "torn writes and reordering (Pillai et al., OSDI'14; CrashMonkey, OSDI'18)",
		New:    func(*pflag.FlagSet) reckon.Fault { return tornWrite{} },
	})
}

const tornWriteName = "torn-write"

type tornWrite struct{}

var _ reckon.Requirer = (*tornWrite)(nil)

func (tornWrite) Requires() []reckon.Requirement {
	return diskRequirements(tornWriteName, reckon.DiskBlock)
}

var _ reckon.SelfHealing = (*tornWrite)(nil)

func (tornWrite) HealsItself() bool { return true }

var _ reckon.Targeter = (*tornWrite)(nil)

func (tornWrite) Targets() reckon.Targets { return reckon.AnyNodes }

var _ reckon.Validator = (*tornWrite)(nil)

func (w tornWrite) Validate(s reckon.Setting) error {
	if err := validateTarget(s, w.Targets()); err != nil {
		return err
	}
	return requireDisk(s, reckon.DiskBlock)
}

func (tornWrite) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := s.Window(s.Duration/3, s.Duration/3+time.Second)
	tgt := drawTarget(s, roleLeader, rng)
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		nodes, err := tgt.resolveIn(c).targetNodes(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		acts := nodeFaultActions(nodes, reckon.NodeFault{Kind: reckon.FaultyDisk, Disk: reckon.DiskFault{Kind: reckon.DiskTearing}})
		acts = append(acts, holdAll(c, nodes, reckon.PowerOff)...)
		return inject(ctx, "cut the power of "+joinNodes(nodes)+", with torn writes", acts...)
	}
	return []reckon.Strike{
		{From: from, To: to, Name: tgt.describe("cut the power of WHO, with torn writes"), Inject: apply},
	}
}
