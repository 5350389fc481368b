package matrix

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// writeShard returns the directory of a finished nightly.yaml, whose file ends with the further lines.
func writeShard(t *testing.T, further string) string {
	text := "system: memory\ntopology: simple\nworkload: uniform\nfault: leader\n" +
		"figures: [{name: overview, panel: verification}]\n" + further
	f, err := matrix.Parse("nightly.yaml", []byte(text))
	require.NoError(t, err)
	cells, err := planCells(f, simulate.Plans{})
	require.NoError(t, err)
	d, err := campaign.Create(filepath.Join(t.TempDir(), "shard"), f, cells, matrix.Shard{}, "test")
	require.NoError(t, err)
	for _, c := range d.Index.Cells {
		run := resultstest.ComparedRun{System: c.Args.System, TTR: []float64{1000}, Gap: 1000}
		run.Edit = func(s *results.Summary) {
			s.Args = c.Args.List()
			s.Seed = c.Seed
		}
		run.Write(t, d.Path(index.CellsDir, c.Name))
		require.NoError(t, os.WriteFile(d.Path(index.CellsDir, c.Name, results.ReportFile), []byte("a report"), 0o666))
	}
	d, err = campaign.Resume(d.Path())
	require.NoError(t, err)
	require.NoError(t, d.Write())
	return d.Path()
}

// runMerge returns what the command printed. It replaces the standard streams, so its test must not be parallel.
func runMerge(t *testing.T, args ...string) (printed string, _ error) {
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	defer log.Close()
	for _, stream := range []**os.File{&os.Stdout, &os.Stderr} {
		former := *stream
		*stream = log
		defer func() { *stream = former }()
	}
	merge := NewMerge("", simulate.Plans{})
	merge.SetArgs(args)
	status := merge.Execute()
	text, err := os.ReadFile(log.Name())
	require.NoError(t, err)
	return string(text), status
}

func TestMergeStoresANightAndWarnsWithoutRepeats(t *testing.T) {
	for further, wantWarnings := range map[string]int{"repeats: 1": 0, "": 1} {
		history := t.TempDir()
		printed, err := runMerge(t, writeShard(t, further), "--baseline", history, "--keep", "1")
		require.NoError(t, err)
		if got := strings.Count(printed, "warning: "); got != wantWarnings {
			t.Errorf("%q: got %d warnings, want %d, in\n%s", further, got, wantWarnings, printed)
		}
		if got := strings.Count(printed, "nightly.yaml has no repeats"); got != wantWarnings {
			t.Errorf("%q: got %d warnings of repeats, want %d, in\n%s", further, got, wantWarnings, printed)
		}
		nights, err := readNights(history)
		require.NoError(t, err)
		if len(nights) != 1 {
			t.Fatalf("%q: got %d nights, want 1", further, len(nights))
		}
		want := "report: " + filepath.Join(history, nights[0].path, index.PageFile)
		if !strings.Contains(printed, want) {
			t.Errorf("%q: got\n%s\nwant %s", further, printed, want)
		}
	}
}

func TestMergeCopiesANightAndDeletesOldOnes(t *testing.T) {
	history := t.TempDir()
	for year := 2001; year <= 2003; year++ {
		x := indexOfDay(1)
		x.Started = x.Started.AddDate(year-x.Started.Year(), 0, 0)
		writeNight(t, filepath.Join(history, fmt.Sprint(year, "0101-021700")), x)
	}
	out := filepath.Join(t.TempDir(), "whole")
	public := t.TempDir()
	_, err := runMerge(t, writeShard(t, "repeats: 1"),
		"--output", out, "--baseline", history, "--keep", "2", "--site", public)
	require.NoError(t, err)
	nights, err := readNights(history)
	require.NoError(t, err)
	if len(nights) != 2 {
		t.Fatalf("got the nights %+v, want 2", nights)
	}
	if got, want := nights[1].path, "20030101-021700"; got != want {
		t.Errorf("got the older night %s, want %s", got, want)
	}
	_, err = os.Stat(filepath.Join(public, index.JUnitFile))
	require.NoError(t, err)

	// The next night finds only files of its own in the site.
	_, err = runMerge(t, writeShard(t, "repeats: 1"), "--baseline", history, "--site", public)
	require.NoError(t, err)
}

func TestMergeRefusesABaselineForObservedRuns(t *testing.T) {
	run := filepath.Join(t.TempDir(), "zone-a")
	resultstest.ComparedRun{System: "etcd", TTR: []float64{1000}}.Write(t, run)
	dir, err := results.Open(run)
	require.NoError(t, err)
	f, err := dir.ReadPlan()
	require.NoError(t, err)
	f.Observed = new(results.Observed)
	require.NoError(t, dir.WritePlan(f))
	for flag, want := range map[string]string{"--baseline": "not to observed runs", "--output": "at least two runs"} {
		_, err := runMerge(t, run, flag, filepath.Join(t.TempDir(), "new"))
		if got := fmt.Sprint(err); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %q", flag, got, want)
		}
	}
}
