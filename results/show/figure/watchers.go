package figure

import (
	"math"
	"time"

	"gonum.org/v1/plot/plotter"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// watchers draws how late watch streams received events.
func (v *view) watchers() *canvas.Figure {
	delays := v.Delays()
	if len(delays) == 0 {
		return nil
	}
	var events plotter.XYs
	windows := make([][]time.Duration, v.quantiles.Count())
	lo := math.Inf(1)
	hi := 0.0
	for _, d := range delays {
		if d.Acked > v.LoadEnd {
			continue
		}
		ms := max(human.Millis(d.Late), 0.01) // a log axis has no 0
		events = append(events, plotter.XY{X: v.Since(d.Acked), Y: ms})
		lo = min(lo, ms)
		hi = max(hi, ms)
		if b, ok := v.quantiles.indexAt(d.Acked); ok {
			windows[b] = append(windows[b], d.Late)
		}
	}
	if len(events) == 0 {
		return nil
	}
	p50, p99 := v.quantileLines(windows)
	legend := latencyLegend(len(events))
	legend[0].Text = "event"
	if len(events) > maxScatterPoints {
		legend[0].Text = "events (darker: more)"
	}
	p := v.timePlot(canvas.Part{Name: legend[0].Text, Plotter: cloudOrDensity(events)}, namedSeries(p50, "median"),
		namedSeries(p99, "p99"))
	canvas.LogAxis(&p.Y, lo, hi)
	return &canvas.Figure{
		Name: "watchers", Title: "How late watchers were",
		Caption: "Each event of each watch stream at the time its write was acknowledged, " +
			"and how long after that the stream had it. One that came first is at the bottom; " +
			"one that never came is as late as its stream's end." + v.shadingCaption(),
		Faults: v.faults, Leaders: v.leaderLabels,
		Panels: []canvas.Panel{{Plot: p, Y: "late (ms)", Height: 100, Legend: legend}},
	}
}
