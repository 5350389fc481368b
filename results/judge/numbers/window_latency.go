package numbers

import (
	"math"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// WindowAnswers counts the operations that were due in a window.
type WindowAnswers struct{ Served, Unanswered int }

// AreFew reports whether most operations were unanswered.
func (a WindowAnswers) AreFew() bool { return a.Unanswered > a.Served }

// HideFlattering sets latencies to NaN in the windows in which most operations were unanswered, because the few answers
// could make a failing store look fast. A latency of the tail, such as p99, stays if it is above the median of the
// other windows. Both slices have an element for each window.
func HideFlattering(latencies []float64, answers []WindowAnswers, isTail bool) {
	var others []float64
	for i, v := range latencies {
		if !math.IsNaN(v) && !answers[i].AreFew() {
			others = append(others, v)
		}
	}
	usual := stats.Median(others)
	for i, v := range latencies {
		isSlowTail := isTail && v > usual
		if answers[i].AreFew() && !isSlowTail {
			latencies[i] = math.NaN()
		}
	}
}
