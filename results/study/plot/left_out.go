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
func (s *sheet) noteOmissions() {
	for _, o := range s.omissions() {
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
			s.explain(note(strings.Join(names, "; ")))
		}
		s.notes = append(s.notes, note(listSome(names)))
	}
	showsWholeRun := func(r compare.Run) bool {
		return slices.ContainsFunc(s.measures(), func(m measure.Measure) bool { return isWholeRun(r, m) })
	}
	if slices.ContainsFunc(s.group.runs, showsWholeRun) {
		s.explain(wholeRunSentence)
	}
	s.notePooling()
}

// notePooling says if a measure of the phase "during" also covers the healthy time between faults.
func (s *sheet) notePooling() {
	for _, m := range s.measures() {
		if worst := m.ByFault(); worst != "" && slices.ContainsFunc(s.group.runs, compare.Run.PoolsFaults) {
			s.notes = append(s.notes,
				"This pools all faults and the time between them; "+worst+" shows the worst fault.")
			return
		}
	}
}

func (s *sheet) omissions() (all []omission) {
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
	for _, c := range s.absent {
		if _, known := belongs[c.Name]; !known { // it parses flags, which is too slow for each of many repeats
			belongs[c.Name] = s.wouldShow(c)
		}
		if belongs[c.Name] {
			byReason[c.Why] = append(byReason[c.Why], c.Name)
		}
	}
	for _, why := range slices.Sorted(maps.Keys(byReason)) {
		add(why, byReason[why])
	}
	add("no colour is left", s.namesOf(func(r compare.Run) bool {
		lacks := func(axis string) bool { return !slices.Contains(s.valuesOr(axis), valueOf(r, axis)) }
		return lacks(s.Color) || (s.Has(plotspec.CDF) && !s.OverTime() && lacks(s.X))
	}))
	for _, m := range s.runMeasures() {
		lacksValue := func(r compare.Run) bool { _, ok := r.Values[m.Name]; return !ok }
		hasTooFew := func(r compare.Run) bool { return r.Few[m.Name] > 0 }
		add("too few operations for "+m.Called(), s.namesOf(hasTooFew))
		if len(readingsOf(s.group.runs, m)) > 0 { // otherwise the figure does not show the measure
			add("no "+m.Called(), s.namesOf(func(r compare.Run) bool { return lacksValue(r) && !hasTooFew(r) }))
		}
	}
	return all
}

// namesOf returns the configuration of each selected run, by its values on the figure's axes.
func (s *sheet) namesOf(selected func(compare.Run) bool) (names []string) {
	for _, r := range s.group.runs {
		if !selected(r) {
			continue
		}
		var parts []string
		for _, axis := range slices.Compact([]string{s.Columns, s.Color, s.X}) {
			if value := valueOf(r, axis); value != "" {
				parts = append(parts, s.seriesLabel(axis, value))
			}
		}
		isFaultNamed := s.isUsed("fault") || s.isUsed(plotspec.NameAxis) || s.varying["fault"] == nil
		if parts == nil || !isFaultNamed {
			parts = append(parts, r.Axes["fault"])
		}
		names = append(names, strings.Join(parts, " "))
	}
	return names
}

// wouldShow reports whether the cell's run would be in the figure. If no figure has its values, every figure names it.
func (s *sheet) wouldShow(c plotspec.Cell) bool {
	like := s.group.runs[0]
	for axis, wanted := range s.Where {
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
	return !slices.ContainsFunc(s.groupAxes, func(axis string) bool {
		value := like.RecordedValue(axis, c.Values[axis])
		return c.Values[axis] != "" && value != valueOf(like, axis) && slices.Contains(s.varying[axis], value)
	})
}
