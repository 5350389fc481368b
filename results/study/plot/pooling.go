package plot

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// withoutIdentical returns the runs without those simulated ones that repeat an earlier one: they have its plan, seed
// and values. copies counts them by the directory of the run that stays.
func withoutIdentical(runs []compare.Run) (distinct []compare.Run, copies map[string]int) {
	copies = map[string]int{}
	bySeed := map[uint64][]int{} // indexes of distinct
	for _, r := range runs {
		isSame := func(i int) bool {
			return maps.Equal(distinct[i].Axes, r.Axes) && maps.Equal(distinct[i].Values, r.Values)
		}
		if r.Axes[compare.VersionAxis] == results.Simulated {
			if k := slices.IndexFunc(bySeed[r.Seed], isSame); k >= 0 {
				copies[distinct[bySeed[r.Seed][k]].Dir]++
				continue
			}
			bySeed[r.Seed] = append(bySeed[r.Seed], len(distinct))
		}
		distinct = append(distinct, r)
	}
	return distinct, copies
}

// noteIdentical says how many runs the figure leaves out because they repeat one of its own.
func (r *runNotes) noteIdentical() {
	n := 0
	for _, run := range compare.WholeRuns(r.group.runs) {
		n += r.copies[run.Dir]
	}
	if n > 0 {
		r.note("Left out: " + human.CountOf(n, "run") + " (identical simulations count once).")
		r.warnings = append(r.warnings, "identical simulated runs count once; give each matrix its own --seed")
	}
}

// fabricKey is the fabric in Run.Where. Its default depends on a run's links, so a difference says nothing about the
// machine. The caption names it.
const fabricKey = "links' backend"

// noteMachines warns if the runs differ in their machine or software. The caption names no machine, because a paper may
// have to be anonymous.
func (r *runNotes) noteMachines() {
	counts := map[string]map[string]int{} // by property and value
	for _, run := range compare.WholeRuns(r.group.runs) {
		for name, value := range run.Where {
			if counts[name] == nil {
				counts[name] = map[string]int{}
			}
			counts[name][value]++
		}
	}
	var names []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		if name == fabricKey || len(counts[name]) < 2 {
			continue
		}
		var parts []string
		for _, value := range slices.SortedFunc(maps.Keys(counts[name]), compare.Natural) {
			parts = append(parts, value+" in "+human.CountOf(counts[name][value], "run"))
		}
		names = append(names, "the "+strings.Replace(name, "reckon", "version of reckon", 1))
		r.warnings = append(r.warnings, fmt.Sprintf("%s is %s", names[len(names)-1], listSome(parts)))
	}
	if len(names) > 0 {
		r.note("Warning: the runs differ in " + strings.Join(names, ", ") + ".")
	}
}

// listSome joins the first maxNamed items, and counts the others.
func listSome(items []string) string {
	if more := len(items) - maxNamed; more > 0 {
		return fmt.Sprintf("%s; and %d more", strings.Join(items[:maxNamed], "; "), more)
	}
	return strings.Join(items, "; ")
}
