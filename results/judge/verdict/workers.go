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

// starvedPassReason says why a pass did not end, if the workers' only violations are passes that ran out of time, and
// disturbances cover each of them. Otherwise it returns "".
func (r reading) starvedPassReason(s *results.Summary) (why string) {
	hasUnended := slices.ContainsFunc(r.H.Passes, func(p history.Pass) bool { return p.Outcome == history.Unknown })
	if !hasUnended || StarvesItself(s) {
		return ""
	}
	for _, p := range slices.Backward(check.TimedOutPasses(r.H)) {
		during := r.covering(r.AllDisturbances(), p.Call, p.Return)
		if during == "" {
			return ""
		}
		why = fmt.Sprintf("%s %d did not end in time, while %s", p.Command, p.Number, during)
	}
	return why
}

// excuseStarvedPasses makes the workers' check Unknown if starvedPassReason explains its violations.
func (r reading) excuseStarvedPasses(s *results.Summary) {
	why := r.starvedPassReason(s)
	for i, c := range s.Checks {
		if why != "" && IsOfWorkers(c) && c.Verdict == check.Invalid {
			s.Checks[i].Verdict = check.Unknown
			s.Checks[i].Finding = "not decided, because " + why
			s.Checks[i].Detail = s.Checks[i].Finding + "; " + c.Detail
		}
	}
}

// dropoutDefects returns a defect if the run is undecided only because workers lost their leases, gave no result or ran
// out of time, and disturbances cover each of those passes.
func (r reading) dropoutDefects(s *results.Summary) []defect {
	if !isUndecidedOnlyByWorkers(s.Checks) || s.Interrupted {
		return nil
	}
	if slices.ContainsFunc(r.H.Events, isWorkerExit) || StarvesItself(s) {
		return nil
	}
	causes := check.PassCausesOf(r.H)
	all := r.AllDisturbances()
	var first []defect // of the first dropout; disturbances cover every dropout so far
	if why := r.starvedPassReason(s); why != "" {
		first = []defect{{why: why, tooBusy: true}}
	}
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
