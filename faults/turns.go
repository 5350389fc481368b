package faults

import (
	"context"
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// The orders in which nodes have their turn.
const (
	byName         = "by-name"
	followersFirst = "followers-first"
)

func orderVar(fs *pflag.FlagSet, order *string) {
	flags.ChoiceVar(fs, order, "order", byName, []string{byName, followersFirst}, "the order of the nodes: by name, or with the leader last")
}

// turns are those of a fault that strikes every node once, one after the other.
type turns struct {
	order string
	all   []string
	left  []string // that have not had theirs
}

func inTurn(nodes []string, order string) *turns {
	all := inOrder(nodes)
	return &turns{order, all, all}
}

// who returns whose turn the i-th is, for the plan.
func (t *turns) who(i int) string {
	if t.order == followersFirst {
		return "a follower that has not had its turn, if there is one"
	}
	return t.all[i]
}

// take strikes the node whose turn the i-th is.
func (t *turns) take(ctx context.Context, c reckon.Cluster, i int, strike func(ctx context.Context, c reckon.Cluster, name string) (reckon.Injection, error)) (reckon.Injection, error) {
	next := t.all[i]
	if t.order == followersFirst {
		var err error
		if next, err = follower(ctx, c, t.left); err != nil {
			return reckon.Injection{}, err
		}
	}
	in, err := strike(ctx, c, next)
	if err == nil {
		t.left = slices.DeleteFunc(slices.Clone(t.left), func(n string) bool { return n == next })
	}
	return in, err
}

// follower returns the first of the nodes that does not lead; the last of them may.
func follower(ctx context.Context, c reckon.Cluster, left []string) (string, error) {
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
