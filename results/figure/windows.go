package figure

import (
	"math"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/canvas"
	"github.com/reckon-bench/reckon/results/numbers"
)

// windows divides the load into intervals of equal length. One starts at the first fault, so that no earlier window
// shows the fault's effect. To allow that, the very first window may be up to 50 % longer or shorter.
type windows struct {
	r     *numbers.Reading
	from  float64 // where the first would begin if it were as long as the others
	width float64 // seconds
	end   float64 // of the axis
	n     int
}

// windowsOf returns about number windows, each long enough for the given number of operations to be due in it.
func (v *view) windowsOf(number, operations int) windows {
	width := v.end / float64(number)
	if n := v.s.Ops.Offered; n > 0 {
		width = max(width, float64(operations)*v.end/float64(n))
	}
	width = canvas.Nice(min(width, v.end/10))
	from := 0.0
	if v.FaultFrom >= 0 {
		if from = math.Mod(v.Since(v.FaultFrom), width); from > width/2 {
			from -= width
		}
	}
	// A last one that is not half full is left out: a rate over a sliver is noise.
	return windows{r: v.Reading, from: from, width: width, end: v.end, n: max(1, int((v.end-from)/width+0.5))}
}

// indexAt returns the window into which the instant falls, and whether there is one.
func (w windows) indexAt(at time.Duration) (int, bool) {
	t := w.r.Since(at)
	i := max(0, int(math.Floor((t-w.from)/w.width+1e-9)))
	return i, t >= 0 && i < w.n
}

// indexOfOp returns the window to which the operation belongs.
func (w windows) indexOfOp(o *history.Row) (int, bool) { return w.indexAt(w.instant(o)) }

// instant returns when the operation was due. For an operation in flight when the first fault began, it returns the
// start of that fault.
func (w windows) instant(o *history.Row) time.Duration {
	if f := w.r.FaultFrom; f >= 0 && o.Due < f && o.Return >= f {
		return f
	}
	return o.Due
}

// length returns how long the i-th window is, in seconds.
func (w windows) length(i int) float64 {
	from, to := w.from+float64(i)*w.width, min(w.from+float64(i+1)*w.width, w.end)
	if i == 0 {
		from = 0
	}
	return to - from
}

// series makes a value for each window.
func (w windows) series(value func(i int) float64) canvas.Series {
	s := canvas.Series{From: w.from, Width: w.width, Values: make([]float64, w.n)}
	for i := range s.Values {
		s.Values[i] = value(i)
	}
	return s
}
