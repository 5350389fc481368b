package plot

import (
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// amountOf returns a value of a flag as a number: a time in seconds, a size in bytes, or a rate in bits a second.
func amountOf(value string) float64 {
	amount, ok := compare.Size(value)
	if !ok {
		amount, _ = plotspec.ParseQuantity(value)
	}
	return amount
}

// isAmount reports whether the value is a number, a time, a size or a rate.
func isAmount(value string) bool {
	_, isNumber := compare.Size(value)
	_, units := plotspec.ParseQuantity(value)
	return isNumber || units != nil
}

// logSpread is the ratio of the largest size or rate to the smallest from which their axis is logarithmic.
const logSpread = 50

// chooseUnit sets the unit of the x axis if its values are times, sizes or rates.
func (l *layout) chooseUnit() {
	values := l.varying[l.X]
	if allNumbers(values) {
		if slices.ContainsFunc(values, isDuration) {
			l.xUnit = l.timeUnit()
		}
		return
	}
	if l.xMeasure != nil || l.OnlyCDF() || l.Has(plotspec.Verification) { // x does not place the values
		return
	}
	var amounts []float64
	var units []plotspec.Unit
	for _, v := range values {
		amount, ofKind := plotspec.ParseQuantity(v)
		if ofKind == nil {
			return
		}
		amounts = append(amounts, amount)
		units = ofKind
	}
	least := slices.Min(amounts)
	most := slices.Max(amounts)
	l.xUnit = units[0]
	for _, u := range units {
		if !slices.ContainsFunc(amounts, func(a float64) bool { return 0 < a && a < u.Size }) {
			l.xUnit = u
		}
	}
	if least > 0 && most >= logSpread*least && !l.XLimits.Given() {
		l.LogX = true
	}
}

// timeUnit returns seconds if the matrix file, or else the record, has a time on x in seconds or a larger unit. The
// user's own limits are in milliseconds, and so is a label that names no other unit.
func (l *layout) timeUnit() plotspec.Unit {
	var times []string
	for _, c := range l.Cells {
		if isDuration(c.Values[l.X]) {
			times = append(times, c.Values[l.X])
		}
	}
	if len(times) == 0 {
		times = l.varying[l.X]
	}
	isInSeconds := func(v string) bool {
		unit := v[strings.LastIndexAny(v, "0123456789")+1:]
		return amountOf(v) != 0 && slices.Contains([]string{"s", "m", "h"}, unit)
	}
	if l.XLabel == "" && !l.XLimits.Given() && slices.ContainsFunc(times, isInSeconds) {
		return plotspec.Unit{Name: "s", Size: 1}
	}
	return plotspec.Unit{Name: "ms", Size: 1e-3}
}
