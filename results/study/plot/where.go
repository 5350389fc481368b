package plot

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// selectRuns returns the runs that match. It is an error if none does.
func selectRuns(runs []compare.Run, where plotspec.Where) ([]compare.Run, error) {
	for _, axis := range slices.Sorted(maps.Keys(where)) {
		var matching []compare.Run
		found := map[string]bool{}
		for _, r := range runs {
			value := valueOf(r, axis)
			found[value] = true
			matches := func(given string) bool { return given == value || recordedValue(r, axis, given) == value }
			if slices.ContainsFunc(where[axis], matches) {
				matching = append(matching, r)
			}
		}
		if runs = matching; len(runs) > 0 {
			continue
		}
		if delete(found, ""); len(found) == 0 {
			return nil, fmt.Errorf("plot: no conclusive run has the argument or flag %q", axis)
		}
		values := strings.Join(slices.SortedFunc(maps.Keys(found), compare.Natural), ", ")
		return nil, fmt.Errorf("plot: no conclusive run has %s; the values of %s are %s",
			&where, axis, conditions.WithTypedTimelines(values))
	}
	return runs, nil
}

// recordedValue returns a value as a run like r would record it, such as 1m0s for a duration of 60. It returns a value
// that it cannot parse unchanged.
func recordedValue(r compare.Run, axis, given string) string {
	if axis == "fault" {
		return trait.CanonicalNames(given)
	}
	if axis == "system" {
		system, err := reckon.Systems.Lookup(given)
		if err != nil {
			return given
		}
		if recorded := r.Axes[axis]; strings.HasPrefix(recorded, system.Name+".") { // etcd@v3.5 is recorded with its patch
			return recorded
		}
		return system.Name
	}
	words := plan.Words{
		System: r.Axes["system"], Topology: r.Axes["topology"], Workload: r.Axes["workload"], Fault: r.Axes["fault"],
	}
	for _, fs := range conditions.FlagSets(words) {
		if f := fs.Lookup(axis); f != nil && f.Value.Set(given) == nil {
			return strings.Join(plan.FlagValues(f), " ")
		}
	}
	return given
}
