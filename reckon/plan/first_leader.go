package plan

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

// This file chooses the node that leads when the load begins. An election is no fair draw, and where nodes differ, the
// leader's place decides the result. So the plan names the leader, and the runs of a study share it.

const (
	// LeaderFlag replaces the seed's choice. It is how a matrix or a comparison passes a leader to a run.
	LeaderFlag = "prefer-leader"
	// AnyLeader is the value of Flag that leaves the choice to the first election.
	AnyLeader = "any"
)

// The values of --balance that pin all clients to the node which has that role when the load begins.
const (
	LeaderRole   = "leader"
	FollowerRole = "follower"
)

// IsLeaderRole reports whether the value of --balance is LeaderRole or FollowerRole.
func IsLeaderRole(balance string) bool { return balance == LeaderRole || balance == FollowerRole }

// ErrNoFollower refuses FollowerRole for a single node. A matrix leaves such a cell out, and runs the others.
var ErrNoFollower = errors.New("a single node has no follower")

// nearestFollower returns the follower of that leader which is nearest to the client. Of equally near ones, it returns
// the next after the leader, so that each node is the follower once when all take turns to lead.
func nearestFollower(s reckon.Setting, leader, client string) string {
	i := slices.Index(s.Nodes, leader)
	return slices.MinFunc(slices.Concat(s.Nodes[i+1:], s.Nodes[:i]), func(a, b string) int {
		return cmp.Compare(RoundTrip(s, client, a), RoundTrip(s, client, b))
	})
}

// RoundTrip returns the round-trip time between two hosts.
func RoundTrip(s reckon.Setting, a, b string) time.Duration {
	there := link.Path{From: a, To: b}
	return s.Links[there].Delay + s.Links[there.Back()].Delay
}

// QuorumTrip returns the round-trip time from the node to its nearest majority, and the farthest node of that majority.
func QuorumTrip(s reckon.Setting, node string) (trip time.Duration, farthest string) {
	type peer struct {
		name string
		trip time.Duration
	}
	var peers []peer // the node itself is one, without any delay
	for _, name := range s.Nodes {
		peers = append(peers, peer{name, RoundTrip(s, node, name)})
	}
	slices.SortStableFunc(peers, func(a, b peer) int { return cmp.Compare(a.trip, b.trip) })
	return peers[len(peers)/2].trip, peers[len(peers)/2].name
}

// LeaderCandidates returns the nodes that can remain leader: a majority answers them within the election timeout.
func LeaderCandidates(s reckon.Setting) []string {
	return slices.DeleteFunc(slices.Clone(s.Nodes), func(node string) bool {
		trip, _ := QuorumTrip(s, node)
		return trip >= s.ElectionTimeout
	})
}

// LeaderInTurn returns the candidate that a seed chooses. Seed 1 chooses the first, and consecutive seeds take turns.
func LeaderInTurn(candidates []string, seed uint64) string {
	return candidates[(seed-1)%uint64(len(candidates))]
}

// leaderTurn returns the place of a seed in a cycle that seed 1 begins. Unlike in InTurn, seed 0 has the last place.
func leaderTurn(seed uint64, cycle int) int { return (int(seed%uint64(cycle)) + cycle - 1) % cycle }

// LeaderOfRepeat returns the leader of a repeat, counted from 0, in a study with that seed.
func LeaderOfRepeat(candidates []string, seed uint64, repeat int) string {
	return candidates[(leaderTurn(seed, len(candidates))+repeat)%len(candidates)]
}

// LeaderAcrossSizes narrows the result of LeaderSharedCandidates to the nodes that all rows have, if there are any.
func LeaderAcrossSizes(rows [][]string) [][]string {
	if len(rows) == 0 {
		return nil
	}
	common := slices.DeleteFunc(slices.Clone(rows[0]), func(node string) bool {
		return slices.ContainsFunc(rows, func(row []string) bool { return !slices.Contains(row, node) })
	})
	if len(common) == 0 {
		return rows
	}
	return slices.Repeat([][]string{common}, len(rows))
}

// LeaderSharedCandidates returns the candidates of each row of a study. Rows with the same nodes get those that can lead in
// all of them. If there is no such node, each row keeps its own.
func LeaderSharedCandidates(rows []reckon.Setting) [][]string {
	own := make([][]string, len(rows))
	shared := map[string][]string{}
	nodesOf := func(s reckon.Setting) string { return strings.Join(s.Nodes, " ") }
	for i, s := range rows {
		own[i] = LeaderCandidates(s)
		before, seen := shared[nodesOf(s)]
		shared[nodesOf(s)] = slices.DeleteFunc(slices.Clone(own[i]), func(node string) bool {
			return seen && !slices.Contains(before, node)
		})
	}
	for i, s := range rows {
		if all := shared[nodesOf(s)]; len(all) > 0 {
			own[i] = all
		}
	}
	return own
}

// leaderChangesMetric is etcd's count of the leaders that a node has seen.
const leaderChangesMetric = "etcd_server_leader_changes_seen_total"

// LeaderDiscount returns the condition so that it does not count the terms in which the first leader was placed.
func LeaderDiscount(c reckon.Trigger, terms uint64) reckon.Trigger {
	if c.Kind == reckon.TriggerTerm || (c.Kind == reckon.TriggerMetric && c.Name == leaderChangesMetric) {
		c.Than += float64(terms)
	}
	return c
}
