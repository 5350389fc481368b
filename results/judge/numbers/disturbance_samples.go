package numbers

import (
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/results"
)

// The keys of a sample.
const (
	busy           = "busy_pct"
	otherCPU       = "other_cpu_pct"
	nicedCPU       = "niced_cpu_pct"
	throttled      = "throttled_pct"
	cpuPressure    = "psi_cpu_pct"
	diskPressure   = "psi_io_pct"
	memoryPressure = "psi_memory_pct"
	ownWrites      = resources.OwnWritesKey
	otherWrites    = resources.OtherWritesKey
)

// The levels of a disturbance, in percent. A single busy program takes half of two cores, but it leaves the nodes a
// core, so they wait much less.
const (
	minCPUWaitPercent = 75 // of the time some task waited for a CPU
	minOtherPercent   = 40 // of all CPU time, taken by work outside the reckon command
	minWaitPercent    = 50 // of the time some task waited for a disk, or for memory
)

// MinDisturbanceBusyPercent is the share of all CPU time from which processes wait for a CPU.
const MinDisturbanceBusyPercent = 90

// MinDisturbanceThrottledPercent is the share of the time for which a CPU quota must stop a run to count as a cause of
// delay.
const MinDisturbanceThrottledPercent = 10

// A file system's journal counts as other work, and can write five times as much as a store that syncs small writes.
// So other work must write much more than that.
const (
	minOtherWriteRate = 10  // MB/s
	maxOwnWriteShare  = 0.1 // of all bytes
)

// minFloodRate is the rate of the command's writes, in MB/s, from which the kernel's threads that carry them out take
// much CPU time. That time counts as other work.
const minFloodRate = 100

// minDelay is how late a sample must be to show that the run waited for a CPU. The pressure does not show that, because
// it includes the waits of the other work. The sampler has the priority of the nodes.
const minDelay = 10 * time.Millisecond

// A sample describes the machine since the sample before it.
type sample struct {
	history.SpanSeconds
	values map[string]float64
}

// A series is a list of consecutive samples.
type series []sample

// samplesOf returns the samples of the machine, except for the first, whose start is not recorded.
func samplesOf(events []history.Event, loadStart time.Duration) (all series) {
	var from float64
	for _, e := range events {
		if e.Kind == history.Noise {
			to := float64((e.At - loadStart).Microseconds()) / 1e6
			all = append(all, sample{history.SpanSeconds{From: from, To: to}, e.Sample()})
			from = to
		}
	}
	return all[min(1, len(all)):]
}

// nicedReach is for how many samples before and after a late one niced work counts.
const nicedReach = 8

// withNicedWork returns the samples with niced work as a part of the other work, wherever the sampler was late nearby.
// Niced work yields to the nodes only within their scheduling group, and nothing else shows whether it did.
func (s series) withNicedWork() series {
	all := slices.Clone(s)
	for i, x := range s {
		nearby := s[max(0, i-nicedReach):min(len(s), i+nicedReach+1)]
		if x.values[nicedCPU] > 0 && slices.ContainsFunc(nearby, sample.isLate) {
			all[i].values = maps.Clone(x.values)
			all[i].values[otherCPU] += x.values[nicedCPU]
		}
	}
	return all
}

// suggests reports whether the sample may be a part of a disturbance with that cause.
func (s sample) suggests(cause results.DisturbanceCause, injections []results.Injection) bool {
	other, measured := s.values[otherCPU]
	if !measured {
		return false
	}
	isFull := series{s}.waitedForCPU() || s.values[busy] >= MinDisturbanceBusyPercent
	waitedForDisk := s.values[diskPressure] >= minWaitPercent
	isFlooded := s.values[ownWrites] >= minFloodRate
	switch cause {
	case results.DisturbedByCPU:
		return isFull && other >= minOtherPercent && !isFlooded
	case results.DisturbedByStandstill:
		// The store can stop the sampler too, if it takes all of the CPU, the disk or the quota.
		mayBeStore := (isFull && other < minOtherPercent) || waitedForDisk || isFlooded ||
			s.values[throttled] >= MinDisturbanceThrottledPercent
		return s.Length() >= minLength && !mayBeStore
	}
	isNodeFault := func(k results.Injection) bool {
		return len(k.Impaired) > 0 && (k.InForce(s.From) || k.InForce(s.To))
	}
	return waitedForDisk && series{s}.hasFewOwnWrites() && !slices.ContainsFunc(injections, isNodeFault)
}

// isLate reports whether the sampler had to wait.
func (s sample) isLate() bool { return s.Length() >= (resources.SampleInterval + minDelay).Seconds() }

// mean returns the mean of a value over the time of the samples that have it, and reports whether that is most of the
// time.
func (s series) mean(key string) (mean float64, known bool) {
	var sum, seconds float64
	for _, x := range s {
		if v, ok := x.values[key]; ok {
			sum += v * x.Length()
			seconds += x.Length()
		}
	}
	if seconds <= 0 {
		return 0, false
	}
	return sum / seconds, seconds >= minCover*(s[len(s)-1].To-s[0].From)
}

// waitedForCPU reports whether tasks usually waited for a CPU.
func (s series) waitedForCPU() bool {
	pressure, measured := s.mean(cpuPressure)
	if stopped, _ := s.mean(throttled); measured && stopped < MinDisturbanceThrottledPercent {
		return pressure >= minCPUWaitPercent
	}
	used, _ := s.mean(busy) // a throttled task waits on an idle machine too
	return used >= MinDisturbanceBusyPercent
}

// hasFewOwnWrites reports whether at most a small share of the writes is known to be the command's.
func (s series) hasFewOwnWrites() bool {
	own, _ := s.mean(ownWrites)
	other, _ := s.mean(otherWrites)
	return own <= maxOwnWriteShare*(own+other)
}
