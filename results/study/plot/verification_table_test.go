package plot

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// Two earlier releases recorded these runs of corrupt-data.
func TestTotalsAgreeWithTheRecords(t *testing.T) {
	dirs, err := filepath.Glob(testenv.Path("cmd/reckon/command/testdata/recorded") + "/*/kibishii")
	if len(dirs) != 2 {
		t.Fatalf("got the runs %v (%v), want two", dirs, err)
	}
	var table report.VerificationTable
	table.AddRow(nil, nil, len(dirs), compare.LoadPasses(dirs))
	records := table.Records()
	want := resultstest.RecountVerification(t, dirs...)
	want["valid_runs"] = "0"
	if want["damaged_files"] == "0" {
		t.Errorf("got no damage in the records, want some")
	}
	for column, total := range want {
		if got := records[1][slices.Index(records[0], column)]; got != total {
			t.Errorf("%s: got %s, want %s", column, got, total)
		}
	}
}

// workerSummary returns the passes of a run in which 9 of 10 verify passes passed.
func workerSummary(workers int, once bool) *results.Kibishii {
	return &results.Kibishii{
		Workers: workers, Once: once, VerifyPassed: new(9), Verify: results.PassCount{OK: 9, Unknown: 1},
		Outcomes: results.PassOutcomes{Passed: 10, Incomplete: 1}, Files: 600, Bytes: 2e6, Distinct: 40,
		Trees:      &results.TreeSizes{MinFiles: 40, MaxFiles: 40, MinBytes: 655360, MaxBytes: 655360},
		Standstill: results.ByPhase[*float64]{All: new(700.0)},
	}
}

// workerRuns returns two runs of the fault a with one worker, and two of b with three workers that generate once. The
// last is invalid, and has damage and lost writes.
func workerRuns(t *testing.T) []compare.Run {
	return editedRuns(t, []string{"a", "a", "b", "b"}, func(i int, s *results.Summary) {
		s.Setup = &results.Setup{Nodes: 3 + i/2*2}
		s.Kibishii = workerSummary(1+i/2*2, i >= 2)
		s.Findings.Lost = &results.LostWrites{Of: 500}
		if i == 3 {
			s.Verdict = results.StatusInvalid
			s.Kibishii.DistinctDamaged = 2
			s.Findings.Lost = &results.LostWrites{N: 7, Of: 400, Partly: true}
		}
	})
}

func wantParts(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, want := range parts {
		if !strings.Contains(text, want) {
			t.Errorf("got a text without %q, want it:\n%s", want, text)
		}
	}
}

func TestVerificationHasATableOfTotals(t *testing.T) {
	t.Setenv("RECKON_TEST_FIGURES", "svg")
	out := t.TempDir()
	spec := specFrom(t, "--name=kept", "--panel=verification", "--panel=stall", "--label=a=first_one")
	drawn, err := DrawFigures(workerRuns(t), []plotspec.Spec{spec}, out)
	require.NoError(t, err)
	path := filepath.Join(out, "kept-table.tex")
	if want := []string{path}; !slices.Equal(drawn.Tables, want) {
		t.Errorf("got the tables %v, want %v", drawn.Tables, want)
	}
	table, _ := os.ReadFile(path)
	wantParts(t, string(table), "stall (ms)", "Invalid runs.",
		`first\_one & 2 & 2 & 1 & 18 of 20 & 1,200 & 4 MB & 0 of 80 & 0 of 1,000 & repeatedly \\`,
		`b & 2 & 1 & 3 & 18 of 20 & 1,200 & 4 MB & 2 of 80 & 7 of 900$^\ddagger$ & once \\`)
	totals, _ := os.ReadFile(filepath.Join(out, "kept-totals.csv"))
	wantParts(t, string(totals), "fault,runs,valid_runs,", "\na,2,2,2,1,repeatedly,18,20,1200,4000000,0,80,0,1000\n",
		"\nb,2,1,2,3,once,18,20,1200,4000000,2,80,7,900\n")
}

// An invalid run whose measurements do not count is read only for its passes.
func TestTotalsKeepTheLossOfAnUncountedRun(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "run")
	resultstest.ComparedRun{Verdict: results.StatusInvalid, TTR: []float64{900}, Edit: func(s *results.Summary) {
		s.Inconclusive = []string{"the machine was busy"}
		s.Kibishii = workerSummary(1, true)
		s.Findings.Lost = &results.LostWrites{N: 3, Of: 50}
	}}.Write(t, dir)
	var table report.VerificationTable
	table.AddRow(nil, nil, 2, compare.LoadPasses([]string{dir}))
	want := []string{"2†", "0", "1", "9 of 10", "600", "2 MB", "0 of 40", "3 of 50‡"}
	if got := table.Cells(table.Rows[0]); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAFigureReplacesTheTableOfAMatrix(t *testing.T) {
	t.Setenv("RECKON_TEST_FIGURES", "svg")
	out := t.TempDir()
	runs := workerRuns(t)
	whole := report.VerificationTable{Axes: []string{"configuration"}, Keys: []string{"configuration"}}
	whole.AddRow([]string{"all"}, []string{"all"}, len(runs), runs)
	writeAndExpect := func(want string) {
		t.Helper()
		_, err := WriteVerification(whole, out, false)
		require.NoError(t, err)
		table, _ := os.ReadFile(filepath.Join(out, "verification-table.tex"))
		wantParts(t, string(table), want)
	}
	writeAndExpect("all & 4 & 3 & 1 to 3 & 36 of 40")
	spec := specFrom(t, "--name=verification", "--panel=verification")
	_, err := DrawFigures(runs, []plotspec.Spec{spec}, out)
	require.NoError(t, err)
	writeAndExpect("a & 2 & 2 & 1 & 18 of 20")
}

// A revised matrix has moved its figure away, and has kept the table that the user changed.
func TestAFigureIsDrawnBesideAnEditedTable(t *testing.T) {
	t.Setenv("RECKON_TEST_FIGURES", "svg")
	out := t.TempDir()
	runs := workerRuns(t)
	edited := filepath.Join(out, "verification-table.tex")
	require.NoError(t, os.WriteFile(edited, []byte("mine"), 0o666))
	var whole report.VerificationTable
	whole.AddRow(nil, nil, len(runs), runs)
	_, err := WriteVerification(whole, out, false)
	require.NoError(t, err)

	spec := specFrom(t, "--name=verification", "--panel=verification")
	drawn, err := DrawFigures(runs, []plotspec.Spec{spec}, out)
	require.NoError(t, err)
	require.Equal(t, []string{filepath.Join(out, "verification.svg")}, drawn.Paths)
	table, err := os.ReadFile(edited)
	require.NoError(t, err)
	require.Equal(t, "mine", string(table))
}

func TestAMatrixKeepsAUsersFileOfTotals(t *testing.T) {
	out := t.TempDir()
	runs := workerRuns(t)
	var whole report.VerificationTable
	whole.AddRow(nil, nil, len(runs), runs)
	for range 2 { // it replaces its own
		_, err := WriteVerification(whole, out, false)
		require.NoError(t, err)
	}
	totals := filepath.Join(out, "verification-totals.csv")
	require.NoError(t, os.WriteFile(totals, []byte("mine"), 0o666))
	_, err := WriteVerification(whole, out, false)
	require.ErrorContains(t, err, "reckon did not write it")
	kept, err := os.ReadFile(totals)
	require.NoError(t, err)
	require.Equal(t, "mine", string(kept))
}

func TestCaptionNamesWhatDiffers(t *testing.T) {
	wantParts(t, sheetOf(t, workerRuns(t), "ttr").caption(),
		"trees of 40 files and 655.4 kB each.\n",
		"Setup of a: 3 nodes, 1 worker, generated before each verify pass.\n",
		"Setup of b: 5 nodes, 3 workers, generated once before the load.\n")

	byChance := editedRuns(t, []string{"a", "a", "b", "b"}, func(i int, s *results.Summary) {
		s.Setup = &results.Setup{Nodes: 3, Balance: "sticky", LeaderRegion: []string{"east", "west"}[min(i, 1)]}
	})
	wantParts(t, sheetOf(t, byChance, "ttr").caption(),
		"Setup of 1 run: leader in east.\n", "Setup of 3 runs: leader in west.\n")
}

func TestCaptionKeepsEquallyManyRunsApart(t *testing.T) {
	runs := editedRuns(t, []string{"a", "a", "b", "b"}, func(i int, s *results.Summary) {
		s.Setup = &results.Setup{Nodes: 3, Balance: "sticky", LeaderRegion: []string{"east", "west"}[i%2]}
	})
	wantParts(t, sheetOf(t, runs, "ttr").caption(),
		"Setup of 2 runs: leader in east.\n", "Setup of 2 runs: leader in west.\n")
}
