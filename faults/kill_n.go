package faults

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// Nodes are dead from the first operation to the last. They may be more than a minority: the result
// is unavailability, which the run must show. They are started again before the cluster settles, so
// that the final reads have a quorum.
func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name:   "kill-n",
		Doc:    "--kill-n random nodes are killed (SIGKILL) when the load starts, and stay dead until it ends",
		Source: "crash faults at and beyond the minority that a quorum tolerates",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &killN{}
			fs.IntVar(&f.n, "kill-n", 1, "how many nodes to kill")
			signalVar(fs, &f.signal)
			return f
		},
	})
}

type killN struct {
	n      int
	signal reckon.State
}

func (f *killN) Validate(s reckon.Setting) error {
	if f.n < 1 || f.n > len(s.Nodes) {
		return fmt.Errorf("--kill-n %d: want 1 to %d, the number of nodes", f.n, len(s.Nodes))
	}
	return noTarget.check(s)
}

func (f *killN) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := wholeLoad(s)
	tgt := drawTarget(s, roleRandom, rng)
	verb, pastTense := stateVerbs(f.signal)
	name := fmt.Sprintf("%s %d nodes", verb, f.n)
	if f.n == 1 {
		name = verb + " one node"
	}
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		nodes, err := tgt.resolveIn(c).pickLive(f.n)
		if err != nil {
			return reckon.Injection{}, err
		}
		return inject(ctx, pastTense+" "+joinNodes(nodes), holdAll(c, nodes, f.signal)...)
	}
	return []reckon.Strike{{From: from, To: to, Name: name, Inject: apply}}
}
