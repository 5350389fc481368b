package figure

import (
	"image/color"
	"maps"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// memberColors are those of members, in order of their names.
var memberColors = []color.Color{
	canvas.Blue, canvas.Vermilion, canvas.Green, canvas.Orange, canvas.Purple, canvas.Sky, canvas.Black,
}

// memberLines are the line styles. The next style is used each time memberColors runs out.
var memberLines = []canvas.Mark{canvas.MarkLine, canvas.MarkDashes, canvas.MarkDots}

// flushes draws how long each member's log took to flush, by what the members measured themselves.
func (v *view) flushes() *canvas.Figure {
	if disk := v.s.Bottlenecks.Disk; v.Info.Backend == results.Simulated && (disk == nil || !disk.Full) {
		return nil // it would show only the simulator's own model of a healthy disk
	}
	took := v.flushTimes()
	lo := math.Inf(1)
	hi := 0.0
	var data []plot.Plotter
	var legend []canvas.Entry
	for i, member := range slices.SortedFunc(maps.Keys(took), link.CompareHosts) {
		for _, p := range took[member] {
			if !math.IsNaN(p.Y) {
				lo = min(lo, p.Y)
				hi = max(hi, p.Y)
			}
		}
		round := i / len(memberColors)
		turn := i % len(memberColors)
		e := canvas.Entry{Text: member, Mark: memberLines[round%len(memberLines)], Color: memberColors[turn]}
		legend = append(legend, e)
		data = append(data, canvas.Part{
			Name: member, Plotter: canvas.Polyline{Pts: took[member], Style: canvas.LineStyle(e)},
			Read: []canvas.Readout{canvas.Samples(took[member], member, "ms")},
		})
	}
	if len(data) == 0 {
		return nil
	}
	p := v.timePlot(data...)
	canvas.LogAxis(&p.Y, lo, hi)
	return &canvas.Figure{
		Name: "flushes", Title: "Disk flushes, by member",
		Caption: "How long each member's log took to flush, on average over each second, " +
			"or until the next one returned, by the member's own measurement.",
		Faults: v.faults, Leaders: v.leaderLabels,
		Panels: []canvas.Panel{{Plot: p, Y: "flush (ms)", Height: 84, Legend: legend}},
	}
}

// flushTimes returns each member's mean flush time, in milliseconds, as one step between each two metric samples. An
// interval without flushes extends the step. A NaN breaks the line where the member was dead.
func (v *view) flushTimes() map[string]plotter.XYs {
	took := map[string]plotter.XYs{}
	for member, intervals := range v.bottlenecks().FsyncIntervals() {
		for _, in := range intervals {
			from := max(0, in.From)
			to := min(v.end, in.To)
			pts := took[member]
			if from >= to {
				continue
			}
			if len(pts) > 0 && pts[len(pts)-1].X < from {
				pts = append(pts, plotter.XY{X: pts[len(pts)-1].X, Y: math.NaN()})
			}
			took[member] = append(pts, plotter.XY{X: from, Y: in.Mean}, plotter.XY{X: to, Y: in.Mean})
		}
	}
	return took
}
