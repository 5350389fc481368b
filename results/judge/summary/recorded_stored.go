package summary

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// KeepViolations gives each undecided check its stored result, if that is a violation. It is for checks that could not
// judge the record. A stored pass is not kept, because the record or the check may have changed since.
func (r *Record) KeepViolations(checks []check.Result) {
	for _, stored := range r.Stored.Checks {
		i := slices.IndexFunc(checks, func(c check.Result) bool { return c.Name == stored.Name })
		if i >= 0 && checks[i].Verdict == check.Unknown && stored.Verdict == check.Invalid {
			checks[i] = stored
		}
	}
}

// firstWithSecondWait is the version of the definitions in efff503f. That release waited again if a backlog could have
// held a node back, and otherwise blamed the node at once. It overlooked only the MTU.
const firstWithSecondWait = 17

// withStoredRecovery returns the checks with a stored failure to recover, which a run without a second wait cannot show
// again.
func (r *Record) withStoredRecovery(checks []check.Result) []check.Result {
	isRecovery := func(c check.Result) bool { return c.Name == "recovers" }
	isLifted := func(e history.Event) bool { return e.Kind == history.Lifted }
	now := slices.IndexFunc(checks, isRecovery)
	stored := slices.IndexFunc(r.Stored.Checks, isRecovery)
	switch {
	case now < 0 || stored < 0 || checks[now].Verdict != check.Unknown || r.Stored.Checks[stored].Verdict != check.Invalid:
		return checks
	case r.Stored.Definitions < firstWithSecondWait || r.Plan.HasMTU() || slices.ContainsFunc(r.History.Events, isLifted):
		return checks
	}
	return slices.Replace(slices.Clone(checks), now, now+1, r.Stored.Checks[stored])
}

// KeepNumbers copies the stored numbers that could not be computed again to s. Elections come from the nodes' logs,
// which may have been deleted or truncated since. The delays of watches need the whole record in memory.
// A workload's measure needs the program that registered it.
func (r *Record) KeepNumbers(s *results.Summary) {
	stored := &r.Stored
	hasAll := stored.Definitions == s.Definitions && len(stored.Elections) >= len(s.Elections)
	if stored.Unavailability.LongestGap == s.Unavailability.LongestGap && (hasAll || len(s.Elections) == 0) {
		s.Elections = stored.Elections
	}
	if r.Streamed != nil {
		s.Watch = stored.Watch
	}
	for _, v := range stored.WorkloadValues {
		if !v.IsRegistered() {
			s.WorkloadValues = append(s.WorkloadValues, v)
		}
	}
}

// StoredThresholds returns a ThresholdFunc that judges the stored thresholds by a summary's numbers. One that a program
// defined for itself cannot be read, and keeps its result.
func (r *Record) StoredThresholds(stored []check.Result) ThresholdFunc {
	return func(s results.Summary) []check.Result {
		held := slices.Clone(stored)
		for i := range held {
			if t, err := measure.ParseThreshold(held[i].Name); err == nil {
				t.Calm = r.File.Origin.Control
				one := []measure.Threshold{t.WithChecks(stored)}
				held[i] = measure.ApplyThresholds(one, s, r.Plan.Options.FailureTimeout)[0]
			}
		}
		return held
	}
}
