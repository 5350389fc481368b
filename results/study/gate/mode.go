package gate

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// A baseline has a second mode if a fifth of its runs, and at least minModeRuns, are modeFactor times as bad as usual.
// A smaller factor would take a few split votes for a mode. With 1.5, twice as many doubled outages pass after three
// good nights: 18 of 400 in place of 9.
const (
	modeFactor  = 3
	minModeRuns = 4
)

// maxModeStreak is the most runs in a row that chance puts into the second mode. That has at most half of the
// baseline's runs, so the probability of one more is below a thousandth.
const maxModeStreak = 9

// A secondMode is the much worse values of a baseline. Whole nights fall into it by chance.
type secondMode struct {
	median float64
	streak int // the runs of the latest nights, up to the current one, that have no run outside it
}

// findSecondMode returns the second mode of the baseline's values, or nil.
func (s *series) findSecondMode(values []float64) *secondMode {
	if len(values) == 0 {
		return nil
	}
	sorted := slices.Sorted(slices.Values(values))
	middle := sorted[(len(sorted)-1)/2] // the median itself may lie between the modes
	isOutside := func(v float64) bool { return !s.isWorseBy(modeFactor, middle, v) }
	bad := slices.DeleteFunc(sorted, isOutside)
	if len(bad) < max(minModeRuns, (len(values)+4)/5) {
		return nil
	}
	mode := &secondMode{median: stats.Median(bad)}
	for _, r := range slices.Backward(append(slices.Clone(s.pending), s.now)) {
		ofNight := valuesOf(r.runs, s.measure)
		if slices.ContainsFunc(ofNight, isOutside) {
			break
		}
		mode.streak += len(ofNight)
	}
	return mode
}

// usualValue returns what a far worse value is measured from. That is the median of the second mode while chance
// explains the latest runs in it, and otherwise the median of the baseline's values.
func (s *series) usualValue(median float64, values []float64) float64 {
	if mode := s.findSecondMode(values); mode != nil && mode.streak <= maxModeStreak {
		return mode.median
	}
	return median
}

// isInSecondMode reports whether all current runs are in the second mode of the baseline's values. Such a night waits,
// or else the mode could become the baseline's median before its streak is long enough.
func (s *series) isInSecondMode(values []float64) bool {
	mode := s.findSecondMode(values)
	return mode != nil && mode.streak > 0
}
