package command

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A release has an archive in testdata/half-finished, with a matrix of `fault: all` and two shards of `fault: others`.
// Each has one finished cell (--within 1ns). They go on with their own cells, although this reckon has
// more faults. The first release had neither set, so its files list their faults, and it was interrupted.
func TestHalfFinishedMatricesGoOn(t *testing.T) {
	if testing.Short() {
		t.Skip("package matrix tests stored cells quickly")
	}
	t.Parallel()
	archives, err := filepath.Glob("testdata/half-finished/*.tar.gz")
	require.NoError(t, err, "no archives")
	require.NotEmpty(t, archives, "no archives")
	for _, archive := range archives {
		t.Run(strings.TrimSuffix(filepath.Base(archive), ".tar.gz"), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			tar := exec.Command("tar", "--no-same-owner", "-xzf", archive, "-C", dir)
			out, err := tar.CombinedOutput()
			require.NoError(t, err, "%s", out)
			continueMatrices(t, dir)
		})
	}
}

func continueMatrices(t *testing.T, dir string) {
	reckon := func(status int, args ...string) string {
		t.Helper()
		cmd := exec.Command("reckon", args...)
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "RECKON_TEST_NEW_FAULT=brand-new", "RECKON_TEST_FIGURES=svg")
		out, _ := cmd.CombinedOutput() // its status is below
		if got := cmd.ProcessState.ExitCode(); got != status {
			t.Fatalf("reckon %s: exit status %d, want %d\n%s", strings.Join(args, " "), got, status, out)
		}
		return string(out)
	}
	all := readIndex(t, dir, "all")
	shards := slices.Concat(readIndex(t, dir, "others1").Cells, readIndex(t, dir, "others2").Cells)
	slices.SortFunc(shards, func(a, b *index.Cell) int { return a.Number - b.Number })
	wantCells := func(name string, want []*index.Cell, finished int) *index.Index {
		t.Helper()
		x := readIndex(t, dir, name)
		isSame := func(a, b *index.Cell) bool { return a.Name == b.Name && a.Same(b.Cell) }
		require.True(t, slices.EqualFunc(x.Cells, want, isSame),
			"%s: got %s, want the release's %d cells with %d finished", name, x.Reason, len(want), finished)
		require.Equal(t, finished, len(x.Cells)-x.Unfinished,
			"%s: %s; want the release's %d cells with %d finished", name, x.Reason, len(want), finished)
		return x
	}
	const unfinished = 4
	reckon(unfinished, "merge", "others1", "others2", "--output", "both")
	wantCells("both", shards, 2)
	// The index of an early release lists only its own shard, and this reckon's faults give other cells.
	if second := readIndex(t, dir, "others2"); second.OtherCells != nil || all.All < 10 {
		reckon(unfinished, "merge", "others2", "--output", "one")
		wantCells("one", shards, 1)
	} else if out := reckon(2, "merge", "others2", "--output", "one"); !strings.Contains(out, "give all shards") {
		t.Errorf("one shard: got %s, want the advice to give all", out)
	}

	// Runs from before --congestion-control had the machine's, and are another experiment today.
	kept := 0
	if all.Simulated {
		kept = 2
	}
	if all.Simulated {
		reckon(unfinished, "matrix", "--resume", "all", "--within", "1ns")
		second := wantCells("all", all.Cells, 2).InOrder()[1]
		run, err := results.Open(filepath.Join(dir, "all", index.CellsDir, second.Name))
		require.NoError(t, err)
		plan, err := run.ReadPlan()
		assert.NoError(t, err)
		assert.Equal(t, []string{"cubic"}, plan.Flags["congestion-control"])
	} else { // the release had no simulated matrices
		reckon(0, "matrix", "--resume", "all", "--dry-run")
		wantCells("all", all.Cells, 1)
	}

	file := filepath.Join(dir, "both", index.MatrixFile)
	edit(t, file, "system: ", "thresholds: [errors < 100%]\nsystem: ")
	out := reckon(0, "matrix", file, "--resume", "both", "--dry-run")
	if want := fmt.Sprintf("sets aside %d\n", 2-kept); !strings.Contains(out, want) {
		t.Errorf("with a new threshold: got %s, want %q", out, want)
	}
}

func readIndex(t *testing.T, dir, name string) *index.Index {
	t.Helper()
	x := new(index.Index)
	b, err := os.ReadFile(filepath.Join(dir, name, index.IndexFile))
	if err == nil {
		err = json.Unmarshal(b, x)
	}
	require.NoError(t, err)
	return x
}
