package plot

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

func TestNotesGoToTheTerminal(t *testing.T) {
	runs := sweepRuns("a", "b", "c")
	runs[2].Axes[compare.VersionAxis] = results.Simulated
	runs[0].Verdict = results.StatusInvalid
	runs[1].Findings.WarningKinds = []results.WarningKind{results.WarnBusy}
	spec := specOf(t, plotspec.Spec{Name: "f", X: "fault"}, "p99")
	wantLine := []string{"Partly simulated. Invalid runs. 2 warnings in the caption."}
	if got := firstSheet(t, runs, spec).chart.Notes; !slices.Equal(got, wantLine) {
		t.Errorf("got the lines %q, want %q", got, wantLine)
	}
	drawn, err := DrawFigures(runs, []plotspec.Spec{spec}, t.TempDir())
	for _, want := range []string{"figure f: disturbed: 1 of 3 runs", "figure f: invalid: 1 of 3 runs"} {
		assert.NoError(t, err)
		assert.Contains(t, drawn.Warnings, want)
	}
}
