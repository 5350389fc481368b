package site

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// maxLimitRatio bounds how far a trend's axis grows towards a threshold, which would otherwise flatten the points.
const maxLimitRatio = 4

// thresholdsOf returns the run's thresholds, without those on measures that this version does not know.
func thresholdsOf(r *archive.Run) (all []measure.Threshold) {
	for _, rule := range r.Thresholds {
		if t, err := measure.ParseThreshold(rule); err == nil {
			all = append(all, t)
		}
	}
	return all
}

// limitsOf returns the run's thresholds on the measure, with their limits in its unit.
func limitsOf(r *archive.Run, m measure.Measure) (all []measure.Threshold) {
	for _, t := range thresholdsOf(r) {
		if t.Elections {
			t.Limit = t.Limit * 1e3 * r.ElectionTimeout.Seconds()
			t.Elections = false
		}
		if t.Measure.Name == m.Name {
			all = append(all, t)
		}
	}
	return all
}

// defaultTrend returns the newest gated measure, or else that of the newest threshold, or else the first measure. It
// skips those that were not measured.
func defaultTrend(x *archive.Index) measure.Measure {
	for _, matrix := range x.Matrices {
		if matrix.Gated == "" {
			continue
		}
		m, err := measure.Find(matrix.Gated)
		if err == nil && slices.ContainsFunc(x.Runs, func(r *archive.Run) bool { return !math.IsNaN(r.Value(m.Name)) }) {
			return m
		}
	}
	for _, r := range x.Runs {
		for _, t := range thresholdsOf(r) {
			if !math.IsNaN(r.Value(t.Measure.Name)) {
				return t.Measure
			}
		}
	}
	return offeredMeasures(nil)[0]
}
