package cluster

import (
	"errors"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/internal/loop"
	"github.com/reckon-bench/reckon/reckon/sim/internal/world"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

var errSilent = errors.New("its program is dead or stands still")

// Watch records who leads, and which members answer, as the monitor of a real run does: now and then, and whenever look is
// called.
func (s *Cluster) Watch() (look func()) {
	every := s.ElectionTimeout / 20
	var leader string
	up := map[string]bool{}
	look = func() {
		if l := s.Leader(); (l != nil && l.Name != leader) || l == nil && leader != "" {
			leader = ""
			e := history.NewLeaderless()
			if l != nil {
				leader = l.Name
				e = history.NewLeads(l.Name, world.Member(l).Status().Term)
			}
			s.Event(e)
		}
		for _, n := range s.Nodes {
			if now := world.Member(n) != nil && !n.Frozen(); now != up[n.Name] {
				up[n.Name] = now
				if now {
					s.Event(history.NewUp(n.Name))
				} else {
					s.Event(history.NewDown(n.Name, errSilent))
				}
			}
		}
	}
	var again func()
	again = func() {
		if look(); !s.over {
			s.Loop.After(every, loop.Label{Kind: loop.Scenario, Subject: loop.Nobody}, again)
		}
	}
	again()
	s.look = look
	return look
}

// seenLeader returns the leader for a strike, and has it on record: the strike may end the term before the next sample.
func (s *Cluster) seenLeader() *node.Node {
	if s.look != nil {
		s.look()
	}
	return s.Leader()
}
