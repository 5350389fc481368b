package canvas

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// slantedSpacing is the least distance between ticks whose labels are slanted.
const slantedSpacing = vg.Length(12)

// hideLabels takes the text from an axis that another plot labels. Its range must be set. Grid lines stay.
func hideLabels(a *plot.Axis) {
	ticks := slices.Clone(a.Tick.Marker.Ticks(a.Min, a.Max))
	for i := range ticks {
		if ticks[i].Label != "" { // a tick without a label is a minor one, which has no grid line
			ticks[i].Label = " "
		}
	}
	a.Label.Text = ""
	a.Tick.Marker = plot.ConstantTicks(ticks)
	a.Tick.Label.Font.Size = 1
}

// visibleTicks returns the ticks within the range of the axis.
func visibleTicks(a *plot.Axis) []plot.Tick {
	return slices.DeleteFunc(slices.Clone(a.Tick.Marker.Ticks(a.Min, a.Max)), func(t plot.Tick) bool {
		return math.Abs(a.Norm(t.Value)-0.5) > 0.5+1e-9
	})
}

// isName reports whether the tick's label says more than its value, so that readers cannot infer it.
func isName(t plot.Tick) bool { return t.Label != "" && t.Label != Number(t.Value) }

// fitY removes labels from a y axis until none overlap. It returns the names among them.
func fitY(a *plot.Axis, length vg.Length) (dropped []string) {
	return thin(a, visibleTicks(a), length, func(string) vg.Length { return TextSize })
}

// fitX is fitY for an x axis, left of which a margin is free. Names are wrapped, or else slanted or upright.
func fitX(a *plot.Axis, length, margin vg.Length) (dropped []string) {
	ticks := visibleTicks(a)
	at := func(t plot.Tick) vg.Length { return length * vg.Length(a.Norm(t.Value)) }
	wrapped := slices.Clone(ticks)
	canWrap := true
	canSlant := true
	for i, t := range ticks {
		if !isName(t) {
			continue
		}
		room := 2 * (min(at(t), length-at(t)) + PaperMargin)
		for k, other := range ticks {
			if k != i && isName(other) {
				room = min(room, max(at(t)-at(other), at(other)-at(t)))
			}
		}
		lines, whole := wrapToWidth(t.Label, TextSize, room-2.5)
		wrapped[i].Label = strings.Join(lines, "\n")
		canWrap = canWrap && whole && len(lines) <= 3
		canSlant = canSlant && room >= slantedSpacing && a.Tick.Label.Width(t.Label)/math.Sqrt2 < at(t)+margin-3
	}
	label := &a.Tick.Label
	switch {
	case canWrap:
		return thin(a, wrapped, length, func(text string) vg.Length { return label.Width(text) + 2 })
	case canSlant:
		label.Rotation = math.Pi / 4
		label.XAlign = draw.XRight
		label.YAlign = draw.YTop
		return thin(a, ticks, length, func(string) vg.Length { return slantedSpacing })
	}
	label.Rotation = math.Pi / 2
	label.XAlign = draw.XRight
	label.YAlign = draw.YCenter
	return thin(a, ticks, length, func(string) vg.Length { return TextSize })
}

// thin gives the axis the ticks, without each label that would overlap a more important one. Names come first, and
// then the decades of a logarithmic axis. It returns the names that it left out.
func thin(a *plot.Axis, ticks []plot.Tick, length vg.Length, extent func(label string) vg.Length) (dropped []string) {
	_, isLog := a.Scale.(*LogScale)
	rank := func(t plot.Tick) int {
		switch {
		case isName(t):
			return 0
		case isLog && strings.Trim(t.Label, "0.") == "1":
			return 1
		}
		return 2
	}
	slices.SortStableFunc(ticks, func(s, t plot.Tick) int { return cmp.Compare(rank(s), rank(t)) })
	for i, t := range ticks {
		overlaps := func(kept plot.Tick) bool {
			distance := length * vg.Length(math.Abs(a.Norm(t.Value)-a.Norm(kept.Value)))
			return kept.Label != "" && distance < (extent(t.Label)+extent(kept.Label))/2
		}
		if t.Label != "" && slices.ContainsFunc(ticks[:i], overlaps) {
			if ticks[i].Label = ""; isName(t) {
				dropped = append(dropped, t.Label)
			}
		}
	}
	a.Tick.Marker = plot.ConstantTicks(ticks)
	return dropped
}

// overhang returns how far the labels of an x axis reach beyond its ends.
func overhang(a *plot.Axis, length vg.Length) (left, right vg.Length) {
	for _, t := range visibleTicks(a) {
		at := length * vg.Length(a.Norm(t.Value))
		box := a.Tick.Label.Rectangle(t.Label)
		left = max(left, -at-box.Min.X)
		right = max(right, at+box.Max.X-length)
	}
	return left, right
}
