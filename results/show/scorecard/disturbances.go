package scorecard

import (
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// disturbanceMark returns the remark on a time that overlaps a disturbance, or "". The warning says what that was.
func disturbanceMark(r run, at [2]float64) string {
	const minOverlap = 100 // ms; the machine's samples do not date a disturbance more exactly
	overlaps := func(d results.Disturbance) bool { return results.Overlap(at, d.Span) >= minOverlap }
	if slices.ContainsFunc(r.Disturbances, overlaps) {
		return "overlaps a disturbance"
	}
	return ""
}

// repeatsDisturbance reports whether the warning of a busy machine adds nothing to that of other work. An exhausted CPU
// quota is a cause of its own.
func repeatsDisturbance(r run) bool {
	isDisturbed := r.Findings.Starved() || slices.Contains(r.Findings.Doubts, results.DoubtDisturbed)
	return isDisturbed && verdict.ExhaustedQuota(r.Summary) == ""
}
