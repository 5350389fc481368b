package figure

import (
	"fmt"
	"slices"

	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// throughput draws how operations ended over time, stacked, and the rate at which they were
// offered.
func (v *view) throughput() *canvas.Figure {
	ok, failed, unknown, heldUp, offered := v.outcomeRates()
	if v.s.Ops.Offered == 0 {
		return nil
	}
	read := []canvas.Readout{
		offered.Readout("sent", "/s"), ok.Readout("acknowledged", "/s"),
		failed.Readout("failed", "/s"), unknown.Readout("unknown", "/s"),
	}
	zero := v.rates.series(func(int) float64 { return 0 })
	failedTop := v.rates.series(func(i int) float64 { return ok.Values[i] + failed.Values[i] })
	unknownTop := v.rates.series(func(i int) float64 { return failedTop.Values[i] + unknown.Values[i] })
	top := v.rates.series(func(i int) float64 { return unknownTop.Values[i] + heldUp.Values[i] })
	highest := slices.Max(top.Values)
	highestSent := slices.Max(offered.Values)
	clipNote := ""
	clipMarks := canvas.Rug{Row: 0.965, Color: canvas.Green, Mark: canvas.MarkWedge}
	clipKey := "clipped, up to " + human.Number(highest) + "/s"
	if limit := rateAxisFactor * highestSent; highest > limit { // a burst after an outage must not flatten the rest
		clipNote = fmt.Sprintf(" Bursts of what had waited, up to %s a second, are cut off.", canvas.Number(highest))
		clipMarks.At = centresAbove(top, limit)
		for _, s := range []canvas.Series{ok, failedTop, unknownTop, top} {
			for i := range s.Values {
				s.Values[i] = min(s.Values[i], limit)
			}
		}
		highest = limit
	}
	highest = max(highest, highestSent)
	sentStyle := draw.LineStyle{Color: canvas.Black, Width: 0.8}
	p := v.timePlot(
		canvas.Part{Name: "acknowledged", Plotter: canvas.Area{Low: zero, High: ok, Color: canvas.Sky}, Read: read},
		canvas.Part{Name: "failed", Plotter: canvas.Area{Low: ok, High: failedTop, Color: canvas.Vermilion}},
		canvas.Part{Name: "unknown", Plotter: canvas.Area{Low: failedTop, High: unknownTop, Color: canvas.Purple}},
		canvas.Part{Name: heldUpName, Plotter: canvas.Area{Low: unknownTop, High: top, Color: canvas.Dark}},
		canvas.Part{Name: "offered", Plotter: canvas.Steps{Series: offered, Style: sentStyle}},
		canvas.Part{Name: clipKey, Plotter: clipMarks})
	p.Y.Min = 0
	p.Y.Max = 1.08 * highest
	p.Y.Tick.Marker = canvas.LinearTicks{N: 4}
	legend := []canvas.Entry{
		{Text: "sent", Mark: canvas.MarkLine, Color: canvas.Black},
		{Text: "acknowledged", Mark: canvas.MarkBlock, Color: canvas.Sky},
	}
	if v.s.Ops.Failed > 0 {
		legend = append(legend, canvas.Entry{Text: "failed", Mark: canvas.MarkBlock, Color: canvas.Vermilion})
	}
	if v.s.Ops.Unknown > 0 {
		legend = append(legend, canvas.Entry{Text: "unknown", Mark: canvas.MarkBlock, Color: canvas.Purple})
	}
	if slices.Max(heldUp.Values) > 0 {
		legend = append(legend, canvas.Entry{Text: heldUpName, Mark: canvas.MarkBlock, Color: canvas.Dark})
	}
	if len(clipMarks.At) > 0 {
		legend = append(legend, canvas.Entry{Text: clipKey, Mark: clipMarks.Mark, Color: clipMarks.Color})
	}
	return &canvas.Figure{
		Name: "throughput", Title: "Throughput over time",
		Caption: fmt.Sprintf("Operations in windows of %s s: "+
			"acknowledged ones at the time of the acknowledgement, "+
			"and stacked on them the others, at the time they were due. "+
			"The line: operations sent."+clipNote+v.shadingCaption(), canvas.Number(v.rates.width)),
		Faults: v.faults, Leaders: v.leaderLabels,
		Panels: []canvas.Panel{{Plot: p, Y: "operations/s", Height: 96, Legend: legend}},
	}
}

// centresAbove returns the centre of each window whose value exceeds the limit.
func centresAbove(s canvas.Series, limit float64) (at []float64) {
	for i, value := range s.Values {
		if value > limit {
			at = append(at, (s.Edges[i]+s.Edges[i+1])/2)
		}
	}
	return at
}

// rateAxisFactor limits the y axis, as a multiple of the highest rate sent.
const rateAxisFactor = 1.5

// outcomeRates returns the operations per second in each window. An acknowledgement counts when it arrived, so that
// both an outage and the catch-up after it are visible. A failure counts when it was due, because a timeout can come
// seconds after its cause.
func (v *view) outcomeRates() (ok, failed, unknown, heldUp, offered canvas.Series) {
	w := v.rates
	zero := func(int) float64 { return 0 }
	ok = w.series(zero)
	failed = w.series(zero)
	unknown = w.series(zero)
	heldUp = w.series(zero)
	offered = w.series(zero)
	byOutcome := map[history.Outcome]canvas.Series{history.OK: heldUp, history.Failed: failed, history.Unknown: unknown}
	for i, o := range v.H.Rows() {
		if o.Stage != history.Load {
			continue
		}
		if at, on := w.indexAt(o.Due); on {
			offered.Values[at] += 1 / w.Length(at)
		}
		if !v.Acknowledged(i, o) {
			if at, on := w.indexOfOp(o); on {
				byOutcome[o.Outcome].Values[at] += 1 / w.Length(at)
			}
		} else if at, on := w.indexAt(o.Return); on {
			ok.Values[at] += 1 / w.Length(at)
		}
	}
	return ok, failed, unknown, heldUp, offered
}
