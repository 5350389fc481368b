package faults

import (
	"context"
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// The values of --order.
const (
	byName         = "by-name"
	followersFirst = "followers-first"
)

func orderVar(fs *pflag.FlagSet, order *string) {
	flags.ChoiceVar(fs, order, "order", byName, []string{byName, followersFirst},
		"the order of the nodes: by name, or with the leader last")
}

// rotation tracks a fault that affects every node once, one after the other.
type rotation struct {
	order string
	all   []string
	left  []string // nodes that have not had their turn
}

func newRotation(nodes []string, order string) *rotation {
	all := sortedHosts(nodes)
	return &rotation{order, all, all}
}

// describeTurn describes the node of the i-th turn, for the plan.
func (r *rotation) describeTurn(i int) string {
	if r.order == followersFirst {
		return "a follower that has not had its turn, if there is one"
	}
	return r.all[i]
}

// nodeInjector injects a fault into the named node.
type nodeInjector func(ctx context.Context, c reckon.Cluster, name string) (reckon.Injection, error)

// injectTurn injects the fault into the node of the i-th turn.
func (r *rotation) injectTurn(
	ctx context.Context, c reckon.Cluster, i int, injectInto nodeInjector,
) (reckon.Injection, error) {
	next := r.all[i]
	if r.order == followersFirst {
		var err error
		if next, err = nextFollower(ctx, c, r.left); err != nil {
			return reckon.Injection{}, err
		}
	}
	in, err := injectInto(ctx, c, next)
	if err == nil {
		r.left = slices.DeleteFunc(slices.Clone(r.left), func(n string) bool { return n == next })
	}
	return in, err
}

// nextFollower returns the first node in left that does not lead. If only one is left, it returns that one.
func nextFollower(ctx context.Context, c reckon.Cluster, left []string) (string, error) {
	if len(left) == 1 {
		return left[0], nil
	}
	leader, err := c.Leader(ctx)
	if err != nil {
		return "", err
	}
	if left[0] == leader.Name() {
		return left[1], nil
	}
	return left[0], nil
}
