package tune

import (
	"math"
	"slices"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// figure plots the outage and the rate of leader changes against the election timeout, with and without pre-vote. It
// shows only the setups with ten heartbeats per timeout.
func figure(all []Point) canvas.Chart {
	var shown []Point
	var ticks plot.ConstantTicks
	labelled := math.Inf(-1)
	for _, p := range all {
		if p.Heartbeat != p.Election/10 {
			continue
		}
		shown = append(shown, p)
		at := logPosition(p.Election)
		if slices.ContainsFunc(ticks, func(t plot.Tick) bool { return t.Value == at }) {
			continue
		}
		t := plot.Tick{Value: at, Label: p.Election.String()}
		if at-labelled < minLabelGap {
			t.Label = ""
		} else {
			labelled = at
		}
		ticks = append(ticks, t)
	}
	panel := func(of func(Point) (mid, low, high float64)) *plot.Plot {
		p := canvas.NewPlot()
		most := 0.0
		for _, pt := range shown {
			_, _, high := of(pt)
			most = max(most, high)
		}
		p.Add(canvas.Grid(), marks{shown, of})
		canvas.LinearAxis(&p.Y, 0, most*1.1, 5)
		p.X.Min = ticks[0].Value - 0.1
		p.X.Max = ticks[len(ticks)-1].Value + 0.1
		p.X.Tick.Marker = ticks
		return p
	}
	down := panel(func(p Point) (mid, low, high float64) {
		mid, low, high = p.Median()
		return mid / 1000, low / 1000, high / 1000
	})
	replaced := panel(func(p Point) (mid, low, high float64) {
		mid, low, high = p.Daily()
		if p.Changes == 0 && slices.ContainsFunc(shown, func(q Point) bool { return q.Calm != p.Calm }) {
			high = 0 // the intervals would only show which was watched for longer
		}
		return math.Log10(mid + 1), math.Log10(low + 1), math.Log10(high + 1)
	})
	replaced.Y.Tick.Marker = logTicks(replaced.Y.Max)
	replaced.X.Label.Text = "election timeout"
	legend := []canvas.Key{{Text: "with pre-vote", Color: canvas.Blue}}
	if slices.ContainsFunc(shown, func(p Point) bool { return !p.PreVote }) {
		legend = append(legend, canvas.Key{Text: "without", Color: canvas.Vermilion, Dashed: true})
	}
	return canvas.Chart{
		Name: "tune", Title: "What an election timeout costs", Left: 46, Notes: []string{"Simulated."},
		Caption: "Ten heartbeats to a timeout. Above: how long there is no service after the leader's death, " +
			"median with its 95 % interval. Below: how many elections a day replace a healthy leader.",
		Panels: []canvas.ChartPanel{
			{Plot: down, Y: "outage (s)", Height: 110, Legend: legend},
			{Plot: replaced, Y: "needless elections a day", Height: 110},
		},
	}
}

// logTicks returns the ticks of an axis of log10(n+1) that ends at most. It marks the powers of ten, and on a short axis
// also their multiples by 2 and 5.
func logTicks(most float64) (ticks plot.ConstantTicks) {
	mark := func(n int) {
		if v := math.Log10(float64(n) + 1); v <= most {
			ticks = append(ticks, plot.Tick{Value: v, Label: human.Count(n)})
		}
	}
	mark(0)
	for n := 1; n <= 100_000; n *= 10 {
		if most >= 3 {
			if n > 1 { // its label would overlap that of 0
				mark(n)
			}
			continue
		}
		mark(n)
		mark(2 * n)
		mark(5 * n)
	}
	return ticks
}

// minLabelGap is the least distance between two labels on the x axis, in the unit of logPosition.
const minLabelGap = 0.5

// logPosition returns the position of a timeout on the logarithmic x axis.
func logPosition(d time.Duration) float64 { return math.Log(d.Seconds()) }

// marks draws the points with their intervals, and a line through each series.
type marks struct {
	points []Point
	of     func(Point) (mid, low, high float64)
}

func (m marks) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	for i, preVote := range []bool{true, false} {
		line := draw.LineStyle{Color: canvas.Blue, Width: 1}
		if !preVote {
			line.Color = canvas.Vermilion
			line.Dashes = canvas.Dashes
		}
		shift := vg.Length(i)*2.4 - 1.2
		var through []vg.Point
		for _, pt := range m.points {
			if pt.PreVote != preVote {
				continue
			}
			mid, low, high := m.of(pt)
			at := vg.Point{X: x(logPosition(pt.Election)) + shift, Y: y(mid)}
			c.StrokeLine2(draw.LineStyle{Color: line.Color, Width: 1}, at.X, y(low), at.X, y(high))
			canvas.FillRect(c, line.Color, at.X-1.8, at.Y-1.8, at.X+1.8, at.Y+1.8)
			through = append(through, at)
		}
		c.StrokeLines(line, through)
	}
}
