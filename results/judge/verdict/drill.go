package verdict

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

// isDrilled reports whether the run is part of a drill.
func (r reading) isDrilled() bool {
	return slices.ContainsFunc(r.H.Events, func(e history.Event) bool {
		return e.Kind == apprecord.Kind && e.Step == apprecord.Drilled
	})
}

// tolerateSilentDrop makes the probes only warn in a drill's scenario that drops connections, if its rules do. Most
// clients send no pings, and so never notice.
func (r reading) tolerateSilentDrop(s *results.Summary) {
	dropped := slices.ContainsFunc(s.Injections, func(k results.Injection) bool { return k.Has(reckon.Silent) })
	isRules := func(c check.Result) bool { return check.KindOf(c) == apprecord.RulesCheckName }
	if !dropped || !r.isDrilled() || slices.ContainsFunc(s.Checks, isRules) {
		return
	}
	for i, c := range s.Checks {
		if check.KindOf(c) == apprecord.CheckName && c.Verdict == check.Invalid {
			s.Checks[i].NotGuaranteed = true
		}
	}
}

// drillDefects returns the defects of a run that judges only the application, given those that any run would have.
// reckon's own load matters only if etcd violated a guarantee, and late timers only if they have left a check of the
// application undecided. But each fault must have happened, etcd must have recovered, and something must have been
// checked. If etcd did not recover, drillDefects makes that check and the application's Unknown.
func (r reading) drillDefects(s *results.Summary, defects []defect) []defect {
	isUndecided := len(CheckNames(withoutLoadChecks(s.Checks), check.Unknown)) > 0
	hasViolation := slices.ContainsFunc(s.Checks, func(c check.Result) bool {
		return c.Verdict == check.Invalid && !c.NotGuaranteed && isOfLoad(c)
	})
	defects = slices.DeleteFunc(defects, func(d defect) bool {
		return (d.tooBusy && !isUndecided) || (d.ofLoad && !hasViolation)
	})
	if why, failed := excuseStoreFailure(s.Checks); failed {
		defects = slices.Insert(defects, 0, defect{why: "etcd itself did not recover: " + why})
	}
	for i, k := range s.Injections {
		if k.Stopped || k.Nothing {
			defects = append(defects, defect{why: fmt.Sprintf("fault %d (%s) did not happen", i+1, k.Fault)})
		}
	}
	for _, e := range r.H.Events {
		switch {
		case e.Kind != apprecord.Kind:
		case e.Step == apprecord.Stalled:
			why := "the rule " + e.Subject + " is undecided: " + e.Detail
			defects = append(defects, defect{why: why, tooBusy: true})
		case e.Step == apprecord.RecoveredLate:
			defects = append(defects, defect{
				why: "the application recovered from the requests that failed at its start, but only after " +
					"--app-recovery-timeout",
			})
		case e.Step == apprecord.Absent:
			defects = append(defects, defect{
				why: fmt.Sprintf("before any fault, the application lacked %s, which it had in the drill's survey", e.Detail),
			})
		}
	}
	if s.App != nil && s.App.Observed != nil && !s.Interrupted && !isChecked(s.App) {
		defects = append(defects, defect{why: "neither a rule nor a probe could be checked"})
	}
	return defects
}

// isOfLoad reports whether the check judges the store by reckon's own operations.
func isOfLoad(c check.Result) bool {
	return check.KindOf(c) != apprecord.CheckName && check.KindOf(c) != apprecord.RulesCheckName
}

func withoutLoadChecks(all []check.Result) []check.Result {
	return slices.DeleteFunc(slices.Clone(all), isOfLoad)
}

// loadChecks are the validity checks of these operations.
var loadChecks = []validity.Name{
	validity.Clients, validity.Preload, validity.Final, validity.Times, validity.Process, validity.Answers, validity.Serving,
}

func ofLoad(defects []defect) []defect {
	for i := range defects {
		defects[i].ofLoad = true
	}
	return defects
}

// excuseStoreFailure makes failures to recover Unknown if the store's is among them, and returns its description.
func excuseStoreFailure(checks []check.Result) (why string, failed bool) {
	for _, c := range checks {
		if c.Verdict == check.Invalid && check.KindOf(c) == check.KindRecovers {
			why = c.Detail
			failed = true
		}
	}
	for i, c := range checks {
		if failed && (check.KindOf(c) == check.KindRecovers || !isOfLoad(c)) && c.Verdict == check.Invalid {
			checks[i].Verdict = check.Unknown
		}
	}
	return why, failed
}

func isChecked(app *results.App) bool {
	return slices.ContainsFunc(app.Services, func(s results.AppService) bool { return !s.Unprobed }) ||
		slices.ContainsFunc(app.Observed.Rules, func(r results.AppRule) bool { return r.IsKept() || r.IsBroken() })
}
