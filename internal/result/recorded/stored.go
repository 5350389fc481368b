package recorded

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/internal/result/verdict"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/measure"
	"github.com/reckon-bench/reckon/results/premise"
)

// Defects runs the validity checks that it can. If it leaves any out, it returns the stored defects too, and perhaps a
// note that says why.
func (r *Run) Defects() (all []premise.Defect, notes []string) {
	replanned := slices.DeleteFunc(slices.Clone(r.File.Others), func(part string) bool { return part == "bounds" })
	switch {
	case len(replanned) > 0:
		notes = append(notes, fmt.Sprintf("judged by the plan of %s, which recorded the run: "+
			"this version would plan other %s, so the validity checks were left out", r.File.Versions["reckon"],
			strings.Replace(strings.Join(replanned, " and "), "strikes", "faults", 1)))
	case r.Streamed != nil:
		all = premise.ViolatedWithoutOps(r.Plan, r.History)
	default:
		return premise.Violated(r.Plan, r.History), nil
	}
	// Several validity checks read both events and operations, so a stored defect outweighs today's of its name.
	var merged []premise.Defect
	for _, name := range premise.Names {
		stored := storedDefects(r.Stored, name)
		merged = append(merged, stored...)
		for _, d := range all {
			if d.Premise == name && stored == nil {
				merged = append(merged, d)
			}
		}
	}
	return merged, notes
}

// storedDefects decodes what the validity check found when the summary was made.
func storedDefects(s results.Summary, name premise.Name) (all []premise.Defect) {
	// Only a damaged record makes a run with a violation inconclusive.
	isDamaged := s.Verdict == results.StatusHarness && len(verdict.CheckNames(s.Checks, check.Invalid)) > 0
	for _, text := range s.Harness {
		if why, ok := strings.CutPrefix(text, string(name)+": "); ok {
			d := premise.Defect{Premise: name, Why: why, Record: isDamaged}
			if slices.Contains(s.StoreFindings, text) {
				d.Finding, d.Why, _ = strings.Cut(why, ": ")
			}
			all = append(all, d)
		}
	}
	return all
}

// KeepViolations gives each undecided check its stored result, if that is a violation. It is for checks that had too
// little memory or time. A stored pass is not kept, because the record or the check may have changed since.
func (r *Run) KeepViolations(checks []check.Result) {
	for _, stored := range r.Stored.Checks {
		i := slices.IndexFunc(checks, func(c check.Result) bool { return c.Name == stored.Name })
		if i >= 0 && checks[i].Verdict == check.Unknown && stored.Verdict == check.Invalid {
			checks[i] = stored
		}
	}
}

// KeepNumbers copies the stored numbers that could not be computed again to s. Elections come from the nodes' logs,
// which may have been deleted or truncated since. The delays of watches need the whole record in memory.
func (r *Run) KeepNumbers(s *results.Summary) {
	stored := &r.Stored
	hasAll := stored.Definitions == s.Definitions && len(stored.Elections) >= len(s.Elections)
	if stored.Unavailability.LongestGap == s.Unavailability.LongestGap && (hasAll || len(s.Elections) == 0) {
		s.Elections = stored.Elections
	}
	if r.Streamed != nil {
		s.Watch = stored.Watch
	}
}

// HoldAgain returns a Hold that judges the stored thresholds by a summary's numbers. One that a program defined for
// itself cannot be read, and keeps its result.
func (r *Run) HoldAgain(stored []check.Result) Hold {
	return func(s results.Summary) []check.Result {
		held := slices.Clone(stored)
		for i := range held {
			if t, err := measure.ParseThreshold(held[i].Name); err == nil {
				t.Calm = r.File.Origin.Control
				held[i] = measure.Hold([]measure.Threshold{t}, s, r.Plan.Options.FailureTimeout)[0]
			}
		}
		return held
	}
}
