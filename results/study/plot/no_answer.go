package plot

import (
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// The level "no answer" lies above the latency axis, beyond a border. These are shares of the plot's height.
const (
	latencyTop     = 0.76
	noAnswerBorder = 0.82
	noAnswerLevel  = 0.91
)

// noAnswerScale places +Inf at the level "no answer", and all latencies below it.
type noAnswerScale struct{ plot.Normalizer }

func (s noAnswerScale) Normalize(low, high, v float64) float64 {
	if math.IsInf(v, 1) {
		return noAnswerLevel
	}
	return latencyTop * s.Normalizer.Normalize(low, high, v)
}

// addNoAnswerLevel adds the level to a plot whose y axis is complete.
func addNoAnswerLevel(p *plot.Plot) {
	p.Y.Scale = noAnswerScale{p.Y.Scale}
	marker := p.Y.Tick.Marker
	p.Y.Tick.Marker = plot.TickerFunc(func(low, high float64) []plot.Tick {
		return append(marker.Ticks(low, high), plot.Tick{Value: math.Inf(1), Label: measure.NoAnswer})
	})
	p.Add(painter(func(c draw.Canvas, _ *plot.Plot) {
		y := c.Y(noAnswerBorder)
		c.StrokeLine2(draw.LineStyle{Color: canvas.Grey, Width: 0.4}, c.Min.X, y, c.Max.X, y)
	}))
}

// clampY moves a value to the nearest end of the y axis. It keeps +Inf, which needs the level "no answer".
func clampY(p *plot.Plot, v float64) float64 {
	if math.IsInf(v, 1) {
		return v
	}
	return min(max(v, p.Y.Min), p.Y.Max)
}
