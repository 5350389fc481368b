package verdict

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// IsOfWorkers reports whether the check is that of the workers' passes.
func IsOfWorkers(c check.Result) bool {
	return check.KindOf(c) == check.KindKibishii || check.KindOf(c) == check.KindFiletree
}

func isUndecided(c check.Result) bool { return c.Verdict == check.Unknown && !c.NotGuaranteed }

// undecidedReason returns the reason of a run in which the named checks are undecided. The workers' check has many
// possible causes, so it adds the first. So it does for a cluster that did not settle.
func undecidedReason(checks []check.Result, names []string, isUnsettled bool) string {
	if reason := stuckNodeReason(checks); reason != "" {
		return reason
	}
	reason := "Not decided: " + checkTitles(names)
	for _, c := range checks {
		hasCause := IsOfWorkers(c) || (isUnsettled && check.KindOf(c) == check.KindRecovers)
		if isUndecided(c) && hasCause && c.Detail != "" {
			return reason + "; " + c.Found() + "."
		}
	}
	return reason + "."
}

// dropoutDefects returns a defect if the run is undecided only because workers lost their leases or gave no result, and
// disturbances cover each of those passes.
func (r reading) dropoutDefects(s *results.Summary) []defect {
	if !isUndecidedOnlyByWorkers(s.Checks) || s.Interrupted {
		return nil
	}
	if slices.ContainsFunc(r.H.Events, isWorkerExit) || StarvesItself(s) {
		return nil
	}
	causes, all := check.PassCausesOf(r.H), r.AllDisturbances()
	var first []defect // of the first dropout; disturbances cover every dropout so far
	for _, pass := range check.PassOutcomeOf(r.H) {
		p := pass.Record
		for i := range p.Nodes {
			n := &p.Nodes[i]
			hasFailed := n.State == "failed" && pass.Parts[i] == check.Failed
			isLostAfterLoad := n.State == "lost" && p.Stage == history.Final.String()
			var what string
			switch {
			case hasFailed && p.Command == "verify":
				return nil // it could not read its tree, which no delay explains
			case causes.LostLease(p, n), isLostAfterLoad:
				what = "lost its lease"
			case causes.MissedDeadline(p, n):
				what = "gave no result"
			default:
				continue
			}
			during := r.covering(all, p.Call, p.Return)
			if during == "" {
				return nil
			}
			if first == nil {
				why := fmt.Sprintf("worker %s %s in %s %d, while %s", n.Node, what, p.Command, p.Number, during)
				first = []defect{{why: why, tooBusy: true}}
			}
		}
	}
	return first
}

// isUndecidedOnlyByWorkers reports whether a check of the workers is undecided, and no other check is.
func isUndecidedOnlyByWorkers(checks []check.Result) bool {
	isOtherUndecided := func(c check.Result) bool { return isUndecided(c) && !IsOfWorkers(c) }
	return slices.ContainsFunc(checks, isUndecided) && !slices.ContainsFunc(checks, isOtherUndecided)
}

func isWorkerExit(e history.Event) bool {
	return e.Kind == history.Worked && e.Step == history.WorkerExited
}
