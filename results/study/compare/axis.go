package compare

import (
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// Axis returns the run's value of an argument, or of a flag named without dashes. ok is false if the run has neither.
func (r Run) Axis(name string) (value string, ok bool) {
	if value, ok = r.Axes["--"+name]; !ok {
		value, ok = r.Axes[name]
	}
	return value, ok
}

// RecordedValue returns a value as a run like r would record it, such as 1m0s for a duration of 60. It returns a value
// that it cannot parse unchanged.
func (r Run) RecordedValue(axis, given string) string {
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
	args := plan.Args{
		System: r.Axes["system"], Topology: r.Axes["topology"], Workload: r.Axes["workload"], Fault: r.Axes["fault"],
	}
	for _, fs := range conditions.FlagSets(args) {
		if f := fs.Lookup(axis); f != nil && f.Value.Set(given) == nil {
			return strings.Join(plan.FlagValues(f), " ")
		}
	}
	return given
}
