package main

import (
	"fmt"
	"image/color"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/results/show/canvas"
)

// storeColors has a color for each of stores.
var storeColors = []color.Color{canvas.Blue, canvas.Sky, canvas.Vermilion, canvas.Orange}

func lineStyle(k canvas.Key) draw.LineStyle {
	s := draw.LineStyle{Color: k.Color, Width: 1.2}
	if k.Dashed {
		s.Dashes = canvas.Dashes
	}
	return s
}

// drawHeals draws the share of heals after which all members had caught up, by the time since.
func drawHeals(runs []run) ([]byte, error) {
	p := canvas.NewPlot()
	p.Add(canvas.Grid())
	var legend []canvas.Key
	longest := 0.1
	for i, store := range stores {
		took, _ := catchUpTimes(runs, store)
		if len(took) == 0 {
			continue
		}
		key := canvas.Key{Text: fmt.Sprintf("%s (n = %d)", store, len(took)), Color: storeColors[i], Dashed: i > 1}
		legend = append(legend, key)
		line := plotter.XYs{{X: 0, Y: 0}}
		for k, t := range took {
			n := float64(len(took))
			line = append(line, plotter.XY{X: t, Y: float64(k) / n}, plotter.XY{X: t, Y: float64(k+1) / n})
		}
		p.Add(canvas.Polyline{Pts: line, Style: lineStyle(key)})
		longest = max(longest, took[len(took)-1])
	}
	canvas.LinearAxis(&p.X, 0, longest, 5)
	canvas.LinearAxis(&p.Y, 0, 1, 5)
	p.X.Label.Text = "seconds since the heal"
	return canvas.Chart{Name: "heals", Title: "Members caught up after a heal",
		Panels: []canvas.ChartPanel{{Plot: p, Y: "share of heals", Height: 128, Legend: legend}}}.Draw("svg")
}
