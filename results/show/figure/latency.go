package figure

import (
	"math"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// maxScatterPoints is the most operations that are drawn as points. More are drawn as a density.
const maxScatterPoints = 20_000

// latencySamples returns the latencies of each window, how many of its operations were unanswered, the point of every
// served operation, and the other operations.
func (v *view) latencySamples() (
	windows [][]time.Duration, missing []int, acked plotter.XYs, unanswered unansweredOps,
) {
	windows = make([][]time.Duration, v.quantiles.Count())
	missing = make([]int, v.quantiles.Count())
	acked = make(plotter.XYs, 0, v.s.Ops.OK)
	unanswered = unansweredOps{}
	for i, o := range v.H.Rows() {
		if o.Stage != history.Load {
			continue
		}
		served := v.Served(i, o)
		if served {
			acked = append(acked, plotter.XY{X: v.Since(o.Due), Y: ms(o.Latency())})
		} else {
			unanswered[o.Outcome] = append(unanswered[o.Outcome], v.Since(o.Due))
		}
		if w, ok := v.quantiles.indexOfOp(o); ok && served {
			windows[w] = append(windows[w], o.Latency())
		} else if ok {
			missing[w]++
		}
	}
	return windows, missing, acked, unanswered
}

// latencyLines returns the median and the p99 of each window, without those that would flatter a failing store.
func (v *view) latencyLines(windows [][]time.Duration, missing []int) (p50, p99 canvas.Steps) {
	p50, p99 = v.quantileLines(windows)
	answers := make([]numbers.WindowAnswers, len(windows))
	for i, w := range windows {
		answers[i] = numbers.WindowAnswers{Served: len(w), Unanswered: missing[i]}
	}
	numbers.HideFlattering(p50.Values, answers, false)
	numbers.HideFlattering(p99.Values, answers, true)
	return p50, p99
}

// quantilesCaption explains the lines of latencyLines.
func (v *view) quantilesCaption() string {
	return " The median and the p99 are those of the answered operations, in windows of " +
		canvas.Number(v.quantiles.width) + " s. Where most were unanswered, only a p99 above the usual one is drawn." +
		v.closedLoopCaption()
}

// latency draws the latency of every served operation at the time it was due. The others are in a band above the axis.
func (v *view) latency() *canvas.Figure {
	if v.s.Ops.Offered == 0 && len(v.H.Passes) > 0 {
		return nil
	}
	windows, missing, acked, unanswered := v.latencySamples()
	_, _, lo, hi := plotter.XYRange(acked)
	if len(acked) == 0 {
		lo = 1
		hi = 100
	}
	p50, p99 := v.latencyLines(windows, missing)
	rugs, rugLegend := unanswered.rugs()
	legend := append(latencyLegend(len(acked)), rugLegend...)
	p := v.timePlot(append([]plot.Plotter{
		canvas.Part{Name: legend[0].Text, Plotter: cloudOrDensity(acked)},
		namedSeries(p50, "median"), namedSeries(p99, "p99"),
	}, rugs...)...)
	canvas.LogAxis(&p.Y, lo, hi)
	if len(unanswered) > 0 {
		addUnansweredBand(p)
	}
	return &canvas.Figure{
		Name: "latency", Title: "Latency over time",
		Caption: "Each acknowledged operation at the time it was due; latency is from due to acknowledged. " +
			"Unanswered operations have no latency; they are in the band above the axis." +
			v.quantilesCaption() + v.shadingCaption(),
		Faults: v.faults, Leaders: v.leaderLabels,
		Panels: []canvas.Panel{{Plot: p, Y: "latency (ms)", Height: 128, Legend: legend}},
	}
}

// closedLoopCaption returns the warning for the latencies of a closed loop, or "" for another load.
func (v *view) closedLoopCaption() string {
	if v.Info.InFlight == 0 {
		return ""
	}
	return " This closed loop hides latency: it sends next to nothing while the store is stalled."
}

func latencyLegend(acked int) []canvas.Entry {
	legend := []canvas.Entry{
		{Text: "acknowledged", Mark: canvas.MarkPoints, Color: canvas.Sky},
		{Text: "median", Mark: canvas.MarkLine, Color: canvas.Blue},
		{Text: "p99", Mark: canvas.MarkLine, Color: canvas.Black},
	}
	if acked > maxScatterPoints {
		legend[0] = canvas.Entry{
			Text: "acknowledged (darker: more)", Mark: canvas.MarkBlock, Color: canvas.DensityRamp[4],
		}
	}
	return legend
}

// namedSeries returns a named series in milliseconds that the HTML page can toggle and show values of.
func namedSeries(s canvas.Steps, name string) canvas.Part {
	return canvas.Part{Name: name, Plotter: s, Read: []canvas.Readout{s.Readout(name, "ms")}}
}

func cloudOrDensity(pts plotter.XYs) plot.Plotter {
	if len(pts) > maxScatterPoints {
		return &canvas.Density{Pts: pts}
	}
	return canvas.Cloud{Pts: pts, Color: canvas.Sky}
}

// quantileLines returns the median and the 99th percentile of each window.
func (v *view) quantileLines(windows [][]time.Duration) (p50, p99 canvas.Steps) {
	for i, w := range windows {
		windows[i] = stats.Ordered(w)
	}
	series := func(q float64) canvas.Series {
		return v.quantiles.series(func(i int) float64 {
			if len(windows[i]) == 0 {
				return math.NaN()
			}
			return max(human.Millis(stats.Quantile(windows[i], q)), 0.001)
		})
	}
	p50 = canvas.Steps{Series: series(0.5), Style: draw.LineStyle{Color: canvas.Blue, Width: 1.2}}
	p99 = canvas.Steps{Series: series(0.99), Style: draw.LineStyle{Color: canvas.Black, Width: 0.8}}
	return p50, p99
}
