package figure

import (
	"image/color"
	"maps"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/canvas"
)

// walFlushes is etcd's histogram of how long its log takes to flush, in seconds.
const walFlushes = "etcd_disk_wal_fsync_duration_seconds"

// startTimeMetric is the metric of when the member's process started. A new process resets the counters. Older records
// lack it.
const startTimeMetric = "process_start_time_seconds"

// memberColors are those of members, in order of their names.
var memberColors = []color.Color{
	canvas.Blue, canvas.Vermilion, canvas.Green, canvas.Orange, canvas.Purple, canvas.Sky, canvas.Black,
}

// memberLines are the line styles. The next style is used each time memberColors runs out.
var memberLines = []canvas.Mark{canvas.MarkLine, canvas.MarkDashes, canvas.MarkDots}

// flushes draws how long each member's log took to flush, by what the members measured themselves.
func (v *view) flushes() *canvas.Figure {
	took := v.flushTimes()
	lo, hi := math.Inf(1), 0.0
	var data []plot.Plotter
	var legend []canvas.Entry
	for i, member := range slices.SortedFunc(maps.Keys(took), link.CompareHosts) {
		for _, p := range took[member] {
			if !math.IsNaN(p.Y) {
				lo, hi = min(lo, p.Y), max(hi, p.Y)
			}
		}
		round, turn := i/len(memberColors), i%len(memberColors)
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
	last := map[string]history.Event{}
	for _, e := range v.H.Events {
		if (e.Kind == history.Held && e.State == history.Dead) || e.Kind == history.Ended {
			delete(last, e.Subject)
		}
		if e.Kind != history.Metrics {
			continue
		}
		before, ok := last[e.Subject]
		ok = ok && before.Sample()[startTimeMetric] == e.Sample()[startTimeMetric]
		count := e.Sample()[walFlushes+"_count"] - before.Sample()[walFlushes+"_count"]
		sum := e.Sample()[walFlushes+"_sum"] - before.Sample()[walFlushes+"_sum"]
		if count != 0 || !ok {
			last[e.Subject] = e
		}
		from, to := max(0, v.Since(before.At)), min(v.end, v.Since(e.At))
		flushed := ok && count > 0 && sum > 0 // a restart resets the member's counters
		if flushed && from < to {
			pts := took[e.Subject]
			if len(pts) > 0 && pts[len(pts)-1].X < from {
				pts = append(pts, plotter.XY{X: pts[len(pts)-1].X, Y: math.NaN()})
			}
			mean := 1e3 * sum / count
			took[e.Subject] = append(pts, plotter.XY{X: from, Y: mean}, plotter.XY{X: to, Y: mean})
		}
	}
	return took
}
