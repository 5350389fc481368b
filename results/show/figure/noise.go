package figure

import (
	"fmt"
	"math"
	"slices"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// hostNoise draws the machine's background activity and, below it, the lag of the generator and the links.
func (v *view) hostNoise() *canvas.Figure {
	var panels []canvas.Panel
	if machine, ok := v.machinePanel(); ok {
		panels = append(panels, machine)
	}
	if lag, ok := v.lagPanel(); ok {
		panels = append(panels, lag)
	}
	if len(panels) == 0 {
		return nil
	}
	for i := range len(panels) - 1 {
		canvas.Upper(panels[i].Plot)
	}
	f := &canvas.Figure{
		Name: "noise", Title: "Host noise and punctuality",
		Caption: "Above: the share of CPU time that the hypervisor took (steal), " +
			"and the share of time in which some task waited for a resource (PSI). " +
			"Below: how long after its due time the generator dispatched, " +
			"and how late the links delivered over the whole load.",
		Faults: v.faults, Leaders: v.leaderLabels, Panels: panels,
	}
	if v.s.Load.Bound > 0 {
		f.Caption += " The bound is on the generator's 99th percentile over the whole load"
		if v.s.Load.Late > 0 && v.s.Links.Late != nil {
			f.Caption += "; the links have one of their own"
		}
		f.Caption += "."
	}
	return f
}

// noiseSeries lists the Noise keys that are drawn, with their labels.
var noiseSeries = []struct {
	key string
	canvas.Entry
}{

	{"steal_pct", canvas.Entry{Text: "steal", Mark: canvas.MarkLine, Color: canvas.Vermilion}},
	{"psi_cpu_pct", canvas.Entry{Text: "pressure: CPU", Mark: canvas.MarkLine, Color: canvas.Blue}},
	{"psi_io_pct", canvas.Entry{Text: "I/O", Mark: canvas.MarkDashes, Color: canvas.Orange}},
	{"psi_memory_pct", canvas.Entry{Text: "memory", Mark: canvas.MarkDots, Color: canvas.Green}},
}

// machinePanel draws steal and pressure over time. It returns false if the record has no samples.
func (v *view) machinePanel() (canvas.Panel, bool) {
	points := map[string]plotter.XYs{}
	highest := 0.0
	for _, e := range v.H.Events {
		if t := v.Since(e.At); e.Kind == history.Noise && t >= 0 && t <= v.end {
			for _, l := range noiseSeries {
				if x, ok := e.Sample()[l.key]; ok {
					points[l.key] = append(points[l.key], plotter.XY{X: t, Y: x})
					highest = max(highest, x)
				}
			}
		}
	}
	var data []plot.Plotter
	var legend []canvas.Entry
	for _, l := range noiseSeries {
		if len(points[l.key]) > 0 {
			sty := canvas.LineStyle(l.Entry)
			sty.Width = 0.8
			data = append(data, canvas.Part{
				Name: l.Text, Plotter: canvas.Polyline{Pts: points[l.key], Style: sty},
				Read: []canvas.Readout{canvas.Samples(points[l.key], l.Text, "%")},
			})
			legend = append(legend, l.Entry)
		}
	}
	p := v.timePlot(data...)
	p.Y.Min = 0
	p.Y.Max = min(max(5, 1.05*highest), 100)
	p.Y.Tick.Marker = canvas.LinearTicks{N: 6}
	return canvas.Panel{Plot: p, Y: "% of time", Height: 60, Legend: legend}, len(data) > 0
}

// lagPanel draws the generator's lag in each window, and the links' lateness as levels, against their
// bounds.
func (v *view) lagPanel() (canvas.Panel, bool) {
	windows := make([][]time.Duration, v.quantiles.Count())
	for _, o := range v.H.Rows() {
		if b, on := v.quantiles.indexAt(o.Due); on && o.Stage == history.Load {
			windows[b] = append(windows[b], o.Call-o.Due)
		}
	}
	lo := math.Inf(1)
	hi := 0.0
	p50, p99 := v.quantileLines(windows)
	for _, s := range []canvas.Steps{p50, p99} {
		for _, x := range s.Values {
			if !math.IsNaN(x) {
				lo = min(lo, x)
				hi = max(hi, x)
			}
		}
	}
	p50.Style = draw.LineStyle{Color: canvas.Sky, Width: 1.2}
	data := []plot.Plotter{namedSeries(p50, "lag, median"), namedSeries(p99, "lag, p99")}
	legend := []canvas.Entry{
		{Text: "lag, median", Mark: canvas.MarkLine, Color: canvas.Sky},
		{Text: "lag, p99", Mark: canvas.MarkLine, Color: canvas.Black},
	}
	if late := v.s.Links.Late; late != nil && late.P99 > 0 {
		style := draw.LineStyle{Color: canvas.Purple, Width: 1, Dashes: canvas.Dashes}
		level := canvas.Horizontal{At: max(late.P99/1e3, 0.001), Style: style}
		data = append(data, canvas.Part{Name: "links, p99", Plotter: level})
		legend = append(legend, canvas.Entry{Text: "links, p99", Mark: canvas.MarkDashes, Color: canvas.Purple})
		lo = min(lo, level.At)
		hi = max(hi, level.At)
	}
	if math.IsInf(lo, 0) {
		return canvas.Panel{}, false
	}
	if bound := v.s.Load.Bound / 1e3; bound > 0 {
		data = append(data, canvas.Horizontal{
			At: bound, Text: fmt.Sprintf("bound %s ms", canvas.Number(bound)),
			Style: draw.LineStyle{Color: canvas.Vermilion, Width: 0.8},
		})
		hi = max(hi, 2.5*bound) // its label needs room
	}
	p := v.timePlot(data...)
	canvas.LogAxis(&p.Y, lo, hi)
	hasSamples := slices.ContainsFunc(windows, func(w []time.Duration) bool { return len(w) > 0 })
	return canvas.Panel{Plot: p, Y: "late by (ms)", Height: 84, Legend: legend}, hasSamples
}
