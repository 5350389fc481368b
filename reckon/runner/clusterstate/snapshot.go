package clusterstate

import (
	"maps"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
)

// A Snapshot is the state of the cluster that all injections planned for one instant see: who led, and in which state
// each node was held, before any of them took effect. An injection whose Snapshot is nil sees the present state.
type Snapshot struct {
	mu     sync.Mutex
	leader string // "" until an injection has looked for one
	states map[string]reckon.State
}

// NewSnapshot returns a snapshot with the leader, "" for none, and the states by node.
func NewSnapshot(leader string, states map[string]reckon.State) *Snapshot {
	return &Snapshot{leader: leader, states: maps.Clone(states)}
}

// State returns the state in which the node was held.
func (s *Snapshot) State(node string) reckon.State {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.states[node]
}

// Leader returns the node that led, "" if none did or there is no snapshot.
func (s *Snapshot) Leader() string {
	if s == nil {
		return ""
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.leader
}

// Found sets the leader of a snapshot that has none, and returns the snapshot's leader. Setting it also replaces the
// states, because a node that leads now may have been dead when none led.
func (s *Snapshot) Found(leader string, states map[string]reckon.State) string {
	if s == nil {
		return leader
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.leader == "" {
		s.leader = leader
		s.states = maps.Clone(states)
	}
	return s.leader
}

// KeepLeader replaces the leader, and the state in which it is held, by those of an earlier
// snapshot.
func (s *Snapshot) KeepLeader(earlier *Snapshot) {
	leader := earlier.Leader()
	state := earlier.State(leader)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.states == nil {
		s.states = map[string]reckon.State{}
	}
	s.leader = leader
	s.states[leader] = state
}
