package compare

import (
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// WithSlices returns the runs with the values of those measures that have a selector. There are too many such measures
// to compute them all when a run is read.
func WithSlices(runs []Run, all ...measure.Measure) []Run {
	runs = slices.Clone(runs)
	for i := range runs {
		r := &runs[i]
		for _, m := range all {
			has := func(other measure.Measure) bool { return other.Name == m.Name }
			if r.outcome == nil || m.Selector() == (measure.Selector{}) || slices.ContainsFunc(measures(), has) ||
				slices.ContainsFunc(r.sliced, has) {
				continue
			}
			r.sliced = append(slices.Clip(r.sliced), m)
			r.setValues(m)
		}
	}
	return runs
}

// SliceNames returns the names of the runs' regions, clients and nodes.
func SliceNames(runs []Run) measure.SliceNames {
	names := measure.SliceNames{}
	for _, r := range runs {
		names.AddRecorded(r.Slices())
	}
	return names
}

// Slices returns the run's slices.
func (r Run) Slices() []results.Slice {
	if r.outcome == nil {
		return nil
	}
	return r.outcome.Slices
}

// Targets returns the hosts at which the run's faults were aimed, in order.
func (r Run) Targets() (hosts []string) {
	if r.outcome == nil {
		return nil
	}
	for _, s := range r.outcome.Injections {
		hosts = slices.Concat(hosts, s.Impaired, s.LinksOf)
		if s.Action != nil {
			hosts = append(hosts, s.Action.Hosts...)
		}
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}

// PoolsFaults reports whether the run's phase "during" spans injections with different times.
func (r Run) PoolsFaults() bool {
	if r.outcome == nil {
		return false
	}
	var planned [][2]float64
	for _, k := range r.outcome.Injections {
		if k.Cost != nil {
			planned = append(planned, k.Planned)
		}
	}
	return len(slices.Compact(planned)) > 1
}

// SplitBy returns a copy of each run for each of its regions, clients or nodes in which operations were due. The label
// is an axis of the copies, and their values are those of their slice.
func SplitBy(runs []Run, label results.SliceLabel) (split []Run) {
	for _, r := range runs {
		for _, s := range r.Slices() {
			if s.Label != label || s.Kind != "" || s.Answers.All == nil {
				continue
			}
			part := r
			part.Slice = measure.SelectorOf(s)
			part.Axes = maps.Clone(r.Axes)
			part.Axes[string(label)] = s.Name
			part.setValues(part.measures()...)
			split = append(split, part)
		}
	}
	return split
}

// WholeRuns returns one of the copies that SplitBy made of each run.
func WholeRuns(runs []Run) []Run {
	seen := map[string]bool{}
	return slices.DeleteFunc(slices.Clone(runs), func(r Run) bool {
		isCopy := r.Slice != (measure.Selector{}) && seen[r.Dir]
		seen[r.Dir] = true
		return isCopy
	})
}
