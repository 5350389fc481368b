package faults

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/disk"
)

// A power cut does not always lose all unflushed data. The disk may have written any part of it in any order, including
// only some sectors of one write.
func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name: tornWord,
		Doc: "the leader's host loses power for a second, and only a random subset of its unflushed sectors is " +
			"written",
		Source: "torn writes and reordering (Pillai et al., OSDI'14; CrashMonkey, OSDI'18)",
		New:    func(*pflag.FlagSet) reckon.Fault { return tornWrite{} },
	})
}

const tornWord = "torn-write"

type tornWrite struct{}

func (tornWrite) Requires() []reckon.Requirement { return diskRequirements(tornWord, disk.Block) }

func (tornWrite) HealsItself() bool { return true }

func (tornWrite) Validate(s reckon.Setting) error {
	return firstError([]error{anyTarget.check(s), wantDisk(s, disk.Block)})
}

func (tornWrite) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := s.Window(s.Duration/3, s.Duration/3+time.Second)
	k := drawTarget(s, roleLeader, rng)
	return []reckon.Strike{{From: from, To: to, Name: k.describe("cut the power of WHO, with torn writes"), Inject: func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		nodes, err := k.on(c).targetNodes(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		acts := nodeFaultActions(nodes, reckon.Harm{Kind: reckon.DiskTrouble, Disk: disk.Trouble{Kind: disk.Tearing}})
		return inject(ctx, "cut the power of "+joinNames(sortedHosts(nodeNames(nodes)))+", with torn writes", append(acts, holdAll(c, nodes, reckon.PowerOff)...)...)
	}}}
}
