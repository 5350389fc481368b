package figure

import (
	"cmp"
	"fmt"
	"math"
	"sort"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// cdf draws the cumulative distribution of latency for each phase. The y axis spaces 90 %, 99 % and 99.9 % evenly,
// because a fault's cost is in the tail, which a linear axis hides.
func (v *view) cdf() *canvas.Figure {
	var (
		data       []plot.Plotter
		legend     []canvas.Entry
		lo, hi     = math.Inf(1), 0.0
		maxSamples = 0
	)
	styles := [...]canvas.Entry{
		numbers.Before: {Mark: canvas.MarkLine, Color: canvas.Blue},
		numbers.During: {Mark: canvas.MarkDashes, Color: canvas.Vermilion},
		numbers.After:  {Mark: canvas.MarkDots, Color: canvas.Green},
	}
	byPhase, _ := v.Latencies()
	answers := [...]*results.AnswerStats{v.s.Answers.Before, v.s.Answers.During, v.s.Answers.After}
	for i, samples := range byPhase {
		unanswered := cmp.Or(answers[i], new(results.AnswerStats)).Unanswered
		n := len(samples) + unanswered
		if n == 0 {
			continue
		}
		samples = stats.Ordered(samples)
		e := styles[i]
		name := numbers.PhaseNames[i]
		count := fmt.Sprintf("n = %d", n)
		if v.FaultFrom < 0 {
			name = "all"
		}
		if unanswered > 0 {
			count += fmt.Sprintf(", %d unanswered", unanswered)
		}
		e.Text = name + " (" + count + ")"
		legend = append(legend, e)
		data = append(data, canvas.Part{Name: e.Text, Plotter: quantileCurve{samples, unanswered, canvas.LineStyle(e)}})
		if len(samples) > 0 {
			lo = min(lo, ms(samples[0]))
			hi = max(hi, ms(samples[len(samples)-1]))
		}
		maxSamples = max(maxSamples, n)
	}
	if hi == 0 {
		return nil
	}
	p := canvas.NewPlot()
	p.Add(canvas.Grid())
	p.Add(data...)
	canvas.LogAxis(&p.X, lo, hi)
	p.X.Label.Text = "latency (ms)"
	p.Y.Min = 0
	p.Y.Max = max(1, math.Log10(2*float64(maxSamples))+0.05)
	p.Y.Tick.Marker = canvas.Nines{}
	return &canvas.Figure{
		Name: "cdf", Title: "Latency distribution",
		Caption: "The share of operations that were acknowledged within this latency, by phase. " +
			"The vertical axis counts nines to show the tail. " +
			"A curve that ends level stays below 100 % by the share that was unanswered.",
		Panels: []canvas.Panel{{Plot: p, Y: "percentile", Height: 132, Legend: legend}},
	}
}

// quantileCurve draws sorted samples against the nines of their rank. Unanswered operations rank above them all.
type quantileCurve struct {
	sorted     []time.Duration
	unanswered int
	style      draw.LineStyle
}

func (q quantileCurve) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	n := len(q.sorted)
	first := p.X.Min
	if n > 0 {
		first = ms(q.sorted[0])
	}
	var path vg.Path
	path.Move(vg.Point{X: x(first), Y: y(0)})
	point := func(i int) vg.Point {
		// Rank i of n stands at (i - 1/2)/n: the slowest operation is no proof that none is slower.
		share := (float64(i) - 0.5) / float64(n+q.unanswered)
		return vg.Point{X: x(ms(q.sorted[i-1])), Y: y(-math.Log10(1 - share))}
	}
	for i := 0; i < n; {
		last := path[len(path)-1].Pos
		i += 1 + sort.Search(n-i-1, func(k int) bool { // the next that can be told from the last, or the end
			pt := point(i + 1 + k)
			return pt.X-last.X >= 0.3 || pt.Y-last.Y >= 0.3
		})
		path.Line(point(i))
	}
	if q.unanswered > 0 {
		level := y(math.Log10(float64(n+q.unanswered) / float64(q.unanswered)))
		path.Line(vg.Point{X: path[len(path)-1].Pos.X, Y: level})
		path.Line(vg.Point{X: c.Max.X, Y: level})
	}
	c.SetLineStyle(q.style)
	c.Stroke(path)
}

// ms returns d in milliseconds, but at least a microsecond, because a log axis has no 0.
func ms(d time.Duration) float64 { return max(human.Millis(d), 0.001) }
