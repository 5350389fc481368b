package validity

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// startTimeMetric is the metric that holds a process's start time, in seconds.
const startTimeMetric = "process_start_time_seconds"

// checkRestarts checks that a killed member's own metrics show a new process afterwards. It reports a defect only if
// two samples on each side have the same start time, because a sample may be recorded some time from when it was taken.
// It ignores a whole number of seconds, which is the boot time on kernels that do not report process start times.
func (ic *injectionChecker) checkRestarts() {
	samples := map[string][]history.Event{}
	for _, e := range byTime(ic.eventsOf(history.Metrics)) {
		if _, ok := e.Data[startTimeMetric]; ok {
			samples[e.Subject] = append(samples[e.Subject], e)
		}
	}
	for _, held := range ic.eventsOf(history.Held) {
		if held.State != history.Dead {
			continue
		}
		before := eventsUntil(samples[held.Subject], held.At-1)
		since := eventsFrom(samples[held.Subject], held.At)
		if len(before) < 2 || len(since) < 2 {
			continue
		}
		var startTimes []float64
		for _, e := range slices.Concat(before[len(before)-2:], since[:2]) {
			startTimes = append(startTimes, e.Data[startTimeMetric])
		}
		if started := slices.Min(startTimes); started == slices.Max(startTimes) && started != math.Trunc(started) {
			ic.harnessDefect(Observed, "%s was killed at %s, but its own metric %s is the same before and after",
				held.Subject, ic.loadTime(held.At), startTimeMetric)
		}
	}
}
