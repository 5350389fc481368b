package validity

import (
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// SplicedLog reports whether the change log was collected from several nodes whose data differs. Such a log is the
// history of none of them. A real store that may compact has its log collected from all nodes during the load.
func SplicedLog(p *plan.Plan, h *history.History) bool {
	return p.CollectsDuringLoad() && !p.Simulated && isDivergenceProven(p, h)
}

// isDivergenceProven reports whether nodes reported different hashes for one revision.
func isDivergenceProven(p *plan.Plan, h *history.History) bool {
	return check.Replicas(h, p.Setting.Nodes).Verdict == check.Invalid
}
