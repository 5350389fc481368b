package index

import (
	"cmp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
)

// ThresholdCheck is the name of the check that holds a run to its thresholds.
const ThresholdCheck = "threshold"

// Thresholds is whether a run kept within its limits. The zero value is that it has none.
type Thresholds string

const (
	ThresholdsKept    Thresholds = "kept"
	ThresholdMissed   Thresholds = "missed"
	ThresholdsUnknown Thresholds = "unknown" // not measured, or the measurements do not count
)

// thresholdCheck combines the results of a run's thresholds, the worst first. Those that were met are named only if
// all were.
func thresholdCheck(held []check.Result) check.Result {
	worstFirst := map[check.Verdict]int{check.Invalid: 0, check.Unknown: 1, check.Valid: 2}
	held = slices.SortedStableFunc(slices.Values(held), func(a, b check.Result) int {
		return cmp.Compare(worstFirst[a.Verdict], worstFirst[b.Verdict])
	})
	worst := held[0].Verdict
	var texts []string
	for _, h := range held {
		if h.Verdict != check.Valid || worst == check.Valid {
			texts = append(texts, h.Name+": "+h.Detail)
		}
	}
	return check.Result{Name: ThresholdCheck, Verdict: worst, Detail: strings.Join(texts, "; ")}
}
