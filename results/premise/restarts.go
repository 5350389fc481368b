package premise

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// startTime is the metric in which a process says when it started, in seconds.
const startTime = "process_start_time_seconds"

// restarts: a member that was killed is another process afterwards, by its own metrics. Two samples on each side must
// say otherwise, as one may be recorded some time from when it was taken. A whole number of seconds says nothing: it is
// the time of booting where a kernel does not tell when processes start.
func (r *reading) restarts() {
	samples := map[string][]history.Event{}
	for _, e := range byTime(r.of(history.Metrics)) {
		if _, told := e.Data[startTime]; told {
			samples[e.Subject] = append(samples[e.Subject], e)
		}
	}
	for _, held := range r.of(history.Held) {
		if held.State != history.Dead {
			continue
		}
		before, since := eventsUntil(samples[held.Subject], held.At-1), eventsFrom(samples[held.Subject], held.At)
		if len(before) < 2 || len(since) < 2 {
			continue
		}
		var around []float64
		for _, e := range slices.Concat(before[len(before)-2:], since[:2]) {
			around = append(around, e.Data[startTime])
		}
		if started := slices.Min(around); started == slices.Max(around) && started != math.Trunc(started) {
			r.doubt(Observed, "%s was killed at %s, but its own metric %s is the same before and after",
				held.Subject, r.since(held.At), startTime)
		}
	}
}
