package scorecard

import (
	"cmp"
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

// disturbanceDetails joins the evidence that the run was disturbed. Beside a disturbance, a brief card leaves out the
// machine's mean load, which adds nothing. An exhausted CPU quota is a cause of its own.
func disturbanceDetails(r run, evidence map[results.WarningKind]string) string {
	disturbances := cmp.Or(evidence[results.WarnStarved], evidence[results.WarnDisturbed])
	load := evidence[results.WarnBusy]
	omitsLoad := r.brief && verdict.ExhaustedQuota(r.Summary) == ""
	if disturbances == "" || load == "" || omitsLoad {
		return cmp.Or(disturbances, load)
	}
	return disturbances + "; " + load
}
