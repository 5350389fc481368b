package plot

import (
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// latencyQuantity is the Quantity of the latencies of operations.
const latencyQuantity = "latency"

func isLatency(m measure.Measure) bool { return m.Quantity == latencyQuantity }

// nearTimeout is the share of the operation timeout from which a latency has reached it.
// Slower operations were cut off.
const nearTimeout = 0.9

// timeoutsOf returns the distinct operation timeouts of the runs, in milliseconds and in order.
func timeoutsOf(runs []compare.Run) (timeouts []float64) {
	for _, r := range runs {
		if seconds, ok := compare.Size(valueOf(r, "op-timeout")); ok {
			timeouts = append(timeouts, 1e3*seconds)
		}
	}
	slices.Sort(timeouts)
	return slices.Compact(timeouts)
}

// upToTimeout returns the largest value that an x axis of the measure must show: high, or a timeout just above it. A y
// axis has that much room anyway.
func (fr *frame) upToTimeout(m measure.Measure, high float64) float64 {
	for _, timeout := range timeoutsOf(fr.group.runs) {
		if isLatency(m) && high < timeout && high >= nearTimeout*timeout {
			return timeout
		}
	}
	return high
}

// A timeoutLine crosses a latency axis at an operation timeout.
type timeoutLine struct {
	ms  float64
	onX bool
}

var timeoutStyle = draw.LineStyle{Color: canvas.Black, Width: 0.6, Dashes: []vg.Length{0.6, 1.2}}

func (l timeoutLine) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	if l.onX {
		c.StrokeLine2(timeoutStyle, x(l.ms), c.Min.Y, x(l.ms), c.Max.Y)
	} else {
		c.StrokeLine2(timeoutStyle, c.Min.X, y(l.ms), c.Max.X, y(l.ms))
	}
}

// markTimeouts adds a line for each operation timeout that an axis of the measures reaches, if they are latencies.
// plots has one plot for each column, and axis is the complete X or Y of the first.
func (fr *frame) markTimeouts(plots []*plot.Plot, axis *plot.Axis, measures ...measure.Measure) {
	if !slices.ContainsFunc(measures, isLatency) {
		return
	}
	for i, p := range plots {
		for _, ms := range timeoutsOf(fr.columns[i].runs) {
			if ms < axis.Min || ms > axis.Max {
				continue
			}
			p.Add(timeoutLine{ms: ms, onX: axis == &plots[0].X})
			fr.explainTimeout()
			fr.explain("A dotted line marks the operation timeout.")
			fr.addKey("operation timeout", func(c draw.Canvas, at vg.Point) {
				c.StrokeLine2(timeoutStyle, at.X-6, at.Y, at.X+6, at.Y)
			})
		}
	}
}

// explainTimeout names the operation timeout in the caption.
func (fr *frame) explainTimeout() {
	if timeouts := timeoutsOf(fr.group.runs); len(timeouts) > 0 {
		fr.explain("Clients give up after the operation timeout of " + rangeText(timeouts, human.Length) +
			", which limits the latencies.")
	}
}
