package plot

import (
	"image/color"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

func TestPassesOfInconclusiveRunsAreDrawn(t *testing.T) {
	t.Setenv("RECKON_TEST_FIGURES", "svg")
	root := t.TempDir()
	write := func(loss string, r resultstest.ComparedRun, passes results.PassOutcomes) {
		r.Flags = map[string]string{"link-loss": loss}
		r.TTR = []float64{1000}
		r.Edit = func(s *results.Summary) { s.Kibishii = &results.Kibishii{Outcomes: passes} }
		r.Write(t, filepath.Join(root, loss))
	}
	write("0", resultstest.ComparedRun{Verdict: results.StatusValid}, results.PassOutcomes{Passed: 9})
	write("5", resultstest.ComparedRun{Verdict: results.StatusValid}, results.PassOutcomes{Passed: 4})
	write("20", resultstest.ComparedRun{Verdict: results.StatusInconclusive},
		results.PassOutcomes{Passed: 1, Failed: 3})
	write("30", resultstest.ComparedRun{Verdict: results.StatusUnknown, Interrupted: true}, results.PassOutcomes{Failed: 5})
	side, err := compare.Load([]string{root})
	require.NoError(t, err)
	for panels, wanted := range map[string][]string{
		"verification":     {"passed (14)", "failed (3)", "Inconclusive, with passes only: 1 of 3"},
		"ttr verification": {"failed (3)", "(no ttr)"},
		"ttr":              {"Left out: 2 runs"},
	} {
		spec := plotspec.WithPanels(strings.Fields(panels)...)
		spec.Width = plotspec.FullWidth // so that no note is wrapped
		for _, l := range side.Left {
			spec.Cells = append(spec.Cells, plotspec.Cell{Dir: l.Dir, Name: filepath.Base(l.Dir), Why: "inconclusive"})
		}
		drawn, err := DrawFigures(side.Runs, []plotspec.Spec{spec}, t.TempDir())
		require.NoError(t, err, "%s: want one figure", panels)
		require.Len(t, drawn.Paths, 1, "%s: want one figure", panels)
		svg, err := os.ReadFile(drawn.Paths[0])
		// The notes themselves are only in the description.
		for _, want := range append(wanted, " in the caption.</text>") {
			if !strings.Contains(string(svg), want) {
				t.Errorf("%s: the figure lacks %q (%v)", panels, want, err)
			}
		}
	}
}

// passRuns returns a run of the fault for each count of passes.
func passRuns(fault string, counts ...results.PassOutcomes) (all []compare.Run) {
	for _, n := range counts {
		all = append(all, compare.Run{Axes: map[string]string{"fault": fault}, Kibishii: &results.Kibishii{Outcomes: n}})
	}
	return all
}

// extentsOf returns the lowest and the highest y of what the first panel draws in the colour.
func extentsOf(s *sheet, ink color.Color, isLine bool) (all []canvas.Span) {
	for _, one := range shapesOf(s) {
		if one.color == ink && one.isLine == isLine {
			extent := canvas.Span{From: math.Inf(1)}
			for _, at := range one.corners {
				y := math.Round(at.Y.Points())
				extent = canvas.Span{From: min(extent.From, y), To: max(extent.To, y)}
			}
			all = append(all, extent)
		}
	}
	return all
}

func TestBarsShowPassesPerRun(t *testing.T) {
	s := sheetOf(t, slices.Concat(
		passRuns("a", results.PassOutcomes{Passed: 20}),
		passRuns("b",
			results.PassOutcomes{Passed: 7}, results.PassOutcomes{Passed: 8}, results.PassOutcomes{Passed: 30}),
	), "verification")
	want := []canvas.Span{{To: 20}, {To: 15}}
	if got := extentsOf(s, canvas.Mix(canvas.Green, 0.45), false); !slices.Equal(got, want) {
		t.Errorf("got the bars %v, want %v", got, want)
	}
	if got := extentsOf(s, canvas.Black, true); !slices.Contains(got, canvas.Span{From: 7, To: 30}) {
		t.Errorf("got the lines %v, want one from 7 to 30", got)
	}
	top := s.chart.Panels[0].Plot.Y.Max
	assert.GreaterOrEqual(t, top, 30.0, "want just above the best run's 30")
	assert.LessOrEqual(t, top, 40.0, "want just above the best run's 30")
}

func TestOneDamagedPassStaysVisible(t *testing.T) {
	clean := results.PassOutcomes{Passed: 5000}
	s := sheetOf(t, slices.Concat(
		passRuns("a", clean), passRuns("b", clean, clean, results.PassOutcomes{Passed: 5000, Damaged: 1}),
	), "verification")
	top := s.chart.Panels[0].Plot.Y.Max
	got := extentsOf(s, canvas.Red, false)
	if assert.Len(t, got, 1, "want one of at least 2%% of the axis up to %v", top) {
		assert.GreaterOrEqual(t, got[0].To-got[0].From, 0.02*top, "want one of at least 2%% of the axis up to %v", top)
		assert.LessOrEqual(t, got[0].To, top, "want one of at least 2%% of the axis up to %v", top)
	}
	if got := s.caption(); !strings.Contains(got, "A rare outcome is drawn higher") {
		t.Errorf("the caption does not say that the part is enlarged: %s", got)
	}
}

func TestLabelOfPassesFitsBesideTime(t *testing.T) {
	s := sheetWith(t, twoSystems(t), "--x=time", "--columns=rate", "--panel=p99", "--panel=verification")
	if got := s.chart.Warnings(); len(got) > 0 {
		t.Errorf("got the warnings %q, want none", got)
	}
}
