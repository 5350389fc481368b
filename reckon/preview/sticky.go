package preview

import "github.com/reckon-bench/reckon/reckon/plan"

// stickyWarnings reports that the run's clients ignore --balance sticky. Kibishii's workers follow it.
func stickyWarnings(p *plan.Plan) []string {
	if !p.Options.Sticky() {
		return nil
	}
	const noEffect = "--balance sticky has no effect on "
	switch {
	case p.Options.ClientCmd != "":
		return []string{noEffect + "--client-cmd, which chooses its own nodes; pinned gives it only the nearest"}
	case p.Front() != nil:
		return []string{noEffect + "the clients of API servers; pinned gives them only the nearest"}
	case p.Setting.HasApp && len(p.Workloads) == 1:
		return []string{noEffect + "the application, which chooses its own nodes"}
	}
	return nil
}
