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
func warnings(s *results.Summary, r reading, f results.Findings) []results.Doubt {
	all := []results.Doubt{}
	add := func(d results.Doubt, applies bool) {
		if applies {
			all = append(all, d)
		}
	}
	incomplete := verdict.LacksDriverReport(r.Reading) || (len(f.Violated) > 0 && s.Verdict != results.StatusInvalid)
	add(results.DoubtHarness, s.Verdict == results.StatusHarness)
	add(results.DoubtRecord, s.Verdict != results.StatusHarness && incomplete)
	cutShort := s.Ops.Offered > 0 && s.LoadEnd < s.Duration-history.MinOutageMillis/1e3
	add(results.DoubtShort, cutShort && !slices.Contains(all, results.DoubtRecord))
	if s.App != nil && s.App.Observed != nil {
		o := s.App.Observed
		add(results.DoubtAppUnused, o.NeverConnected())
		add(results.DoubtAppRule, s.Verdict == results.StatusValid && slices.ContainsFunc(o.Rules, results.AppRule.IsBroken))
		add(results.DoubtAppUsage, o.Watchers.Leaks || o.Leases.Leaks || o.Storm)
	}
	overload := verdict.Overload(s)
	for _, d := range []results.Doubt{
		results.DoubtStarved, results.DoubtDisturbed, results.DoubtBusy, results.DoubtGenerator,
	} {
		add(d, overload[d] != "")
	}
	all = append(all, simulatorWarnings(s, r)...)
	add(results.DoubtNoEffect, slices.ContainsFunc(s.Strikes, func(k results.Strike) bool { return k.Ineffective }))
	add(results.DoubtFaultCmd, slices.ContainsFunc(r.H.Events, func(e history.Event) bool {
		return e.Kind == history.FaultCmdRunningKind
	}))
	add(results.DoubtRare, f.Gap != nil && f.Gap.Unclear == results.UnclearRare)
	if s.FaultFrom != nil && s.Ops.Offered > 0 {
		add(results.DoubtTrouble, slices.ContainsFunc(f.Outages, func(d results.Downtime) bool {
			return d.Scope != results.OfMember && d.Strike == nil && d.From < *s.FaultFrom
		}))
		add(results.DoubtNoElection, failedToElect(r, f.Outages))
		noBaseline := s.Latency.Before == nil || s.Latency.Before.N < minBaselineOps
		add(results.DoubtNoBefore, noBaseline && !plansNoBaseline(s))
	}
	return all
}

// plansNoBaseline reports whether the run is meant to have no healthy phase: a fault is planned to begin with the load.
func plansNoBaseline(s *results.Summary) bool {
	return slices.ContainsFunc(s.Strikes, func(k results.Strike) bool { return k.Planned[0] <= s.Warmup && !k.Marked })
}
