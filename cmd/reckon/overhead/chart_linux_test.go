package overhead

import (
	"image/color"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/results/canvas"
)

// parts are the processes whose CPU the chart stacks, from left to right.
var parts = []struct {
	names []string
	key   canvas.Key
}{
	{store, canvas.Key{Text: "members", Color: canvas.Grey, Block: true}},
	{client, canvas.Key{Text: "client", Color: canvas.Blue, Block: true}},
	{carrier, canvas.Key{Text: "switch", Color: canvas.Orange, Block: true}},
	{runner, canvas.Key{Text: "runner", Color: canvas.Green, Block: true}},
}

// chart draws the CPU of each row's processes as a bar, the first row on top.
func chart(rows []*row, kind string) ([]byte, error) {
	p := canvas.NewPlot()
	p.Add(canvas.Grid())
	var names []string
	most := 0.0
	for i, r := range rows {
		names = append(names, r.name)
		y, left := float64(len(rows)-1-i), 0.0
		for _, part := range parts {
			right := left + r.sides[0].cpu(part.names)
			p.Add(block{left, right, y, part.key.Color})
			left = right
		}
		most = max(most, left)
	}
	canvas.LinearAxis(&p.X, 0, most*1.02, 5)
	p.X.Label.Text = "CPU cores in use"
	p.Y.Min, p.Y.Max, p.Y.Tick.Marker, p.Y.Tick.Length = -0.6, float64(len(rows))-0.4, canvas.LaneTicks(names), 0
	var legend []canvas.Key
	for _, part := range parts {
		legend = append(legend, part.key)
	}
	return canvas.Chart{
		Name: "scale", Title: "CPU of runs of growing size", Left: 125,
		Panels: []canvas.ChartPanel{{Plot: p, Height: 30 + 13*float64(len(rows)), Legend: legend}},
	}.Draw(kind)
}

// A block is one process's part of a bar.
type block struct {
	left, right, y float64
	color          color.Color
}

// Plot implements plot.Plotter.
func (b block) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	canvas.FillRect(c, b.color, x(b.left), y(b.y-0.35), x(b.right), y(b.y+0.35))
}
