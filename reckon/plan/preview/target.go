package preview

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// replacedLeaderWarnings warns of faults on a link of the leader whose target is a node that need not lead.
func replacedLeaderWarnings(p *plan.Plan) (all []string) {
	if p.Setting.Leaderless {
		return nil
	}
	leader := p.Leader()
	for _, s := range p.Strikes {
		target := targetOf(p, s)
		if !trait.Has(s.Fault, reckon.LeaderLink) || !slices.Contains(p.Setting.Nodes, target) || target == leader {
			continue
		}
		advice := "leave the target out"
		if p.Setting.MovesLeader {
			advice += ", or write --leader " + target
		}
		all = append(all, fmt.Sprintf("%s: the target %s replaces the leader, so the link is between two followers "+
			"unless %[2]s leads; %s", s.Fault, target, advice))
	}
	return all
}
