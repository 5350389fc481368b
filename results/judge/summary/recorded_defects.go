package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/validity"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// Defects runs the validity checks that it can. If it leaves any out, it returns the stored defects too, and perhaps a
// note that says why.
func (r *Record) Defects() (all []validity.Defect, notes []string) {
	replanned := slices.DeleteFunc(slices.Clone(r.File.Others), func(part string) bool { return part == "bounds" })
	switch {
	case len(replanned) > 0:
		notes = append(notes, fmt.Sprintf("judged by the plan of %s, which recorded the run: "+
			"this version would plan other %s, so the validity checks were left out", r.File.Versions["reckon"],
			strings.Replace(strings.Join(replanned, " and "), "strikes", "faults", 1)))
	case r.Streamed != nil:
		all = validity.ViolatedWithoutOps(r.Plan, r.History)
	default:
		return validity.Violated(r.Plan, r.History), nil
	}
	// Several validity checks read both events and operations, so a stored defect outweighs today's of its name.
	var merged []validity.Defect
	stored := storedDefects(r.Stored)
	for _, name := range validity.Names {
		named := defectsNamed(stored, name)
		if named == nil {
			named = defectsNamed(all, name)
		}
		merged = append(merged, named...)
	}
	return merged, notes
}

func defectsNamed(all []validity.Defect, name validity.Name) (named []validity.Defect) {
	for _, d := range all {
		if d.Premise == name {
			named = append(named, d)
		}
	}
	return named
}

// encodeDefects returns the defects as a summary stores them. The result is never nil, because nil marks an older
// summary.
func encodeDefects(defects []validity.Defect) []results.Defect {
	all := []results.Defect{}
	for _, d := range defects {
		all = append(all, results.Defect{Check: string(d.Premise), Why: d.Why, Finding: d.Finding})
	}
	return all
}

// storedDefects returns what the validity checks found when the summary was made. A defect counts as damage to the
// record only if it overrode a violation then. The record may have been completed since, and show a real one now.
func storedDefects(s results.Summary) (all []validity.Defect) {
	// Only a damaged record makes a run with a violation inconclusive.
	isDamaged := s.Verdict == results.StatusHarness && len(verdict.CheckNames(s.Checks, check.Invalid)) > 0
	for _, d := range s.Defects {
		all = append(all, validity.Defect{
			Premise: validity.Name(d.Check), Why: d.Why, Record: isDamaged, Finding: d.Finding,
		})
	}
	return all
}
