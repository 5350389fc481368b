package plot

import (
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// runNotes says which runs a sheet shows, and what limits their comparison.
type runNotes struct{ *frame }

// explainRuns says what a reader must know about the load, and about the roles of nodes.
func (r *runNotes) explainRuns() {
	if slices.ContainsFunc(r.group.runs, isClosedLoop) {
		r.explain("A closed loop hides latency, because it sends next to nothing while the store is stalled.")
	}
	var injections []int
	for _, run := range r.group.runs {
		if n := len(run.Recoveries); n > 0 {
			injections = append(injections, n)
		}
	}
	isSlowest := func(m measure.Measure) bool {
		return m.Name == measure.TimeToRecover && m.Short != measure.EachRecovery
	}
	if len(injections) > 0 && slices.Max(injections) > 1 && slices.ContainsFunc(r.measures(), isSlowest) {
		r.explain("A run's time to recover is the slowest of " + rangeText(injections, human.Count) + " injections.")
	}
	if r.byRole() {
		r.explain("Nodes are named by their role, because the leader or the fault's target differs between repeats.")
	}
}

// noteConditions adds a warning if the figure's configurations differ in more than their arguments and flags.
func (r *runNotes) noteConditions() {
	axes := slices.DeleteFunc(slices.Sorted(maps.Keys(r.varying)), plotspec.IsSliceAxis)
	var rows [][]compare.Run
	for _, g := range groups(compare.WholeRuns(r.group.runs), axes) {
		rows = append(rows, g.runs)
	}
	if warning := conditions.Caveat(rows); warning != "" {
		r.notes = append(r.notes, "Warning: "+warning+".")
	}
	r.noteMachines()
}

// noteUncertainValues warns if a value of the figure is unclear.
func (r *runNotes) noteUncertainValues() {
	for _, m := range r.measures() {
		isUnclear := func(run compare.Run) bool { return run.Reading(m).State == measure.Unclear }
		if slices.ContainsFunc(r.group.runs, isUnclear) {
			r.notes = append(r.notes, "Warning: the record does not settle the "+m.Title()+" of some runs.")
			return
		}
	}
}
