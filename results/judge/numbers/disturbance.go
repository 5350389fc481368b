package numbers

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// The code in disturbance*.go locates the times in which the machine was not available to a run. It reads the samples
// of the machine in the run's record, and is pure.
//
// A disturbance excuses a bad result only on evidence that a faulty store could not have caused. A record that does not
// tell the command's CPU time from that of other work has no disturbances.

const (
	// minLength is the length of the shortest disturbance, in seconds. Shorter ones are usual on a quiet machine.
	minLength = 0.7
	// maxLull is how many samples in a row may show nothing within a disturbance.
	maxLull = 2
	// minCover is the share of a time that disturbances must take to leave too little of it to judge.
	minCover = 0.75
)

// DisturbanceFind returns the disturbances of the whole run, in the order of time. They do not overlap. Their times
// count from loadStart, as those of the injections do.
func DisturbanceFind(
	events []history.Event, loadStart time.Duration, injections []results.Injection,
) (all []results.Disturbance) {
	samples := samplesOf(events, loadStart).withNicedWork()
	owners := make([]*results.Disturbance, len(samples))
	// One program can cause several kinds at once. The first kind that is confirmed gets the sample.
	for _, kind := range []struct {
		cause       results.DisturbanceCause
		lacksMemory bool // the writes may then be the store's swapping
	}{
		{results.DisturbedByCPU, false}, {results.DisturbedByStandstill, false},
		{results.DisturbedByDisk, false}, {results.DisturbedByDisk, true},
	} {
		matches := func(s sample) bool {
			return s.lacksMemory() == kind.lacksMemory && s.suggests(kind.cause, injections)
		}
		for first, end := range samples.stretches(matches) {
			d, ok := samples[first:end].confirm(kind.cause)
			d.Excuses = d.Excuses && !kind.lacksMemory
			if kind.cause == results.DisturbedByCPU {
				ok = ok && slices.ContainsFunc(samples[first:end], sample.isLate) && !samples.isOwnBurst(first, end)
			}
			for i := first; ok && i < end; i++ {
				owners[i] = cmp.Or(owners[i], &d)
			}
		}
	}
	for i, d := range owners {
		if d == nil {
			continue
		}
		if i == 0 || owners[i-1] != d {
			all = append(all, *d)
			all[len(all)-1].Span[0] = samples[i].From
		}
		all[len(all)-1].Span[1] = samples[i].To
	}
	return all
}

// stretches yields the bounds of each series of samples that match, apart from short lulls.
func (s series) stretches(matches func(sample) bool) iter.Seq2[int, int] {
	return func(yield func(first, end int) bool) {
		for first := 0; first < len(s); first++ {
			if !matches(s[first]) {
				continue
			}
			end := first + 1
			for i := end; i < len(s) && i-end <= maxLull; i++ {
				if matches(s[i]) {
					end = i + 1
				}
			}
			if !yield(first, end) {
				return
			}
			first = end
		}
	}
}

// confirm returns the disturbance that the samples show together, and reports whether they show one.
func (s series) confirm(cause results.DisturbanceCause) (d results.Disturbance, ok bool) {
	at := history.SpanSeconds{From: s[0].From, To: s[len(s)-1].To}
	d = results.Disturbance{Cause: cause, Span: [2]float64{at.From, at.To}, Excuses: true}
	switch cause {
	case results.DisturbedByCPU:
		d.Percent, _ = s.mean(otherCPU)
		ok = d.Percent >= minOtherPercent && s.waitedForCPU()
	case results.DisturbedByDisk:
		d.Percent, _ = s.mean(diskPressure)
		rate, known := s.mean(otherWrites)
		d.Excuses = known
		ok = !known || (rate >= minOtherWriteRate && s.hasFewOwnWrites())
	case results.DisturbedByStandstill:
		ok = true
	}
	d.Percent = stats.Round(d.Percent, 3)
	return d, ok && at.Length() >= minLength
}

// DisturbanceOfLoad returns the parts of the disturbances that lie in a load of that many seconds. It omits a disk that
// was busy with unknown writes for over half of the load, because that is how this store runs on this disk.
func DisturbanceOfLoad(all []results.Disturbance, loadEnd float64) (within []results.Disturbance) {
	var unexplained float64
	for _, d := range all {
		d.Span = [2]float64{max(0, d.Span[0]), min(d.Span[1], loadEnd)}
		if disturbanceLength(d) <= 0 {
			continue
		}
		within = append(within, d)
		if !d.Excuses {
			unexplained += disturbanceLength(d)
		}
	}
	if unexplained > loadEnd/2 {
		return DisturbanceExcusing(within)
	}
	return within
}

// DisturbanceLeaveTime reports whether the disturbances of a load of that many seconds leave more of it than a short
// lull.
func DisturbanceLeaveTime(ofLoad []results.Disturbance, loadEnd float64) bool {
	for _, d := range ofLoad {
		loadEnd -= disturbanceLength(d)
	}
	return loadEnd >= minLength
}

// disturbanceLength returns the length of the disturbance in seconds.
func disturbanceLength(d results.Disturbance) float64 { return d.Span[1] - d.Span[0] }

// DisturbanceExcusing returns the disturbances that can excuse a bad result.
func DisturbanceExcusing(all []results.Disturbance) (excusing []results.Disturbance) {
	for _, d := range all {
		if d.Excuses {
			excusing = append(excusing, d)
		}
	}
	return excusing
}

// DisturbanceCover reports whether the disturbances that can excuse a bad result take most of the time.
func DisturbanceCover(all []results.Disturbance, at history.SpanSeconds) bool {
	var millis float64
	for _, d := range DisturbanceExcusing(all) {
		millis += results.Overlap([2]float64{at.From, at.To}, d.Span)
	}
	return millis > 0 && millis/1e3 >= minCover*at.Length()
}
