package faults

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// Nodes are dead from the first operation to the last. They may be more than a minority: the result
// is unavailability, which the run must show. They are started again before the cluster settles, so
// that the final reads have a quorum.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "kill-n",
		Summary: "kill random nodes for the whole load",
		Group:   reckon.CrashFaults,
		Traits:  reckon.ProcessOnly | reckon.RandomTarget,
		Doc: "--kill-n random nodes are killed (SIGKILL) when the load starts, and stay dead until it ends. " +
			"With --fault-target follower, only followers are killed. Any other target is one of the killed nodes",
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

var _ reckon.Targeter = (*killN)(nil)

func (*killN) Targets() reckon.Targets { return reckon.OneNode }

var _ reckon.Validator = (*killN)(nil)

func (n *killN) Validate(s reckon.Setting) error {
	if n.n < 0 || n.n > len(s.Nodes) {
		return fmt.Errorf("--kill-n %d: want 0 to %d, the number of nodes", n.n, len(s.Nodes))
	}
	if s.Target == roleFollower && n.n == len(s.Nodes) && n.n > 1 {
		return fmt.Errorf("--kill-n %d: want 0 to %d, the number of followers", n.n, n.n-1)
	}
	if isGroup(s.Target) {
		return fmt.Errorf("target %s: --kill-n sets the number of nodes; want leader, follower, random or one node", s.Target)
	}
	return validateTarget(s, n.Targets())
}

func (n *killN) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := wholeLoad(s)
	if n.n == 0 {
		return controlInjections(from, to)
	}
	tgt := drawTarget(s, roleRandom, rng)
	verb, pastTense := stateVerbs(n.signal)
	name := verb + " " + n.describeVictims(tgt.role)
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		nodes, err := n.victims(ctx, tgt.resolveIn(c))
		if err != nil {
			return reckon.Injection{}, err
		}
		return inject(ctx, pastTense+" "+joinNodes(nodes), holdAll(c, nodes, n.signal)...)
	}
	return []reckon.Strike{{From: from, To: to, Name: name, Inject: apply}}
}

func (n *killN) describeVictims(role string) string {
	switch {
	case role == roleRandom && n.n == 1:
		return "one node"
	case role == roleRandom:
		return fmt.Sprintf("%d nodes", n.n)
	case n.n == 1:
		return describeRole(role)
	case role == roleFollower:
		return fmt.Sprintf("%d followers", n.n)
	}
	return fmt.Sprintf("%d nodes, including %s", n.n, describeRole(role))
}

// victims returns the target and random other nodes. If the target is a follower, the others are followers too.
func (n *killN) victims(ctx context.Context, r *resolver) ([]reckon.Node, error) {
	if r.role == roleFollower {
		followers, err := r.followers(ctx, n.n)
		return followers[:min(n.n, len(followers))], err
	}
	nodes, err := r.pickLive(n.n)
	if err != nil {
		return nil, err
	}
	target, err := r.targetNode(ctx)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(nodeNames(nodes), target.Name()) {
		nodes[0] = target
	}
	return nodes, nil
}
