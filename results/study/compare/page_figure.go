package compare

import (
	"cmp"
	"html/template"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// drawRuns returns a row of dots for each side: one for each run, and a bar at the median.
func drawRuns(r *Result) template.HTML {
	largest := 0.0
	for _, v := range slices.Concat(r.Values[:]...) {
		if !math.IsInf(v, 0) {
			largest = max(largest, v)
		}
	}
	unit, scale := measure.Measure{Unit: r.Unit}.Axis(largest)
	plot := canvas.NewPlot()
	plot.X.Label.Text = cmp.Or(unit, "count")
	canvas.LinearAxis(&plot.X, 0, cmp.Or(1.05*largest*scale, 1), 4)
	end := plot.X.Max
	if r.A.Never+r.B.Never > 0 {
		end = canvas.Never(&plot.X)
	}
	var dots canvas.DotPlot
	medians := canvas.Polyline{Style: canvas.LineStyle(canvas.Entry{Color: canvas.Black})}
	for side, values := range r.Values {
		y := float64(1 - side)
		for i, v := range values {
			jitter := 0.08 * float64((i+2)%5-2)
			dots = append(dots, canvas.Dot{X: min(v*scale, end), Y: y + jitter})
		}
		median := min(stats.Median(values)*scale, end)
		medians.Add(median, y-0.35, median, y+0.35)
	}
	plot.Y.Min = -0.6
	plot.Y.Max = 1.6
	plot.Y.Tick.Marker = canvas.LaneTicks([]string{"A", "B"})
	plot.Add(canvas.Grid(), dots, medians)
	chart := canvas.Chart{Title: r.Title(), Left: 18, Panels: []canvas.ChartPanel{{Plot: plot, Height: 64}}}
	return template.HTML(chart.Inline()) // the chart escapes its text
}
