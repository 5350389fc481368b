package plot

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// The roles that stand for nodes in a figure.
const (
	leaderRole         = "leader"
	targetedLeaderRole = "leader and target"
	targetRole         = "target"
	followersRole      = "followers"
	otherFollowersRole = "other followers"
	otherNodesRole     = "other nodes" // of a run without a leader
)

// roles lists them in the order in which they are shown.
var roles = []string{leaderRole, targetedLeaderRole, targetRole, followersRole, otherFollowersRole, otherNodesRole}

const nodeAxis = string(results.ByNode)

// byRole reports whether the figure has roles in place of nodes.
func (l *layout) byRole() bool {
	return slices.ContainsFunc(l.varying[nodeAxis], func(v string) bool { return slices.Contains(roles, v) })
}

// nameByRole takes runs that were divided by node. If a node has different roles in the repeats of a configuration, a
// median by its name would mix them. It then returns the runs with roles in place of names. leaderOf returns a run's
// leader before its first fault, or "".
func nameByRole(runs []compare.Run, leaderOf func(compare.Run) string) []compare.Run {
	named := slices.Clone(runs)
	counts := map[string]int{}
	seen := map[string]string{}
	differ := false // the role by configuration and node
	for i, r := range runs {
		role := roleOf(r, leaderOf(r))
		key := fmt.Sprint(r.Axes)
		differ = differ || cmp.Or(seen[key], role) != role
		seen[key] = role
		named[i].Axes = maps.Clone(r.Axes)
		named[i].Axes[nodeAxis] = role
		counts[role]++
	}
	if !differ || len(counts) < 2 {
		return runs
	}
	for _, r := range named {
		if counts[targetRole] > 0 && r.Axes[nodeAxis] == followersRole {
			r.Axes[nodeAxis] = otherFollowersRole
		}
	}
	return named
}

// leaderInSlices returns the run's leader before its first fault, if clients used it.
func leaderInSlices(r compare.Run) string {
	slice, _ := findSlice(r, measure.Selector{Label: results.ByRole, Name: results.LeaderRole})
	if len(slice.Nodes) == 0 {
		return ""
	}
	return slice.Nodes[0]
}

// roleOf returns the role of the node that the run was narrowed to.
func roleOf(r compare.Run, leader string) string {
	node := r.Axes[nodeAxis]
	leads := node == leader
	isTarget := slices.Contains(r.Targets(), node)
	switch {
	case node == results.UnknownNode:
		return node
	case leads && isTarget:
		return targetedLeaderRole
	case leads:
		return leaderRole
	case isTarget:
		return targetRole
	case leader != "":
		return followersRole
	}
	return otherNodesRole
}

// medianNodes returns the runs of one point. Of a run's nodes that share a role, it keeps the one with the median
// value, because they are no independent repeats.
func medianNodes(runs []compare.Run, m measure.Measure) (kept []compare.Run) {
	if len(runs) == 0 || runs[0].Slice.Label != results.ByNode {
		return runs
	}
	byDir := map[string][]compare.Run{}
	for _, r := range runs {
		if _, ok := r.Values[m.Name]; ok {
			byDir[r.Dir] = append(byDir[r.Dir], r)
		} else {
			kept = append(kept, r)
		}
	}
	for _, nodes := range byDir {
		slices.SortFunc(nodes, func(a, b compare.Run) int { return a.Reading(m).Compare(b.Reading(m)) })
		kept = append(kept, nodes[len(nodes)/2])
	}
	return kept
}
