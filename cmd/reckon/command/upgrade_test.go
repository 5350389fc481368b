package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// An upgrade is a directory with the simulated matrices that efff503f wrote, and their files. The archive
// testdata/efff503f.tar.gz lacks only their figures and index.html.
//
//	stopped  a matrix that --fail-fast stopped at a lost write, on zones that have other links today
//	invalid  the shard of that matrix which has the lost write
//	valid    a shard on those zones that lost nothing
//	losses   a shard whose --wan-matrix has a column of losses, which was ignored
//	plain    a shard whose --wan-matrix has only round trips
type upgrade struct {
	t    *testing.T
	root string
}

func newUpgrade(t *testing.T) upgrade {
	t.Parallel()
	u := upgrade{t, t.TempDir()}
	tar := exec.Command("tar", "--no-same-owner", "-xzf", "testdata/efff503f.tar.gz", "-C", u.root)
	out, err := tar.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return u
}

// reckon runs the command line, which must end with the status and print the parts.
func (u upgrade) reckon(status int, line string, parts ...string) {
	u.t.Helper()
	cmd := exec.Command("reckon", strings.Fields(line)...)
	cmd.Dir = u.root
	cmd.Env = append(os.Environ(), "RECKON_TEST_FIGURES=svg")
	out, _ := cmd.CombinedOutput() // its status is below
	if got := cmd.ProcessState.ExitCode(); got != status {
		u.t.Fatalf("reckon %s: got exit status %d, want %d\n%s", line, got, status, out)
	}
	for _, part := range parts {
		if !strings.Contains(string(out), part) {
			u.t.Errorf("reckon %s: got %s\nwant %q in it", line, out, part)
		}
	}
}

// wantUncountedViolation checks that the release's invalid run is in the matrix, and that its numbers do not count.
func (u upgrade) wantUncountedViolation(name string) {
	u.t.Helper()
	x := readIndex(u.t, u.root, name)
	i := slices.IndexFunc(x.Cells, func(c *index.Cell) bool { return c.Outcome != nil && c.Outcome.Uncounted })
	if i < 0 {
		u.t.Fatalf("%s: got %s, want a run whose numbers do not count", name, x.Reason)
	}
	if got := x.Cells[i].Verdict(); got != results.StatusInvalid {
		u.t.Errorf("%s: got the verdict %s, want invalid", name, got)
	}
	side, err := compare.Load([]string{filepath.Join(u.root, name, index.CellsDir, x.Cells[i].Name)})
	require.NoError(u.t, err)
	if len(side.Runs) > 0 {
		u.t.Errorf("%s: figures and comparisons read the run's numbers, want them left out", name)
	}
}

func TestResumingKeepsAViolationOfAnotherMeaning(t *testing.T) {
	u := newUpgrade(t)
	const note = "stands, but its numbers are left out (changed since this run: reckon's plan of the links"
	u.reckon(1, "matrix --resume stopped", "keeps 1 run, adds 1, sets aside 0", note)
	u.wantUncountedViolation("stopped")
	if testing.Short() {
		return
	}
	u.reckon(1, "matrix --resume stopped", note)
	edit(t, filepath.Join(u.root, "liar.yaml"), "system: ", "# a comment\nsystem: ")
	u.reckon(1, "matrix liar.yaml --resume stopped", "keeps 2 runs, adds 0, sets aside 0", note)
	u.wantUncountedViolation("stopped")
}

// The run would otherwise pass for one of today's, and thresholds would judge its numbers.
func TestARunOfAnotherMeaningIsRepeatedOnceItsViolationIsCleared(t *testing.T) {
	u := newUpgrade(t)
	cell := readIndex(t, u.root, "valid").Cells[0].Name
	run, err := results.Open(filepath.Join(u.root, "valid", index.CellsDir, cell))
	require.NoError(t, err)
	s, err := run.ReadSummary()
	require.NoError(t, err)
	s.Verdict = results.StatusInvalid // wrongly, so that today's check clears it
	s.Checks[0].Verdict = check.Invalid
	require.NoError(t, run.WriteSummary(s))
	u.reckon(0, "matrix valid.yaml --simulate --shard 2/2 --result-location new")
	u.reckon(1, "merge valid new --output all", "stands, but its numbers are left out")
	u.reckon(0, "check "+filepath.Join("all", index.CellsDir, cell))
	u.reckon(4, "merge all --output again", "kept only for a violation that is gone")
	u.reckon(0, "matrix --resume all", "2 valid")
	for _, c := range readIndex(t, u.root, "all").Cells {
		if c.Outcome.Uncounted {
			t.Errorf("%s: got a run whose numbers do not count, want a new run", c.Name)
		}
	}
}

func TestMergingKeepsAViolationOfAnotherMeaning(t *testing.T) {
	u := newUpgrade(t)
	u.reckon(0, "matrix liar.yaml --simulate --shard 2/2 --result-location new")
	u.reckon(1, "merge invalid new --output all", "stands, but its numbers are left out")
	u.wantUncountedViolation("all")
}

func TestMergingLeavesOutTheRunsOfAnotherMeaning(t *testing.T) {
	for shard, tc := range map[string]struct {
		file, note string
		status     int
	}{
		"valid":  {"valid.yaml", "left out; changed since: reckon's plan of the links", 4},
		"losses": {"losses.yaml", "left out; changed since: reckon's reading of losses.csv", 4},
		"plain":  {"plain.yaml", "2 valid", 0},
	} {
		t.Run(shard, func(t *testing.T) {
			u := newUpgrade(t)
			u.reckon(0, "matrix "+tc.file+" --simulate --shard 2/2 --result-location new")
			for _, input := range []string{"losses.csv", "plain.csv"} { // a merge may run on another machine
				require.NoError(t, os.Remove(filepath.Join(u.root, input)))
			}
			u.reckon(tc.status, "merge "+shard+" new --output all", tc.note)
		})
	}
}

// No newer run has read the old shard's file, so the merge has to read it.
func TestMergingReadsAFileThatOnlyOldRunsHaveRead(t *testing.T) {
	for name, tc := range map[string]struct {
		shard  string
		change func(t *testing.T, path string)
		status int
	}{
		"the same reading": {"plain", func(*testing.T, string) {}, 0},
		"another reading":  {"losses", func(*testing.T, string) {}, 4},
		"an edited file":   {"plain", func(t *testing.T, path string) { edit(t, path, ",40", ",40.0") }, 4},
	} {
		t.Run(name, func(t *testing.T) {
			u := newUpgrade(t)
			u.reckon(0, "matrix "+tc.shard+".yaml --simulate --shard 2/2 --result-location new")
			// As if it had been made by a release in between, which shows nothing about today's reading.
			cell := readIndex(t, u.root, "new").Cells[0].Name
			edit(t, filepath.Join(u.root, "new", index.CellsDir, cell, results.PlanName), `"reckon": "`, `"reckon": "v`)
			tc.change(t, filepath.Join(u.root, tc.shard+".csv"))
			u.reckon(tc.status, "merge "+tc.shard+" new --output all")
		})
	}
}

func TestShardsOfOneReleaseKeepTheirRuns(t *testing.T) {
	newUpgrade(t).reckon(4, "merge valid --output all", "1 valid")
}
