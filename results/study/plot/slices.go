package plot

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// sliceRuns returns the runs with the values of the figure's sliced measures. If the figure has a slice axis, each run
// is divided into one for each region, client or node.
func sliceRuns(runs []compare.Run, s plotspec.Spec) ([]compare.Run, error) {
	if len(runs) == 0 {
		return nil, nil
	}
	if err := s.CheckSlices(compare.SliceNames(runs)); err != nil {
		return nil, fmt.Errorf("plot: %w", err)
	}
	for _, m := range s.Measures() {
		whole, _ := plotspec.WholeRun(m, "none")
		runs = compare.WithSlices(runs, m, whole)
	}
	switch label := s.SliceAxis(); {
	case label == "":
		return runs, nil
	case label != results.ByNode:
		return compare.SplitBy(runs, label), nil
	case !s.HasNodePanel():
		return nameByRole(compare.SplitBy(runs, label), leaderInSlices), nil
	}
	runs, leaders, err := splitByEveryNode(runs)
	if err != nil {
		return nil, fmt.Errorf("plot: %w", err)
	}
	return nameByRole(runs, func(r compare.Run) string { return leaders[r.Dir] }), nil
}

// selectorFor returns the selector of the operations that a figure shows of the run for the measure.
func selectorFor(r compare.Run, m measure.Measure) measure.Selector {
	s := m.Selector()
	if r.Slice.Label != "" {
		s.Label = r.Slice.Label
		s.Name = r.Slice.Name
	}
	return s
}

// findSlice returns the run's slice that the selector names. ok is false if the run has none.
func findSlice(r compare.Run, s measure.Selector) (_ results.Slice, ok bool) {
	i := slices.IndexFunc(r.Slices(), func(slice results.Slice) bool { return s.Matches(&slice) })
	if i < 0 {
		return results.Slice{}, s == measure.Selector{}
	}
	return r.Slices()[i], true
}
