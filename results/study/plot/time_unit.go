package plot

import (
	"cmp"
	"regexp"
	"strings"

	"gonum.org/v1/plot"

	"github.com/reckon-bench/reckon/results/show/canvas"
)

// timeUnits has the length of each unit that a label may name, in seconds.
var timeUnits = map[string]float64{
	"µs": 1e-6, "μs": 1e-6, "us": 1e-6, "microseconds": 1e-6,
	"ms": 1e-3, "msec": 1e-3, "milliseconds": 1e-3,
	"s": 1, "sec": 1, "secs": 1, "seconds": 1,
	"min": 60, "minutes": 60,
	"h": 3600, "hours": 3600,
}

// unitPattern finds the words of a label that may be its unit: "Outage (s)", "Outage [s, log scale]", "Outage in s",
// "Outage, s", "Outage / s" or "Seconds".
var unitPattern = regexp.MustCompile(`[(\[]\s*(\pL+)\s*(?:[)\]]|, log)|(?:^|\bin |, | / )(\pL+)\s*(?:$|\(log|, log)`)

// timeUnitOf returns the length in seconds of the unit that a label names, or 0 if it names no unit of time.
// Of several, the last one counts.
func timeUnitOf(label string) (seconds float64) {
	for _, m := range unitPattern.FindAllStringSubmatch(strings.ToLower(label), -1) {
		seconds = cmp.Or(timeUnits[m[1]+m[2]], seconds)
	}
	return seconds
}

// shownLabel returns the label of an axis that ends at most, and how many of its values make one unit of that label.
// usual is the label in the values' own unit, and given is the user's or "". An axis of time takes the unit that the
// user's label names. Without such a label, an axis that goes beyond a second is in seconds.
func shownLabel(usual, given string, most float64) (label string, perUnit float64) {
	own := timeUnitOf(usual)
	switch {
	case own > 0 && timeUnitOf(given) > 0:
		return given, timeUnitOf(given) / own
	case own == timeUnits["ms"] && given == "" && most > 1e3:
		i := strings.LastIndex(usual, "ms")
		return usual[:i] + usual[i+1:], 1e3
	}
	return cmp.Or(given, usual), 1
}

// convertTicks gives the axis round ticks in another unit. Its values and limits keep theirs.
func convertTicks(a *plot.Axis, perUnit float64) {
	if perUnit == 1 {
		return
	}
	marker := a.Tick.Marker
	a.Tick.Marker = plot.TickerFunc(func(low, high float64) (ticks []plot.Tick) {
		for _, t := range marker.Ticks(low/perUnit, high/perUnit) {
			ticks = append(ticks, plot.Tick{Value: t.Value * perUnit, Label: t.Label})
		}
		return ticks
	})
}

// aboveKey returns the key of the values above the next panel's axis, which ends at most.
func (fr *frame) aboveKey(usualLabel string, most float64) string {
	_, perUnit := shownLabel(usualLabel, fr.y.Label, most)
	return "above " + canvas.Number(most/perUnit)
}
