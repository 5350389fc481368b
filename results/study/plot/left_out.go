package plot

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// absentCells returns the cells that have no run among the runs.
func absentCells(cells []plotspec.Cell, runs []compare.Run) (absent []plotspec.Cell) {
	seen := map[string]bool{}
	for _, r := range runs {
		seen[r.Dir] = true
	}
	for _, c := range cells {
		if !seen[c.Dir] {
			seen[c.Dir] = true
			absent = append(absent, c)
		}
	}
	return absent
}

// An omission is some runs that a figure leaves out for the same reasons.
type omission struct {
	reasons []string
	names   []string // the configuration of each run
}

const wholeRunSentence = "Without a fault, the value is that of the whole run."

// maxNamed is the number of configurations that a note names. The caption also lists all.
const maxNamed = 4

// noteOmissions says which runs the figure leaves out, and for which it shows the whole run in place of a phase.
func (r *runNotes) noteOmissions() {
	for _, o := range r.omissions() {
		var names []string
		seen := map[string]bool{}
		for _, name := range o.names {
			if !seen[name] {
				seen[name] = true
				names = append(names, name)
			}
		}
		note := func(list string) string {
			runs := human.CountOf(len(o.names), "run")
			return fmt.Sprintf("Left out: %s of %s (%s).", runs, list, strings.Join(o.reasons, ", "))
		}
		if len(names) > maxNamed {
			r.explain(note(strings.Join(names, "; ")))
		}
		r.notes = append(r.notes, note(listSome(names)))
	}
	showsWholeRun := func(run compare.Run) bool {
		return slices.ContainsFunc(r.measures(), func(m measure.Measure) bool { return isWholeRun(run, m) })
	}
	if slices.ContainsFunc(r.group.runs, showsWholeRun) {
		r.explain(wholeRunSentence)
	}
	r.notePooling()
}

// notePooling says if a measure of the phase "during" also covers the healthy time between faults.
func (r *runNotes) notePooling() {
	for _, m := range r.measures() {
		if worst := m.ByFault(); worst != "" && slices.ContainsFunc(r.group.runs, compare.Run.PoolsFaults) {
			r.notes = append(r.notes,
				"This pools all faults and the time between them; "+worst+" shows the worst fault.")
			return
		}
	}
}

func (r *runNotes) omissions() (all []omission) {
	add := func(why string, names []string) {
		i := slices.IndexFunc(all, func(o omission) bool { return slices.Equal(o.names, names) })
		if i < 0 && len(names) > 0 {
			all = append(all, omission{[]string{why}, names})
		} else if i >= 0 && !slices.Contains(all[i].reasons, why) {
			all[i].reasons = append(all[i].reasons, why)
		}
	}
	byReason := map[string][]string{}
	belongs := map[string]bool{}
	for _, c := range r.absent {
		if _, known := belongs[c.Name]; !known { // it parses flags, which is too slow for each of many repeats
			belongs[c.Name] = r.wouldShow(c)
		}
		if belongs[c.Name] {
			byReason[c.Why] = append(byReason[c.Why], c.Name)
		}
	}
	for _, why := range slices.Sorted(maps.Keys(byReason)) {
		add(why, byReason[why])
	}
	add("no colour is left", r.namesOf(func(run compare.Run) bool {
		lacks := func(axis string) bool { return !slices.Contains(r.valuesOr(axis), valueOf(run, axis)) }
		return lacks(r.Color) || (r.Has(plotspec.CDF) && !r.OverTime() && lacks(r.X))
	}))
	for _, m := range r.runMeasures() {
		lacksValue := func(run compare.Run) bool { _, ok := run.Values[m.Name]; return !ok }
		hasTooFew := func(run compare.Run) bool { return run.Few[m.Name] > 0 }
		add("too few operations for "+m.Called(), r.namesOf(hasTooFew))
		if len(readingsOf(r.group.runs, m)) > 0 { // otherwise the figure does not show the measure
			add("no "+m.Called(), r.namesOf(func(run compare.Run) bool { return lacksValue(run) && !hasTooFew(run) }))
		}
	}
	return all
}

// namesOf returns the configuration of each selected run, by its values on the figure's axes.
func (r *runNotes) namesOf(selected func(compare.Run) bool) (names []string) {
	for _, run := range r.group.runs {
		if !selected(run) {
			continue
		}
		var parts []string
		for _, axis := range slices.Compact([]string{r.Columns, r.Color, r.X}) {
			if value := valueOf(run, axis); value != "" {
				parts = append(parts, r.seriesLabel(axis, value))
			}
		}
		isFaultNamed := r.isUsed("fault") || r.isUsed(plotspec.NameAxis) || r.varying["fault"] == nil
		if parts == nil || !isFaultNamed {
			parts = append(parts, run.Axes["fault"])
		}
		names = append(names, strings.Join(parts, " "))
	}
	return names
}

// wouldShow reports whether the cell's run would be in the figure. If no figure has its values, every figure names it.
func (r *runNotes) wouldShow(c plotspec.Cell) bool {
	like := r.group.runs[0]
	for axis, wanted := range r.Where {
		value, isSet := c.Values[axis]
		if axis == plotspec.NameAxis {
			value = c.Name
			isSet = true
		}
		matches := func(v string) bool { return like.RecordedValue(axis, v) == like.RecordedValue(axis, value) }
		if isSet && !wanted.Admits(matches) {
			return false
		}
	}
	return !slices.ContainsFunc(r.groupAxes, func(axis string) bool {
		value := like.RecordedValue(axis, c.Values[axis])
		return c.Values[axis] != "" && value != valueOf(like, axis) && slices.Contains(r.varying[axis], value)
	})
}
