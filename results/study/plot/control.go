package plot

import (
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// fillControls gives the runs without a fault the values of their whole run, for measures of a fault's phases.
func (r *runNotes) fillControls() {
	if !r.faulted {
		return
	}
	runs := slices.Clone(r.group.runs)
	for i := range runs {
		run := &runs[i]
		for _, m := range r.runMeasures() {
			whole, isControl := plotspec.WholeRun(m, run.Axes["fault"])
			if _, has := run.Values[m.Name]; isControl && !has {
				run.Values = withCopy(run.Values, whole.Name, m.Name)
				run.Few = withCopy(run.Few, whole.Name, m.Name)
				run.Marked = withCopy(run.Marked, whole.Name, m.Name)
				run.Unanswered = withCopy(run.Unanswered, whole.Name, m.Name)
			}
		}
	}
	r.group = &group{r.group.name, runs}
}

// withCopy returns a map that has the value of one key under another too. It does not change m.
func withCopy[V any](m map[string]V, from, to string) map[string]V {
	if v, ok := m[from]; ok {
		m = maps.Clone(m)
		m[to] = v
	}
	return m
}

// isWholeRun reports whether the run's value is that of the whole run, although the measure is of a phase.
func isWholeRun(r compare.Run, m measure.Measure) bool {
	whole, isControl := plotspec.WholeRun(m, r.Axes["fault"])
	v, has := r.Values[m.Name]
	return isControl && has && v == r.Values[whole.Name]
}

// withBlank returns the values of an axis after "", which stands for the runs that do not take that flag.
func withBlank(values []string) []string {
	if slices.Contains(values, "") {
		return values
	}
	return append([]string{""}, values...)
}

// addBlankValues gives the runs that do not take the flag of an axis a colour, a column or a bar, if there is room. On
// the x axis of measures, they are horizontal lines instead.
func (l *layout) addBlankValues() {
	add := func(axis string, hasColours bool) {
		values := l.varying[axis]
		hasRoom := !hasColours || len(values) < mostColours
		if axis != "" && hasRoom && !slices.Contains(values, "") && len(runsWith(l.runs, axis, "")) > 0 {
			l.varying[axis] = append(values, "")
		}
	}
	add(l.Color, true)
	add(l.Columns, false)
	if !l.OverTime() && (l.Has(plotspec.CDF) || l.Has(plotspec.Verification)) {
		add(l.X, l.Has(plotspec.CDF))
	}
}

// shareControls adds the runs without a fault to each figure that they are the control of. A figure of nothing but
// such runs is then left out.
func (l *layout) shareControls() {
	isReplaced := map[*group]bool{}
	for _, control := range l.groups {
		if hasFaults(control.runs) {
			continue
		}
		var sharing []*group
		for _, g := range l.groups {
			if hasFaults(g.runs) && l.isControlOf(control.runs[0], g) {
				g.runs, sharing = slices.Concat(g.runs, control.runs), append(sharing, g)
			}
		}
		if len(sharing) == 1 && control.name == "" { // its files have the name that the user gave
			control.runs = sharing[0].runs
			isReplaced[sharing[0]] = true
		} else {
			isReplaced[control] = len(sharing) > 0
		}
	}
	l.groups = slices.DeleteFunc(l.groups, func(g *group) bool { return isReplaced[g] })
}

// isControlOf reports whether the run differs from the group only by its fault, and the figure can tell them apart.
func (l *layout) isControlOf(r compare.Run, g *group) bool {
	isOfFault := func(axis string) bool {
		_, takes := r.Axes["--"+axis]
		return axis == "fault" || (valueOf(r, axis) == "" && (!takes || axis == "fault-target"))
	}
	differs := func(axis string) bool { return !isOfFault(axis) && valueOf(r, axis) != valueOf(g.runs[0], axis) }
	tellsApart := func(axis string) bool {
		return isOfFault(axis) && len(runsWith(g.runs, axis, valueOf(r, axis))) == 0
	}
	return !slices.ContainsFunc(l.groupAxes, differs) &&
		slices.ContainsFunc([]string{l.X, l.Color, l.Columns}, tellsApart)
}
