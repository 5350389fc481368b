package numbers

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// DisturbanceFillsMachine reports whether other work filled the CPUs on average over the load, of which host has the
// levels. That slows every operation a little, even if it never delays a sample.
func DisturbanceFillsMachine(host map[string]results.Level) bool {
	load := sample{history.SpanSeconds{To: 1}, map[string]float64{}}
	for key, level := range host {
		load.values[key] = level.Mean
	}
	return !load.lacksMemory() && load.suggests(results.DisturbedByCPU, nil) && series{load}.waitedForCPU()
}

// DisturbanceFindSteadyWork returns the times in which other work filled the CPUs, whether or not it delayed a sample.
func DisturbanceFindSteadyWork(events []history.Event, loadStart time.Duration) (all []results.Disturbance) {
	samples := samplesOf(events, loadStart)
	isFull := func(s sample) bool { return !s.lacksMemory() && s.suggests(results.DisturbedByCPU, nil) }
	for first, end := range samples.stretches(isFull) {
		if d, ok := samples[first:end].confirm(results.DisturbedByCPU); ok && !samples.isOwnBurst(first, end) {
			all = append(all, d)
		}
	}
	return all
}

// lacksMemory reports whether tasks waited for memory. The kernel's threads that free it count as other work, although
// the store may have used it up.
func (s sample) lacksMemory() bool { return s.values[memoryPressure] >= minWaitPercent }

// isOwnBurst reports whether the samples from first to end are a burst of the command itself beside steady other work:
// that work was there just before, and the command's share of the CPUs rose by more than its share did.
func (s series) isOwnBurst(first, end int) bool {
	shares := func(of series) (own, other float64) {
		used, _ := of.mean(busy)
		other, _ = of.mean(otherCPU)
		return used - other, other
	}
	precedesLoad := func(x sample) bool { return x.From < 0 } // the command's share always rises as the load begins
	before := slices.DeleteFunc(slices.Clone(s[max(0, first-maxLull-1):first]), precedesLoad)
	ownBefore, otherBefore := shares(before)
	own, other := shares(s[first:end])
	return otherBefore >= minOtherPercent && own-ownBefore > other-otherBefore
}
