package figure

import (
	"cmp"
	"image/color"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// A lane takes up to this many rows to make room for labels. Only bars that overlap get further rows.
const (
	faultLabelRows  = 4
	outageLabelRows = 2
)

// maxBarRows bounds the rows of a lane. The bars that do not fit are counted in one more row.
const maxBarRows = 10

// axisWidth is about the length of the time axis on a page.
const axisWidth = vg.Length(440)

// An interval is a bar in the lane of faults or of outages. Times are seconds since the load started.
type interval struct {
	from, to float64
	labels   []string // the most detailed first; the first that fits is drawn
}

func (i interval) shortestLabel() string { return i.labels[len(i.labels)-1] }

// An intervalRow is one row of a lane, in the order of time.
type intervalRow struct {
	fill, ink color.Color
	bars      []interval
}

const faultLane = "faults"

// faultPanel has a lane each for the faults, the outages that clients saw, the crashes of nodes, and the disturbances
// of the machine.
func (v *view) faultPanel() *canvas.Panel {
	var (
		names []string
		rows  intervalRows
		read  []canvas.Readout
	)
	add := func(name string, bars []interval, labelRows int, fill, ink color.Color) {
		first := len(rows)
		for _, row := range packRows(bars, v.end, labelRows) {
			heading := unlabelledRepeats(row, v.end)
			if heading != "" && name == faultLane {
				rows = append(rows, intervalRow{canvas.White, canvas.Black, []interval{{0, v.end, []string{heading}}}})
			}
			rows = append(rows, intervalRow{fill, ink, row})
		}
		names = append(names, make([]string, len(rows)-first)...)
		if len(rows) > first {
			names[first] = name
		}
		r := canvas.Readout{Name: name}
		for _, b := range bars {
			r.Spans = append(r.Spans, canvas.TimedText{From: b.from, To: b.to, Text: b.labels[0]})
		}
		read = append(read, r)
	}
	if v.s.Warmup > 0 {
		add("load", []interval{{0, v.s.Warmup, []string{"warm-up"}}}, 1, warmupShade, canvas.Black)
	}
	add(faultLane, v.faultIntervals(), faultLabelRows, canvas.Grey, canvas.White)
	add("outages", outageIntervals(v.s), outageLabelRows, canvas.Vermilion, canvas.OnPale)
	add("crashes", v.crashIntervals(), 1, canvas.Red, canvas.White)
	add("machine", disturbanceIntervals(v.s), 1, canvas.Pale(canvas.Blue), canvas.Black)
	if len(rows) == 0 {
		return nil
	}
	unshaded := view{end: v.end} // shades and lines would cross the labels
	return unshaded.lanePanel("", names, canvas.Part{Plotter: rows, Read: read}, nil)
}

// faultIntervals returns the faults that were injected and the commands that were typed on hosts.
func (v *view) faultIntervals() (bars []interval) {
	const maxLabel = 80 // characters
	for _, i := range v.s.Injected() {
		k := v.s.Injections[i]
		b := interval{from: *k.Acted, to: v.end}
		if k.Healed != nil {
			b.to = *k.Healed
		}
		for _, label := range headline.FaultLabels(&v.s, k) {
			b.labels = append(b.labels, canvas.OneLine(label, maxLabel))
		}
		bars = append(bars, b)
	}
	for _, t := range v.s.Typed {
		if t.At+t.Took >= 0 && t.At <= v.end {
			label := t.Host + ": " + canvas.OneLine(t.Command, maxLabel)
			bars = append(bars, interval{t.At, t.At + t.Took, []string{label, t.Host}})
		}
	}
	return bars
}

// crashIntervals returns one bar from the first to the last crash in the load, or none. A crash ends a real run's load.
func (v *view) crashIntervals() []interval {
	var nodes []string
	var times []float64
	for _, e := range v.H.Events {
		if at := v.Since(e.At); e.Kind == history.Ended && at >= 0 && at <= max(v.end, v.s.LoadEnd) {
			nodes = append(nodes, e.Subject)
			times = append(times, at)
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	slices.SortFunc(nodes, link.CompareHosts)
	label := strings.Join(slices.Compact(nodes), ", ") + " crashed"
	return []interval{{slices.Min(times), slices.Max(times), []string{label, "crash"}}}
}

// disturbanceLabels name the causes of disturbances, the most detailed first.
var disturbanceLabels = map[results.DisturbanceCause][]string{
	results.DisturbedByCPU:        {"other work took the CPU", "CPU"},
	results.DisturbedByDisk:       {"a disk was busy", "disk"},
	results.DisturbedByStandstill: {"stood still"},
}

func disturbanceIntervals(s results.Summary) (bars []interval) {
	for _, d := range s.Disturbances {
		labels := disturbanceLabels[d.Cause]
		if labels == nil { // of a later release
			labels = []string{"disturbed"}
		}
		bars = append(bars, interval{d.Span[0], d.Span[1], labels})
	}
	return bars
}

// outageIntervals returns the outages of clients. The lanes of the nodes show those of single nodes.
func outageIntervals(s results.Summary) (bars []interval) {
	for _, d := range s.Findings.Outages {
		if d.Scope == results.OfMember || d.Possibly {
			continue
		}
		labels := []string{outageLength(d.Length, d.Lasted)}
		if whose := headline.AffectedPart(s, d); whose != "" { // with only its length, it would look like an outage of all
			labels = []string{labels[0] + " " + whose, whose, cmp.Or(headline.Place(s, d), whose)}
		}
		bars = append(bars, interval{d.From, d.To(), labels})
	}
	return bars
}

// outageLength formats an outage's length in milliseconds, as a lower bound if it lasted until the load ended.
func outageLength(ms float64, lasted bool) string {
	if lasted {
		return "≥" + human.Length(ms)
	}
	return human.Length(ms)
}

// packRows puts each bar into the first row in which it covers no other bar or label. Repetitions of a fault stay in
// one row and need no label each. If labelRows rows are taken, a bar may take the room of a label. It never covers
// another bar.
func packRows(bars []interval, axisEnd float64, labelRows int) (rows [][]interval) {
	last := func(row []interval) interval { return row[len(row)-1] }
	labelEnd := func(b interval) float64 {
		width := canvas.TextStyle(canvas.Black).Width(b.shortestLabel()) + 2*labelPadding
		if seconds := axisEnd * float64(width/axisWidth); seconds > b.to-b.from {
			return b.to + seconds
		}
		return b.to
	}
	byStart := func(a, b interval) int { return cmp.Compare(a.from, b.from) }
	var rest []interval
	for _, b := range slices.SortedStableFunc(slices.Values(bars), byStart) {
		i := slices.IndexFunc(rows, func(row []interval) bool {
			return last(row).shortestLabel() == b.shortestLabel() && last(row).to <= b.from
		})
		if i < 0 {
			i = slices.IndexFunc(rows, func(row []interval) bool { return labelEnd(last(row)) <= b.from })
		}
		if i < 0 && len(rows) >= labelRows {
			for k, row := range rows {
				if last(row).to <= b.from && (i < 0 || last(row).to < last(rows[i]).to) {
					i = k
				}
			}
		}
		switch {
		case i >= 0:
			rows[i] = append(rows[i], b)
		case len(rows) < maxBarRows:
			rows = append(rows, []interval{b})
		default:
			rest = append(rest, b)
		}
	}
	if len(rest) > 0 {
		rows = append(rows, countOverlapping(rest))
	}
	return rows
}

// countOverlapping joins the sorted bars that overlap, and labels each group with its size: "3 more".
func countOverlapping(bars []interval) (row []interval) {
	n := 0
	for _, b := range bars {
		if len(row) == 0 || row[len(row)-1].to <= b.from {
			row = append(row, b)
			n = 0
		}
		n++
		group := &row[len(row)-1]
		group.to = max(group.to, b.to)
		group.labels = []string{human.Count(n) + " more"}
	}
	return row
}

// narrowAxisWidth is about the length of the time axis in a column of a paper.
const narrowAxisWidth = vg.Length(180)

// unlabelledRepeats names the row's repeated bars that are too close for any of them to have its whole label:
// "kill, 40 times". It returns "" if there are none.
func unlabelledRepeats(row []interval, axisEnd float64) string {
	var labels, headings []string
	counts := map[string]int{}
	room := map[string]float64{} // in seconds
	for i, b := range row {
		next := axisEnd
		if i+1 < len(row) {
			next = row[i+1].from
		}
		label := b.shortestLabel()
		if counts[label] == 0 {
			labels = append(labels, label)
		}
		counts[label]++
		room[label] = max(room[label], min(b.to, next)-b.from, next-b.to)
	}
	for _, label := range labels {
		needed := canvas.TextStyle(canvas.Black).Width(label) + 2*labelPadding
		if counts[label] > 1 && narrowAxisWidth*vg.Length(room[label]/axisEnd) < needed {
			headings = append(headings, label+", "+human.Count(counts[label])+" times")
		}
	}
	return strings.Join(headings, "; ")
}

// intervalRows draws the rows from top to bottom.
type intervalRows []intervalRow

// labelPadding is the space on each side of a label. minBarWidth keeps an instantaneous fault visible.
const (
	labelPadding = vg.Length(2)
	minBarWidth  = vg.Length(1.5)
)

func (rows intervalRows) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	place := func(t float64) vg.Length { return x(min(max(t, p.X.Min), p.X.Max)) }
	half := 0.44 * (y(1) - y(0))
	for i, row := range rows {
		at := y(float64(len(rows) - 1 - i))
		for k, b := range row.bars {
			next := c.Max.X
			if k+1 < len(row.bars) {
				next = place(row.bars[k+1].from)
			}
			x0 := min(place(b.from), c.Max.X-minBarWidth)
			x1 := max(place(b.to), x0+minBarWidth)
			canvas.FillRect(c, row.fill, x0, at-half, x1, at+half)
			if k > 0 && row.bars[k-1].to >= b.from { // an edge tells it from the bar below it
				c.StrokeLine2(draw.LineStyle{Color: canvas.White, Width: 0.6}, x0, at-half, x0, at+half)
			}
			label, inside := b.fitLabel(min(x1, next)-x0-2*labelPadding, next-x1-2*labelPadding)
			ink := row.ink
			left := x0
			if !inside {
				ink = canvas.Black
				left = x1
			}
			width := canvas.TextStyle(canvas.Black).Width(b.labels[0]) + 2*labelPadding
			if len(row.bars) == 1 && !slices.Contains(b.labels, label) && width <= x0-c.Min.X { // at the end of the axis
				label = b.labels[0]
				ink = canvas.Black
				left = x0 - width
			}
			if label != "" {
				c.FillText(canvas.TextStyle(ink), vg.Point{X: left + labelPadding, Y: at + 0.6}, label)
			}
		}
	}
}

// fitLabel returns the first label that fits into the bar or to its right, and whether it goes into the bar. If none
// fits, the last is shortened, or left out where too little of it would remain.
func (i interval) fitLabel(within, beside vg.Length) (label string, inside bool) {
	room := max(within, beside)
	for _, label := range i.labels {
		if width := canvas.TextStyle(canvas.Black).Width(label); width <= room {
			return label, width <= within
		}
	}
	if room < 4*canvas.SmallSize {
		return "", false
	}
	return canvas.Fit(i.shortestLabel(), room), within >= beside
}
