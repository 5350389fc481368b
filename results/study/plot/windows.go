package plot

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A window is at least minWindowWidth points wide. It should hold enough operations for a rate, or for a latency. It
// shrinks to minWindowOps so that it does not hide a fault. It grows until it holds the operations that a quantile
// needs, if that leaves minQuantileWindows and hides no fault.
const (
	minWindowWidth = 0.35
	minWindows     = 10
	opsPerRate     = 50
	opsPerLatency  = 100
	minWindowOps   = 10

	minQuantileWindows = 3
)

// maxGivenWindows bounds the windows of a run if the user sets their width.
const maxGivenWindows = 100_000

// faultSpans returns the injections in the order of time. One that began on time has its planned times, which all
// repeats share.
func faultSpans(injections []results.Injection) (all []canvas.Span) {
	for _, k := range injections {
		switch {
		case !k.TookEffect():
		case k.Triggered == nil && math.Abs(*k.Acted-k.Planned[0]) < results.JustThen:
			all = append(all, canvas.Span{From: k.Planned[0], To: k.Planned[1]})
		default:
			all = append(all, canvas.Span{From: *k.Acted, To: *cmp.Or(k.Healed, new(max(*k.Acted, k.Planned[1])))})
		}
	}
	slices.SortFunc(all, func(a, b canvas.Span) int { return cmp.Compare(a.From, b.From) })
	return all
}

// faultStarts returns when any of the runs had an injection, in order.
func faultStarts(runs ...compare.Run) (starts []float64) {
	for _, r := range runs {
		for _, span := range faultSpans(r.Conditions().Injections) {
			starts = append(starts, span.From)
		}
	}
	slices.Sort(starts)
	return slices.Compact(starts)
}

// shortestPeriod returns the least time from the start of a span to that of one which begins after its end, or +Inf.
// The spans are sorted.
func shortestPeriod(spans []canvas.Span) float64 {
	period := math.Inf(1)
	for _, span := range spans {
		if next := sort.Search(len(spans), func(i int) bool { return spans[i].From > span.To }); next < len(spans) {
			period = min(period, spans[next].From-span.From)
		}
	}
	return period
}

// opRate returns the operations per second of a run or a slice.
func opRate(r compare.Run) float64 {
	rate, _ := compare.Size(valueOf(r, "rate"))
	if r.Slice.Label != "" || isClosedLoop(r) {
		rate = 0 // only the throughput tells
	}
	return max(rate, r.Values[plotspec.Throughput])
}

// measureRate returns the operations per second that the measure counts in a run or a slice.
func measureRate(r compare.Run, m measure.Measure) float64 {
	part, _ := findSlice(r, selectorFor(r, m))
	seconds, _ := compare.Size(valueOf(r, "duration"))
	if m.Selector() == (measure.Selector{}) || part.Answers.All == nil {
		return opRate(r)
	}
	return float64(part.Answers.All.Sent) / seconds
}

// opsForQuantile returns how many operations a quantile needs so that it is not their maximum. It returns 0 for other
// measures.
func opsForQuantile(m measure.Measure) int {
	if q := plotspec.Quantile(m); 0 < q && q < 1 {
		return int(math.Round(1 / (1 - q)))
	}
	return 0
}

// windowWidth returns a round width that suits all runs of the sheet.
func (tp *timePanels) windowWidth() time.Duration {
	ops := float64(opsPerRate)
	if slices.ContainsFunc(tp.timeMeasures(), func(m measure.Measure) bool { return plotspec.Quantile(m) > 0 }) {
		ops = opsPerLatency
	}
	period := math.Inf(1)
	for _, r := range tp.group.runs {
		period = min(period, shortestPeriod(faultSpans(r.Conditions().Injections)))
	}
	maxWindows := tp.chart.ColumnWidth(len(tp.columns)) / minWindowWidth
	least := 0.0
	for _, r := range tp.group.runs {
		seconds, _ := compare.Size(valueOf(r, "duration"))
		rate := opRate(r)
		forFaults := max(period/4, minWindowOps/rate) // a period has two windows even after rounding
		least = max(least, seconds/maxWindows, min(seconds/minWindows, ops/rate, forFaults))
		for _, m := range tp.timeMeasures() {
			needed := float64(opsForQuantile(m)) / measureRate(r, m)
			if needed <= forFaults && roundWidth(needed).Seconds() <= seconds/minQuantileWindows {
				least = max(least, needed)
			}
		}
	}
	return roundWidth(least)
}

// roundWidth returns the first of 100 ms, 200 ms, 500 ms, 1 s and so on that is at least so many seconds long.
func roundWidth(least float64) time.Duration {
	for decade := 100 * time.Millisecond; decade < time.Hour; decade *= 10 {
		for _, width := range []time.Duration{decade, 2 * decade, 5 * decade} {
			if width.Seconds() >= least {
				return width
			}
		}
	}
	return time.Hour
}

// A divideFunc returns the windows of a run's load after its warm-up.
type divideFunc func(*numbers.Reading) numbers.WindowEdges

// sharedWindows gives all runs of the sheet the same windows. A width that the user gave is exact.
func (tp *timePanels) sharedWindows() divideFunc {
	starts := faultStarts(tp.group.runs...)
	size := numbers.WindowSize{Width: tp.window.Seconds(), Shortest: tp.window.Seconds() * minWindowOps / opsPerRate}
	for _, r := range tp.group.runs {
		size.Shortest = min(max(size.Shortest, minWindowOps/opRate(r)), size.Width/2)
	}
	return func(r *numbers.Reading) numbers.WindowEdges {
		from := r.Info.Warmup.Seconds()
		to := r.Since(r.LoadEnd)
		if tp.Window > 0 || len(starts) == 0 {
			return numbers.EvenWindows(from, to, size.Width)
		}
		return numbers.DivideLoad(from, min(to, numbers.AxisEnd(to, r.Info.Duration.Seconds())), size, starts)
	}
}
