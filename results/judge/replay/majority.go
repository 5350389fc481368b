package replay

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/link"
)

// HasHealthyMajority reports whether it finds a majority of the nodes that answer, and that no fault touches, neither
// on their hosts nor on the paths among them. A restarted node does not count while it starts. It drops the node with
// the most impaired paths until none is left, so it may overlook a majority in an intricate partition.
func (s *State) HasHealthyMajority(nodes []string) bool {
	healthy := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return s.down[node] || s.isHeld(node) })
	for 2*len(healthy) > len(nodes) {
		worst := 0
		most := 0
		for i, node := range healthy {
			if n := s.impairedPaths(node, healthy); n > most {
				worst = i
				most = n
			}
		}
		if most == 0 {
			return true
		}
		healthy = slices.Delete(healthy, worst, worst+1)
	}
	return false
}

// isHeld reports whether a fault holds the node in any state, such as paused or with a slow disk.
func (s *State) isHeld(node string) bool {
	for h := range s.holds {
		if h.node == node {
			return true
		}
	}
	return false
}

// impairedPaths counts the impairments of faults on the paths between the node and the peers.
func (s *State) impairedPaths(node string, peers []string) (n int) {
	for _, peer := range peers {
		path := link.Path{From: node, To: peer}
		there, _ := s.Faults(path)
		back, _ := s.Faults(path.Back())
		n += there + back
	}
	return n
}
