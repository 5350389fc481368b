package preview

import "github.com/reckon-bench/reckon/reckon/plan"

// balanceWarnings reports that the run's clients ignore --balance sticky, leader or follower. Kibishii's workers follow
// all of them.
func balanceWarnings(p *plan.Plan) []string {
	noEffect := "--balance " + p.Options.Balance + " has no effect on "
	switch isSticky := p.Options.Sticky(); {
	case !isSticky && p.Setting.PinnedNode == "":
		return nil
	case isSticky && p.Options.ClientCmd != "":
		return []string{noEffect + "--client-cmd, which chooses its own nodes; pinned gives it only the nearest"}
	case isSticky && p.Front() != nil:
		return []string{noEffect + "the clients of API servers; pinned gives them only the nearest"}
	case p.Setting.HasApp && len(p.Workloads) == 1:
		return []string{noEffect + "the application, which chooses its own nodes"}
	}
	return nil
}
