package plot

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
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
	write("20", resultstest.ComparedRun{Verdict: results.StatusHarness}, results.PassOutcomes{Passed: 1, Failed: 3})
	write("30", resultstest.ComparedRun{Verdict: results.StatusUnknown, Interrupted: true}, results.PassOutcomes{Failed: 5})
	side, err := compare.Load([]string{root})
	if err != nil {
		t.Fatal(err)
	}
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
		if err != nil || len(drawn.Paths) != 1 {
			t.Fatalf("%s: got %v, %v; want one figure", panels, drawn.Paths, err)
		}
		svg, err := os.ReadFile(drawn.Paths[0])
		for _, want := range wanted {
			if !strings.Contains(string(svg), want) {
				t.Errorf("%s: the figure lacks %q (%v)", panels, want, err)
			}
		}
	}
}
