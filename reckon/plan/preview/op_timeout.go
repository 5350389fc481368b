package preview

import (
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A route is the way of a write: from a client to a node, on to the leader, to its majority, and back.
type route struct {
	client, node, leader string
	time                 time.Duration
}

// opTimeoutWarnings reports an operation timeout that the links alone use up, so that healthy nodes seem to be down.
func opTimeoutWarnings(p *plan.Plan) []string {
	s := p.Setting
	waitsForMajority := !s.Leaderless && (s.MovesLeader || !s.Eventual)
	if !waitsForMajority || len(s.Nodes) == 0 {
		return nil
	}
	leaders := plan.LeaderCandidates(s)
	if p.FirstLeader != "" && len(p.Injections) == 0 {
		leaders = []string{p.FirstLeader}
	}
	r := slowestRoute(s, leaders)
	if r.time < p.Options.OpTimeout {
		return nil
	}
	return []string{fmt.Sprintf("--op-timeout %v is too short for the links: while %s leads, a write from %s to %s "+
		"takes %v through the leader and its majority, so healthy nodes seem to be down; use --op-timeout %v",
		p.Options.OpTimeout, r.leader, r.client, r.node, r.time.Round(time.Microsecond),
		(2 * r.time).Round(time.Millisecond))}
}

// slowestRoute returns the slowest route that a client takes under any of the leaders.
func slowestRoute(s reckon.Setting, leaders []string) (slowest route) {
	toNode := map[string]route{} // from its farthest client
	for _, client := range s.Clients {
		nodes := s.Nodes
		if s.Pinned || s.Sticky {
			nodes = []string{s.NodeOf(client)}
		}
		for _, node := range nodes {
			trip := plan.RoundTrip(s, client, node)
			if r, ok := toNode[node]; !ok || trip > r.time {
				toNode[node] = route{client: client, node: node, time: trip}
			}
		}
	}
	for _, leader := range leaders {
		toMajority, _ := plan.QuorumTrip(s, leader)
		for _, node := range s.Nodes {
			r, isUsed := toNode[node]
			r.leader = leader
			r.time += plan.RoundTrip(s, node, leader) + toMajority
			if isUsed && r.time > slowest.time {
				slowest = r
			}
		}
	}
	return slowest
}
