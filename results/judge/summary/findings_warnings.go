package summary

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// minBaselineOps is how many operations must precede the fault to establish a baseline.
const minBaselineOps = 20

// warnings returns the reasons why the other findings may be wrong, or not caused by the store.
func warnings(s *results.Summary, r reading, f results.Findings) []results.WarningKind {
	all := []results.WarningKind{}
	add := func(d results.WarningKind, applies bool) {
		if applies {
			all = append(all, d)
		}
	}
	isInconclusive := s.Verdict == results.StatusInconclusive
	warnsOfRecord := !isInconclusive && isRecordIncomplete(s, r, f)
	add(results.WarnInconclusive, isInconclusive)
	add(results.WarnShortRecord, warnsOfRecord)
	add(results.WarnShortLoad, !warnsOfRecord && loadEndedEarly(s))
	if s.App != nil && s.App.Observed != nil {
		o := s.App.Observed
		brokeRule := slices.ContainsFunc(o.Rules, results.AppRule.IsBroken)
		misusesStore := o.Watchers.Leaks || o.Leases.Leaks || o.Storm
		add(results.WarnAppUnused, o.NeverConnected())
		add(results.WarnAppRule, brokeRule && s.Verdict == results.StatusValid)
		add(results.WarnAppUsage, misusesStore)
	}
	overload := verdict.Overload(s)
	for _, d := range []results.WarningKind{
		results.WarnStarved, results.WarnDisturbed, results.WarnBusy, results.WarnLateGenerator,
	} {
		add(d, overload[d] != "")
	}
	all = append(all, simulatorWarnings(s, r)...)
	isIneffective := func(k results.Injection) bool { return k.Ineffective }
	isFaultCmdRunning := func(e history.Event) bool { return e.Kind == history.FaultCmdRunningKind }
	add(results.WarnNoEffect, slices.ContainsFunc(s.Injections, isIneffective))
	add(results.WarnFaultCmd, slices.ContainsFunc(r.H.Events, isFaultCmdRunning))
	add(results.WarnFewOps, f.Gap != nil && f.Gap.Unclear == results.UnclearRare)
	hasFaultUnderLoad := s.FaultFrom != nil && s.Ops.Offered > 0
	if hasFaultUnderLoad {
		add(results.WarnDownBeforeFault, hasOutageBefore(f.Outages, *s.FaultFrom))
		add(results.WarnNoElection, failedToElect(r, f.Outages))
		add(results.WarnNoBaseline, lacksBaseline(s))
	}
	return all
}

// isRecordIncomplete reports whether a load driver's report is missing, or a violation did not make the run invalid.
func isRecordIncomplete(s *results.Summary, r reading, f results.Findings) bool {
	hasUncountedViolation := len(f.Violated) > 0 && s.Verdict != results.StatusInvalid
	return verdict.LacksDriverReport(r.Reading) || hasUncountedViolation
}

// loadEndedEarly reports whether there was load, and it ended early enough to hide an outage.
func loadEndedEarly(s *results.Summary) bool {
	return s.Ops.Offered > 0 && s.LoadEnd < s.Duration-history.MinOutageMillis/1e3
}

// hasOutageBefore reports whether clients had an outage that began before that time, and that no fault explains.
func hasOutageBefore(outages []results.Downtime, at float64) bool {
	return slices.ContainsFunc(outages, func(d results.Downtime) bool {
		isOfClients := d.Scope != results.OfMember
		isUnexplained := d.Injection == nil
		return isOfClients && isUnexplained && d.From < at
	})
}

// lacksBaseline reports whether too few operations preceded the fault, although the plan has a healthy phase.
func lacksBaseline(s *results.Summary) bool {
	hasTooFewOps := s.Latency.Before == nil || s.Latency.Before.N < minBaselineOps
	return hasTooFewOps && !plansNoBaseline(s)
}

// plansNoBaseline reports whether the run is meant to have no healthy phase: a fault is planned to begin with the load.
func plansNoBaseline(s *results.Summary) bool {
	return slices.ContainsFunc(s.Injections, func(k results.Injection) bool {
		return k.Planned[0] <= s.Warmup && !k.Marked
	})
}
