package faults

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
)

// A link that comes and goes (Cloudflare, "A Byzantine failure in the real world", 2020). Each time
// it comes back, the node that was cut off may call an election.
func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name: "intermittent-partial",
		Doc: "the leader and one follower are repeatedly cut from each other for --mtbf, and reconnected for " +
			"as long",
		Source: "the 2020 Cloudflare outage",
		New:    newIntermittent(intermittent{role: roleLeader, first: "cut WHO and one follower from each other", again: "cut the same two from each other again", bind: linkToFollower}),
	})
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name: "intermittent-full",
		Doc: "one follower is repeatedly cut from all other nodes for --mtbf, and reconnected for as long. The " +
			"others keep a majority",
		Source: "NEAT: complete partition, flapping",
		New:    newIntermittent(intermittent{role: roleFollower, first: "cut WHO from every other node", again: "cut the same one from every other node again", bind: linksToOtherNodes}),
	})
}

// intermittent is a cut that is repeatedly injected and healed. The first injection chooses the nodes for all later
// ones.
type intermittent struct {
	role         string
	first, again string // descriptions of the first injection and of later ones
	bind         func(context.Context, *resolver) (string, link.Matrix, error)

	mtbf time.Duration
	mode reckon.CutMode
}

func newIntermittent(f intermittent) func(*pflag.FlagSet) reckon.Fault {
	return func(fs *pflag.FlagSet) reckon.Fault {
		f := f // each has its own flags
		flags.SecondsVar(fs, &f.mtbf, "mtbf", time.Second, "mean time between failures: how long an intermittent fault lasts, and how long it then pauses")
		reckon.CutModeVar(fs, &f.mode)
		return &f
	}
}

// minMTBF limits the number of injections in a window.
const minMTBF = 10 * time.Millisecond

func (f *intermittent) Validate(s reckon.Setting) error {
	least, why := 3, "so that the others are a majority"
	if f.role == roleLeader && (s.Target == "" || s.Target == roleLeader) {
		least, why = 2, "so that there is a follower"
	}
	from, to := middleThird(s)
	switch {
	case f.mtbf < minMTBF:
		return fmt.Errorf("--mtbf %v: want at least %v", f.mtbf, minMTBF)
	case f.mtbf > to-from:
		return fmt.Errorf("--mtbf %v: want at most %v, for which the fault lasts", f.mtbf, to-from)
	}
	return firstError([]error{oneTarget.check(s), wantNodes(s, least, 0, why), noLinkDown(f.mode)})
}

func (f *intermittent) Requires() []reckon.Requirement { return cutRequirements(f.mode) }

func (*intermittent) HealsItself() bool { return true }

// Injections returns the length of the list that Strikes would return.
func (f *intermittent) Injections(s reckon.Setting) int {
	from, to := middleThird(s)
	return int((to-from-1)/max(f.mtbf, minMTBF)/2) + 1 // Validate may not have run yet
}

func (f *intermittent) Strikes(s reckon.Setting, rng *rand.Rand) (all []reckon.Strike) {
	from, to := middleThird(s)
	k := drawTarget(s, f.role, rng)
	var bound link.Matrix
	var detail string
	strike := func(ctx context.Context, c reckon.Cluster) (in reckon.Injection, err error) {
		if bound == nil {
			if detail, bound, err = f.bind(ctx, k.on(c)); err != nil {
				return in, err
			}
		}
		return inject(ctx, detail, cut(c, bound.Paths(), f.mode))
	}
	name := k.describe(f.first)
	for at := from; at < to; at += 2 * f.mtbf {
		all = append(all, reckon.Strike{From: at, To: min(at+f.mtbf, to), Name: name, Inject: strike})
		name = f.again
	}
	return all
}

// linkToFollower returns the link between the target and one follower.
func linkToFollower(ctx context.Context, g *resolver) (string, link.Matrix, error) {
	a, b, err := g.targetAndFollower(ctx)
	if err != nil {
		return "", nil, err
	}
	return fmt.Sprintf("cut %s and %s from each other", a, b), link.Cut([]string{a}, []string{b}), nil
}

// linksToOtherNodes returns all links between the target and the other nodes.
func linksToOtherNodes(ctx context.Context, g *resolver) (string, link.Matrix, error) {
	n, err := g.targetNode(ctx)
	if err != nil {
		return "", nil, err
	}
	others := g.otherNames(n.Name())
	return fmt.Sprintf("cut %s from %s", n.Name(), joinNames(sortedHosts(others))), link.Cut([]string{n.Name()}, others), nil
}
