package plotspec

import (
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// NameAxis is the axis on which each configuration of a matrix is one value.
const NameAxis = "name"

// A Cell is a run that was planned, whether or not it has a result.
type Cell struct {
	Dir    string            // as compare.Load records it
	Name   string            // of its configuration: the name in the file, or else what varies
	Named  bool              // the file gave the name
	Values map[string]string // its arguments and flags, as the file gives them
	Why    string            // why it is left out if there is no such run: "inconclusive"
}

// WholeRun returns the measure that tables and figures show for a run without a fault, in place of one during or after
// the fault, or of the worst fault. ok is false for other runs and measures.
func WholeRun(m measure.Measure, fault string) (whole measure.Measure, ok bool) {
	if fault != "none" {
		return m, false
	}
	return m.WithoutFault()
}

// WithSLO returns the label of a measure that was judged by another SLO than a run's own, in milliseconds: "missed SLO
// of 200 ms" or "goodput at SLO 200 ms".
func WithSLO(label string, ms float64) string {
	if before, after, ok := strings.Cut(label, "SLO"); ok && !strings.HasPrefix(after, "{") {
		return before + "SLO of " + human.Length(ms) + after
	}
	return label + " at SLO " + human.Length(ms)
}
