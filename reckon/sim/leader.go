package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// placeLeader carries out the plan's LeaderPlacement.
func (s *Simulation) placeLeader() error {
	name, isRequired := s.plan.LeaderPlacement()
	i := slices.Index(s.plan.Setting.Nodes, name)
	if i < 0 {
		return nil
	}
	wanted := s.Nodes[i]
	deadline := s.Loop.Now() + s.plan.Bounds.Ready
	term := s.newestTerm()
	isPlaced := func() bool { return s.Leader() == wanted && s.allFollow(wanted) }
	for !isPlaced() {
		if s.Loop.Now() >= deadline || !s.Ready(deadline) {
			if !isRequired && s.Loop.Failure() == nil {
				break
			}
			return s.endWith(history.NewInconclusive(
				fmt.Sprintf("%s did not become the leader within %v", wanted.Name, s.plan.Bounds.Ready)))
		}
		if leader, ok := world.Member(s.Leader()).(*etcdmodel.Server); ok && s.Leader() != wanted {
			leader.MoveLeader(uint64(wanted.ID) + 1)
		}
		// Raft gives up a transfer after one election timeout.
		if !s.Until(s.Loop.Now()+2*s.ElectionTimeout, isPlaced) && s.Loop.Failure() != nil {
			return errEnded
		}
	}
	s.placementTerms = s.newestTerm() - term
	recorded := len(s.History.Events)
	s.look()                              // a fault may come at once
	if len(s.History.Events) > recorded { // a change at the instant at which the load begins would count as an election
		s.Until(s.Loop.Now()+time.Millisecond, func() bool { return false })
	}
	return nil
}

// newestTerm returns the highest term of any running member.
func (s *Simulation) newestTerm() (term uint64) {
	for _, m := range s.observe() {
		term = max(term, m.Term)
	}
	return term
}

// allFollow reports whether every member serves in the leader's term.
func (s *Simulation) allFollow(leader *node.Node) bool {
	term := world.Member(leader).Status().Term
	return s.Serves() && !slices.ContainsFunc(s.Nodes, func(n *node.Node) bool {
		return world.Member(n).Status().Term != term
	})
}
