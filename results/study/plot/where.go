package plot

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// selectRuns returns the runs that match. It is an error if none does, or if no run has an argument or flag at all.
func selectRuns(all []compare.Run, where plotspec.Where) ([]compare.Run, error) {
	runs := all
	for _, axis := range slices.Sorted(maps.Keys(where)) {
		var matching []compare.Run
		found := map[string]bool{}
		for _, r := range runs {
			found[valueOf(r, axis)] = true
			if where[axis].Admits(func(given string) bool { return hasValue(r, axis, given) }) {
				matching = append(matching, r)
			}
		}
		isMistyped := len(where[axis].Not) > 0 && len(runsWith(all, axis, "")) == len(all)
		if runs = matching; len(runs) > 0 && !isMistyped {
			continue
		}
		delete(found, "")
		if len(found) == 0 {
			return nil, fmt.Errorf("plot: no conclusive run has the argument or flag %q", axis)
		}
		values := strings.Join(slices.SortedFunc(maps.Keys(found), compare.Natural), ", ")
		return nil, fmt.Errorf("plot: no conclusive run has %s; the values of %s are %s",
			&where, axis, conditions.WithTypedTimelines(values))
	}
	return runs, nil
}

// idleExclusions returns a warning for each excluded value that no run has.
func idleExclusions(runs []compare.Run, where plotspec.Where) (warnings []string) {
	for axis, selection := range where {
		for _, given := range selection.Not {
			if !slices.ContainsFunc(runs, func(r compare.Run) bool { return hasValue(r, axis, given) }) {
				warnings = append(warnings, fmt.Sprintf("%s!=%s leaves out no conclusive run", axis, given))
			}
		}
	}
	return warnings
}

// hasValue reports whether the run has the value that the user gave, in any spelling.
func hasValue(r compare.Run, axis, given string) bool {
	value := valueOf(r, axis)
	return given == value || r.RecordedValue(axis, given) == value
}
