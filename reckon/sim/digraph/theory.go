package digraph

import "math/bits"

// This file has what theory says about a store of 2f+1 members that commits by majority. Its clients
// reach every member.

// Majority returns how many nodes are one.
func (g Graph) Majority() int { return g.Nodes/2 + 1 }

// QuorumConnected reports whether the node exchanges messages, both ways and without help, with
// enough others to be a majority with them. Only such a node can be elected, and commit.
func (g Graph) QuorumConnected(node int) bool {
	n := 1
	for other := range g.Nodes {
		if g.Both(node, other) {
			n++
		}
	}
	return n >= g.Majority()
}

// Relayed reports whether a majority of the nodes reach each other both ways, if need be through
// others. Where they do not, no store at all can commit.
func (g Graph) Relayed() bool {
	reach := g.reach()
	for node := range g.Nodes {
		n := 0
		for other := range g.Nodes {
			if reach[node]&(1<<other) != 0 && reach[other]&(1<<node) != 0 {
				n++
			}
		}
		if n >= g.Majority() {
			return true
		}
	}
	return false
}

// reach returns, for each node, the set of those that its messages can come to, itself among them.
func (g Graph) reach() [most]uint8 {
	var all [most]uint8
	for a := range g.Nodes {
		all[a] = 1 << a
		for b := range g.Nodes {
			if g.Has(a, b) {
				all[a] |= 1 << b
			}
		}
	}
	for range g.Nodes {
		for a := range g.Nodes {
			for b := range g.Nodes {
				if all[a]&(1<<b) != 0 {
					all[a] |= all[b]
				}
			}
		}
	}
	return all
}

// A Prospect is what theory expects of a cluster whose leader is node 0.
type Prospect int

const (
	// Impossible: no majority reach each other, so no store can commit.
	Impossible Prospect = iota
	// NeedsRelay: only a store whose members pass on what others send could commit; no node could lead.
	NeedsRelay
	// Blocked: a node could lead, but raft will not elect it. The old leader, which cannot commit any
	// more, still reaches some of those whose votes it takes, and has left entries with them that it
	// lacks itself. Raft's voters refuse who has a shorter log.
	Blocked
	// Elects: another node can be elected.
	Elects
	// Stays: the leader is connected to a majority, and there is no reason for another.
	Stays
)

// Prospects lists all, from the worst to the best.
func Prospects() []Prospect { return []Prospect{Impossible, NeedsRelay, Blocked, Elects, Stays} }

func (p Prospect) String() string {
	return [...]string{"impossible", "needs a relay", "blocked", "elects another", "stays"}[p]
}

// Prospect returns what theory expects when the leader, node 0, has writes to replicate at the moment
// from which the cluster is connected like this.
func (g Graph) Prospect() Prospect {
	if g.QuorumConnected(0) {
		return Stays
	}
	if g.Electable() > 0 {
		return Elects
	}
	for node := range g.Nodes {
		if g.QuorumConnected(node) {
			return Blocked
		}
	}
	if g.Relayed() {
		return NeedsRelay
	}
	return Impossible
}

// Electable returns how many nodes raft could elect in place of node 0 once that has resigned: those that
// are connected to a majority, and to enough voters whose logs are no longer than their own.
func (g Graph) Electable() (n int) {
	longer := g.heard(0) // whose logs the old leader goes on to extend until it resigns
	for node := 1; node < g.Nodes; node++ {
		votes := 1
		for other := range g.Nodes {
			if g.Both(node, other) && (longer&(1<<node) != 0 || longer&(1<<other) == 0) {
				votes++
			}
		}
		if votes >= g.Majority() {
			n++
		}
	}
	return n
}

// heard returns the set of nodes that hear the node, itself among them.
func (g Graph) heard(node int) (set uint8) {
	set = 1 << node
	for other := range g.Nodes {
		if g.Has(node, other) {
			set |= 1 << other
		}
	}
	return set
}

// Connections returns how many ordered pairs of nodes are connected.
func (g Graph) Connections() int { return bits.OnesCount32(g.Arcs) }
