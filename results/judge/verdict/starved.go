package verdict

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// covering describes the disturbances that cover the time between two instants. It returns "" if they do not cover it.
func (r reading) covering(all []results.Disturbance, from, to time.Duration) string {
	at := history.SpanSeconds{From: r.Since(from), To: r.Since(to)}
	if !numbers.DisturbanceCover(all, at) {
		return ""
	}
	isOutside := func(d results.Disturbance) bool { return d.Span[1] <= at.From || d.Span[0] >= at.To }
	return numbers.DisturbanceDescribe(slices.DeleteFunc(numbers.DisturbanceExcusing(all), isOutside))
}

// minBurningCores is the mean CPU use of all nodes together from which they count as a cause of their own waits.
const minBurningCores = 0.75

// StarvesItself reports whether the nodes would wait for a CPU without the other work too. The machine's CPU pressure
// includes the waits of a throttled node, and those of nodes that compete with each other.
func StarvesItself(s *results.Summary) bool {
	throttles := func(k results.Injection) bool { return k.Has(reckon.Throttles) && k.TookEffect() && !k.Marked }
	if slices.ContainsFunc(s.Injections, throttles) {
		return true
	}
	return s.Resources != nil && s.Resources.CPUTime != nil && *s.Resources.CPUTime >= 1e3*minBurningCores*s.LoadEnd
}
