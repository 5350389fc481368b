package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// FigureNotes returns what a figure must say about its runs: whether they are simulated, and their warnings.
func FigureNotes(runs []Run) (notes []string) {
	runs = WholeRuns(runs)
	note := func(what string, has func(Run) bool) {
		if n := len(runs) - len(slices.DeleteFunc(slices.Clone(runs), has)); n > 0 {
			notes = append(notes, fmt.Sprintf("%s: %d of %s.", what, n, runCountText(len(runs))))
		}
	}
	isReal := func(r Run) bool { return r.Axes[VersionAxis] != results.Simulated }
	if len(runs) > 0 && !slices.ContainsFunc(runs, isReal) {
		notes = append(notes, "Simulated.")
	} else {
		note("Simulated", func(r Run) bool { return !isReal(r) })
	}
	note("Invalid", func(r Run) bool { return r.Verdict == results.StatusInvalid })
	note("Inconclusive, with passes only", func(r Run) bool { return r.Verdict == results.StatusInconclusive })
	note("Older summaries, without redefined measures", func(r Run) bool { return len(r.redefined) > 0 })
	var warnings []results.WarningKind
	for _, r := range runs {
		warnings = append(warnings, results.ShownWarnings(r.Findings.WarningKinds)...)
	}
	slices.Sort(warnings)
	for _, w := range slices.Compact(warnings) {
		has := func(r Run) bool { return slices.Contains(results.ShownWarnings(r.Findings.WarningKinds), w) }
		text := strings.ReplaceAll(string(w), "-", " ")
		if w == results.WarnSimulatedCongestionControl { // a legend may name one that never ran
			text = unsimulatedText(runs, has)
		}
		note("Warning, "+text, has)
	}
	return notes
}

// unsimulatedText names the congestion controls that the selected runs asked for in vain.
func unsimulatedText(runs []Run, selected func(Run) bool) string {
	var names []string
	for _, r := range runs {
		name := cmp.Or(strings.ToUpper(r.Conditions().Asked.CongestionControl), "congestion control")
		if selected(r) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return "the simulator has no " + strings.Join(names, " or ")
}

// runCountText returns "1 run" or "n runs".
func runCountText(n int) string { return human.CountOf(n, "run") }
