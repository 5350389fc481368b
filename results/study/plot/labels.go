package plot

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/plot/vg"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// A quantity is how figures print a flag.
type quantity struct {
	name, unit string
	series     string // the format of a value in a legend; "" for the name and the value
}

var quantities = map[string]quantity{
	"link-loss":         {"packet loss", "%", "%s%% loss"},
	"fault-loss":        {"packet loss of the fault", "%", "fault with %s%% loss"},
	trait.KillCountFlag: {name: "nodes killed", series: "%s killed"},
	"link-latency":      {name: "one-way delay"},
	"payload-size":      {name: "payload size", unit: "B"},
	"link-jitter":       {name: "jitter"},
	"number-nodes":      {name: "nodes", series: "%s nodes"},
	"number-clients":    {name: "clients", series: "%s clients"},
	"failure-timeout":   {name: "election timeout"},
	"region":            {name: "region of the clients", series: "from %s"},
	"client":            {name: "client", series: "%s"},
	"node":              {name: "node", series: "through %s"},
	"rate":              {"load", "ops/s", "%s ops/s"},
}

// percentFlags are the other flags whose numbers are percentages.
var percentFlags = []string{
	"link-duplicate", "link-corrupt", "link-reorder", "fault-duplicate", "fault-corrupt", "fault-reorder", "disk-share",
	"starve-cpu",
}

func quantityOf(axis string) quantity {
	name := strings.ReplaceAll(axis, "-", " ")
	if slices.Contains(percentFlags, axis) {
		return quantity{name, "%", name + " %s%%"}
	}
	return cmp.Or(quantities[axis], quantity{name: name})
}

func withUnit(label, unit string) string {
	if unit == "" {
		return label
	}
	return label + " (" + unit + ")"
}

// isDuration reports whether the value is a time with a unit.
func isDuration(value string) bool {
	_, err := time.ParseDuration(value)
	return err == nil && value != "0"
}

// measureAxis is the axis under which the user's names for measures are kept.
const measureAxis = "measure"

// A labelKey is one value of one axis.
type labelKey struct{ axis, value string }

// resolveLabels finds what each of the user's labels names. A bare value names a series before a column or a tick.
func (l *layout) resolveLabels() (warnings []string) {
	values := maps.Clone(l.varying)
	for _, m := range l.measures() {
		values[measureAxis] = append(values[measureAxis], m.Called())
	}
	l.labels = map[labelKey]string{}
	for _, given := range slices.Sorted(maps.Keys(l.Labels)) {
		if key, name, ok := l.splitLabel(values, given, l.Labels[given]); ok {
			l.labels[key] = name
		} else {
			warnings = append(warnings, fmt.Sprintf("the label for %q matches no series, column or value on x", given))
		}
	}
	return warnings
}

// splitLabel finds the value that given names. Both values and names may contain "=", so it moves parts from the end of
// given to the name until the rest is a value.
func (l *layout) splitLabel(values map[string][]string, given, name string) (labelKey, string, bool) {
	for {
		axes := []string{l.Color, measureAxis, l.Columns, l.X}
		value := given
		if axis, rest, ok := strings.Cut(strings.TrimPrefix(given, "--"), "="); ok && slices.Contains(axes, axis) {
			axes = []string{axis}
			value = rest
		}
		key, ok := findValue(values, axes, value)
		if !ok {
			key, ok = l.findRecorded(axes, value)
		}
		before, after, found := strings.CutLast(given, "=")
		if ok || !found {
			return key, name, ok
		}
		given = before
		name = after + "=" + name
	}
}

// findValue returns the first of the axes that has the value, in full or as a legend shortens it. A fault or a
// timeline may be written in any way that a run accepts.
func findValue(values map[string][]string, axes []string, value string) (labelKey, bool) {
	for _, axis := range axes {
		recorded := value
		if m, err := measure.Find(value); axis == measureAxis && err == nil {
			recorded = m.Called()
		}
		if axis == "fault" || axis == conditions.TimelineFlag {
			recorded = compare.Run{Axes: map[string]string{"fault": "timeline"}}.RecordedValue(axis, value)
		}
		for i, short := range compare.Legends(values[axis]) {
			full := values[axis][i]
			if short == value || full == recorded || strings.TrimSuffix(full, "%") == strings.TrimSuffix(value, "%") {
				return labelKey{axis, full}, true
			}
		}
	}
	return labelKey{}, false
}

// findRecorded returns the first of the axes on which a run has the value, as --where reads it.
func (l *layout) findRecorded(axes []string, value string) (labelKey, bool) {
	for _, axis := range axes {
		for _, recorded := range l.varying[axis] {
			runs := runsWith(l.runs, axis, recorded)
			if len(runs) > 0 && runs[0].RecordedValue(axis, value) == recorded {
				return labelKey{axis, recorded}, true
			}
		}
	}
	return labelKey{}, false
}

// seriesLabel returns what a legend or a column calls a value of an axis: "3 nodes".
func (l *layout) seriesLabel(axis, value string) string {
	if own, ok := l.labels[labelKey{axis, value}]; ok {
		return own
	}
	if value == "" {
		return l.blankLabel(l.runs, axis)
	}
	if i := slices.Index(l.varying[axis], value); i >= 0 {
		value = compare.Legend(l.varying[axis], i)
	}
	q := quantityOf(axis)
	switch {
	case isArgAxis(axis), axis == conditions.TimelineFlag, axis == nodeAxis && l.HasNodePanel():
		return value
	case q.series == "":
		return q.name + " " + value
	case value == "1" && q.unit == "" && strings.HasSuffix(q.name, "s"):
		return "1 " + strings.TrimSuffix(q.name, "s")
	}
	return fmt.Sprintf(q.series, strings.TrimSuffix(value, "%"))
}

// blankLabel returns the label of those runs that have no value on the axis.
func (l *layout) blankLabel(runs []compare.Run, axis string) string {
	if l.faulted && !hasFaults(runsWith(runs, axis, "")) {
		return "no fault"
	}
	return strings.ReplaceAll(axis, "-", " ") + " not set"
}

// tickLabel returns what the x axis calls a value. Its unit is in the label of the axis.
func (l *layout) tickLabel(x xScale, i int) string {
	if own, ok := l.labels[labelKey{l.X, x.values[i]}]; ok {
		return canvas.Fit(own, 400)
	}
	if x.values[i] == "" {
		return l.blankLabel(l.runs, l.X)
	}
	if x.numeric {
		_, perUnit := shownLabel(x.unit.Name, l.XLabel, 0)
		return canvas.Number(x.place(x.values[i]) / perUnit)
	}
	width := vg.Length(110)
	if l.X == conditions.TimelineFlag {
		width = 400
	}
	all := compare.Legends(x.values)
	return human.Elide(all[i], all, func(s string) bool { return canvas.TextStyle(canvas.Black).Width(s) <= width })
}

// measureLabel returns a measure's label, which mentions a fault only if some run had one.
func (l *layout) measureLabel(m measure.Measure) string {
	if own, ok := l.labels[labelKey{measureAxis, m.Called()}]; ok {
		return own
	}
	if !l.faulted {
		return strings.TrimSuffix(m.Label, " before the fault")
	}
	return m.Label
}

// yLabel returns the label of an axis that the measures share.
func (fr *frame) yLabel(all []measure.Measure) string {
	unit, _ := all[0].Axis(0) // one unit for a quantity, however large its values are
	if len(all) == 1 {
		return withUnit(fr.withSLO(fr.measureLabel(all[0]), all), unit)
	}
	if slices.ContainsFunc(all, func(m measure.Measure) bool { return m.Quantity != all[0].Quantity }) {
		return fr.withSLO(cmp.Or(unit, "count"), all)
	}
	return withUnit(fr.withSLO(all[0].Quantity, all), unit)
}
