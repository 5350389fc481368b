package figure

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// windows divides a run's load. A window starts at each fault, and at the end of the warm-up.
type windows struct {
	numbers.WindowEdges
	r      *numbers.Reading
	width  float64 // seconds
	onsets numbers.Onsets
}

// windowsOf returns about number windows, each long enough for the given number of operations to be due in it.
func (v *view) windowsOf(number, operations int) windows {
	width := v.end / float64(number)
	if n := v.s.Ops.Offered; n > 0 {
		width = max(width, float64(operations)*v.end/float64(n))
	}
	width = canvas.Nice(min(width, v.end/10))
	size := numbers.WindowSize{Width: width, Shortest: width / 2}
	var began []float64
	for _, span := range v.FaultSpans() {
		began = append(began, span[0])
	}
	onsets := numbers.NewOnsets(began, size.Shortest, v.s.Unavailability)
	starts := []float64{v.s.Warmup}
	for _, o := range onsets {
		if o.At-starts[len(starts)-1] < size.Shortest {
			starts = starts[:len(starts)-1]
		}
		starts = append(starts, o.At)
	}
	return windows{WindowEdges: numbers.DivideLoad(0, v.end, size, starts), r: v.Reading, width: width, onsets: onsets}
}

// indexAt returns the window into which the instant falls, and whether there is one.
func (w windows) indexAt(at time.Duration) (int, bool) { return w.Index(w.r.Since(at)) }

// indexOfOp returns the window in which the operation counts.
func (w windows) indexOfOp(o *history.Row) (int, bool) {
	return w.Index(w.onsets.TimeOf(w.r.Since(o.Due), w.r.Since(o.Return)))
}

// series makes a value for each window.
func (w windows) series(value func(i int) float64) canvas.Series {
	s := canvas.Series{Edges: w.WindowEdges, Values: make([]float64, w.Count())}
	for i := range s.Values {
		s.Values[i] = value(i)
	}
	return s
}
