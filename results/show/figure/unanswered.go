package figure

import (
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// unansweredOps holds when the operations that the store did not serve were due, by their outcome. Those that are OK
// were still held up by an outage when the load ended.
type unansweredOps map[history.Outcome][]float64

const heldUpName = "answered after the load"

// The band of unanswered operations lies above the latency axis. These heights are shares of the plot's height.
const (
	latencyAxisTop = 0.79
	bandBottom     = 0.83
)

// rugs returns the marks of the operations in the band, and their legend.
func (u unansweredOps) rugs() (parts []plot.Plotter, legend []canvas.Entry) {
	for _, kind := range []struct {
		name string
		canvas.Rug
	}{
		{"failed", canvas.Rug{At: u[history.Failed], Row: 0.955, Color: canvas.Vermilion, Mark: canvas.MarkTick}},
		{"unknown", canvas.Rug{At: u[history.Unknown], Row: 0.875, Color: canvas.Purple, Mark: canvas.MarkWedge}},
		{heldUpName, canvas.Rug{At: u[history.OK], Row: 0.955, Color: canvas.Dark, Mark: canvas.MarkTick}},
	} {
		if len(kind.At) > 0 {
			parts = append(parts, canvas.Part{Name: kind.name, Plotter: kind.Rug})
			legend = append(legend, canvas.Entry{Text: kind.name, Mark: kind.Mark, Color: kind.Color})
		}
	}
	return parts, legend
}

// addUnansweredBand makes room for the band above a plot's logarithmic axis. The ticks end below it, so that no latency
// can be read off a mark in it.
func addUnansweredBand(p *plot.Plot) {
	p.Y.Tick.Marker = plot.ConstantTicks(p.Y.Tick.Marker.Ticks(p.Y.Min, p.Y.Max))
	p.Y.Max = p.Y.Min * math.Pow(p.Y.Max/p.Y.Min, 1/latencyAxisTop)
	p.Add(bandFrame{})
}

// bandFrame draws the lower edge and the name of the band.
type bandFrame struct{}

func (bandFrame) Plot(c draw.Canvas, _ *plot.Plot) {
	bottom := c.Y(bandBottom)
	c.StrokeLine2(draw.LineStyle{Color: canvas.Grey, Width: 0.5}, c.Min.X, bottom, c.Max.X, bottom)
	name := canvas.Text(canvas.SmallSize, canvas.Black)
	name.XAlign = draw.XRight
	c.FillText(name, vg.Point{X: c.Min.X - 2, Y: (bottom + c.Max.Y) / 2}, "no answer")
}
