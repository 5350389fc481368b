package plot

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// An xScale places the values of x: numbers by their size, and names side by side.
type xScale struct {
	values   []string
	numeric  bool
	unit     plotspec.Unit      // zero for bare numbers and names
	measured map[string]float64 // where each value stands if a measure is on x
	// firstInvalid is the index from which the names have only invalid runs; 0 if no names stand apart.
	firstInvalid int
}

// xScale returns the scale of the values that the runs have. Bars stand side by side, even for numbers. Names whose
// runs were all invalid come last, because their numbers do not describe a working system.
func (l *layout) xScale(runs []compare.Run) xScale {
	values := present(runs, l.X, l.varying[l.X])
	if len(values) == 0 { // all runs are horizontal lines
		values = slices.Clone(l.varying[l.X])
	}
	x := xScale{values: values, numeric: l.numericX()}
	if x.numeric {
		x.unit = l.xUnit
	}
	working := present(slices.DeleteFunc(slices.Clone(runs), isInvalid), l.X, values)
	if len(working) < len(values) && !x.numeric && !allNumbers(values) {
		invalid := slices.DeleteFunc(values, func(v string) bool { return slices.Contains(working, v) })
		x.values = append(working, invalid...)
		x.firstInvalid = len(working)
	}
	return x
}

// A divider is a vertical line at a place on x.
type divider float64

func (d divider) Plot(c draw.Canvas, p *plot.Plot) {
	x, _ := p.Transforms(&c)
	line := draw.LineStyle{Color: canvas.Dark, Width: 0.7, Dashes: canvas.Dashes}
	c.StrokeLine2(line, x(float64(d)), c.Min.Y, x(float64(d)), c.Max.Y)
}

// lacksPlace reports whether the value is that of runs which do not take the flag on x.
func (x xScale) lacksPlace(value string) bool {
	return x.measured == nil && !slices.Contains(x.values, value)
}

func (x xScale) place(value string) float64 {
	if x.measured != nil {
		return x.measured[value]
	}
	if !x.numeric {
		return float64(slices.Index(x.values, value))
	}
	return stats.Round(amountOf(value)/cmp.Or(x.unit.Size, 1), 9) // a value at a limit must stay within it
}

// present returns those of an axis's values that some run has.
func present(runs []compare.Run, axis string, values []string) []string {
	has := map[string]bool{}
	for i := range runs {
		has[valueOf(runs[i], axis)] = true
	}
	return slices.DeleteFunc(slices.Clone(values), func(v string) bool { return !has[v] })
}

// runsByValue returns the result of runsWith for every value, in one pass.
func runsByValue(runs []compare.Run, axis string) map[string][]compare.Run {
	byValue := map[string][]compare.Run{}
	for _, r := range runs {
		v := valueOf(r, axis)
		byValue[v] = append(byValue[v], r)
	}
	return byValue
}

// setX sets a plot's x axis, with a tick for each value.
func (l *layout) setX(a *plot.Axis, x xScale) {
	a.Min = -0.6
	a.Max = float64(len(x.values)) - 0.4
	if x.numeric {
		a.Min = math.Inf(1)
		a.Max = math.Inf(-1)
		for _, v := range x.values {
			a.Min, a.Max = min(a.Min, x.place(v)), max(a.Max, x.place(v))
		}
		if l.LogX {
			margin := max(math.Pow(a.Max/a.Min, 0.05), 1.01)
			a.Scale, a.Min, a.Max = &canvas.LogScale{}, a.Min/margin, a.Max*margin
		} else {
			margin := cmp.Or(0.05*(a.Max-a.Min), 1)
			a.Min, a.Max = a.Min-margin, a.Max+margin
		}
		if l.XLimits.Given() {
			a.Min = l.XLimits.Low
			a.Max = l.XLimits.High
		}
	}
	var ticks plot.ConstantTicks
	for i, v := range x.values {
		ticks = append(ticks, plot.Tick{Value: x.place(v), Label: l.tickLabel(x, i)})
	}
	a.Tick.Marker = ticks
	q := l.xQuantity()
	a.Label.Text = cmp.Or(l.XLabel, withUnit(q.name, cmp.Or(x.unit.Name, q.unit)))
	if x.numeric && !allNumbers(x.values) && l.XLabel != "" && !strings.Contains(l.XLabel, x.unit.Name) {
		a.Label.Text = withUnit(l.XLabel, x.unit.Name) // the values choose the unit of a size or a rate
	}
}

// xQuantity returns how the x axis prints its argument or flag.
func (l *layout) xQuantity() quantity {
	q := quantityOf(l.X)
	if l.X == nodeAxis && l.byRole() {
		q.name = "role of the node"
	}
	if l.X == plotspec.NameAxis {
		q.name = "configuration"
	}
	return q
}

// setY sets the y axis of the next panel, whose values are those of the figures.
func (fr *frame) setY(a *plot.Axis, all []*figure) {
	least := math.Inf(1)
	low := math.Inf(1)
	high := 0.0
	for _, f := range all {
		for p := range f.points() {
			for _, v := range p.values {
				least = min(least, v)
				if v > 0 && !math.IsInf(v, 0) {
					low = min(low, v)
					high = max(high, v)
				}
			}
		}
	}
	fr.scaleY(a, least, low, high)
}

// belowAxisNote explains a figure that has values below its limits, or 0 on a logarithmic axis.
const belowAxisNote = "Values below the y axis are drawn at its lower end."

// scaleY makes the axis of the next panel cover the positive values from low to high. high is 0 if there are none.
// least is the lowest of all values.
func (fr *frame) scaleY(a *plot.Axis, least, low, high float64) {
	if high == 0 {
		low = 1
		high = 1
	}
	if fr.y.Log {
		canvas.LogAxis(a, low/1.05, high*1.05)
	} else {
		canvas.LinearAxis(a, 0, high*1.12, 5)
	}
	if fr.y.Limits.Given() {
		a.Min = fr.y.Limits.Low
		a.Max = fr.y.Limits.High
	}
	if least < a.Min {
		fr.explain(belowAxisNote)
	}
}

// setContinuousX sets an axis of times or of measured values, which range from low to high.
func (l *layout) setContinuousX(a *plot.Axis, low, high float64, label string) {
	canvas.LinearAxis(a, 0, cmp.Or(high, 1), 4)
	if l.Columns == "" {
		a.Tick.Marker = canvas.LinearTicks{N: 6}
	}
	if l.LogX {
		canvas.LogAxis(a, min(low, a.Max), a.Max)
	}
	if l.XLimits.Given() {
		a.Min = l.XLimits.Low
		a.Max = l.XLimits.High
	}
	label, perUnit := shownLabel(label, l.XLabel, a.Max)
	a.Label.Text = label
	convertTicks(a, perUnit)
}
