package command

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A matrixRoot is a directory with the file m.yaml, in which a test runs reckon.
type matrixRoot struct {
	*testing.T
	path string
}

func newMatrixRoot(t *testing.T, keys string) matrixRoot {
	r := matrixRoot{t, t.TempDir()}
	r.writeFile(keys)
	return r
}

func (r matrixRoot) writeFile(keys string) {
	text := "{system: etcd, topology: star, workload: uniform, " + keys + "}"
	if err := os.WriteFile(filepath.Join(r.path, "m.yaml"), []byte(text), 0o666); err != nil {
		r.Fatal(err)
	}
}

// run expects the exit status of a command line, whose arguments have no spaces.
func (r matrixRoot) run(want int, line string) string {
	r.Helper()
	cmd := exec.Command("reckon", strings.Fields(line)...)
	cmd.Dir = r.path
	printed, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != want {
		r.Fatalf("reckon %s: got %v, want status %d:\n%s", line, err, want, printed)
	}
	return string(printed)
}

func (r matrixRoot) open(name string) *campaign.Dir {
	r.Helper()
	dir, err := campaign.Open(filepath.Join(r.path, name))
	if err != nil {
		r.Fatal(err)
	}
	return dir
}

// files returns the content of all files below a directory.
func (r matrixRoot) files(name string) map[string]string {
	r.Helper()
	all := map[string]string{}
	root := os.DirFS(filepath.Join(r.path, name))
	err := fs.WalkDir(root, ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text, err := fs.ReadFile(root, path)
		all[path] = string(text)
		return err
	})
	if err != nil {
		r.Fatal(err)
	}
	return all
}

func TestAWholeAMergedAndAResumedMatrixAgree(t *testing.T) {
	t.Parallel()
	seeds := uint64(6)
	if testing.Short() {
		seeds = 1
	}
	for seed := range seeds {
		rng := rand.New(rand.NewPCG(seed, 0))
		pick := func(from ...string) string { return from[rng.IntN(len(from))] }
		r := newMatrixRoot(t, fmt.Sprintf("seed: %d, reports: on-demand, fault: [none, %s], "+
			"flags: {duration: 4s, fault-at: 1s, rate: 20, slo: 1s, max-key: 5, number-nodes: [3, 5]}, "+
			"thresholds: [{where: {fault: none}, limits: missed SLO < 98%%}, "+
			"{where: {number-nodes: [3, 5]}, limits: missed SLO < 99%%}, %s], figures: [{name: f, x: number-nodes, color: fault, panel: p50}%s]",
			seed+1, pick("leader", "kill-n", "isolate"), pick("p50 < 9s", "p50 < 8s, p50 < 9s"),
			pick("", ", {name: g, panel: watch p50}")))
		r.run(0, "matrix m.yaml --simulate --result-location whole")
		for i := 1; i <= 3; i++ {
			r.run(0, fmt.Sprintf("matrix m.yaml --simulate --shard %d/3 --result-location s%[1]d", i))
		}
		r.run(0, "merge s1 s2 s3 --output merged")
		r.run(4, "merge s1 --output resumed")
		before := r.files("resumed")
		r.run(0, "matrix --resume resumed --dry-run")
		if !maps.Equal(r.files("resumed"), before) {
			t.Errorf("seed %d: a dry run changed files", seed)
		}
		r.run(0, "matrix --resume resumed")
		whole := r.files("whole")
		wantNotes := r.open("whole").Index.Notes
		for _, name := range []string{"merged", "resumed"} {
			if got := r.open(name).Index.Notes; !slices.Equal(got, wantNotes) {
				t.Errorf("seed %d: %s has the notes %q, want %q", seed, name, got, wantNotes)
			}
			files := r.files(name)
			if got, want := slices.Sorted(maps.Keys(files)), slices.Sorted(maps.Keys(whole)); !slices.Equal(got, want) {
				t.Errorf("seed %d: %s has the files %q, want %q", seed, name, got, want)
			}
			for path, want := range whole {
				isNumbers := strings.HasSuffix(path, ".csv") || strings.HasSuffix(path, ".caption.txt")
				if strings.HasPrefix(path, "plots/") && isNumbers && files[path] != want {
					t.Errorf("seed %d: %s of %s is\n%s, want\n%s", seed, path, name, files[path], want)
				}
			}
		}
	}
}

const oneShortRun = "fault: leader, flags: {duration: 4s, fault-at: 1s, rate: 20, max-key: 5}, "

func TestAMatrixKilledAtItsStartResumesAndItsRerunFails(t *testing.T) {
	t.Parallel()
	r := newMatrixRoot(t, oneShortRun+"thresholds: [outage<1ms]")
	for _, name := range []string{index.CellsDir, index.LogsDir} {
		require.NoError(t, os.MkdirAll(filepath.Join(r.path, "m", name), 0o777))
	}
	r.run(1, "matrix m.yaml --simulate --resume m")
	rerun := regexp.MustCompile(`rerun: reckon (.*)]]>`).FindStringSubmatch(r.files("m")[index.JUnitFile])
	if rerun == nil {
		t.Fatal("junit.xml has no command")
	}
	r.run(1, strings.ReplaceAll(rerun[1], "'", "")+" --result-location again")
}

// A full disk stopped the run's summary. The index has the cell as inconclusive, or could not be written either.
func TestResumeJudgesARecordThatLacksItsSummary(t *testing.T) {
	t.Parallel()
	r := newMatrixRoot(t, oneShortRun+"thresholds: [outage<1ms]")
	r.run(1, "matrix m.yaml --simulate --result-location m")
	for _, tc := range []struct {
		state  index.State
		limit  string // of the file that is named, if any
		status int
	}{{index.Finished, "", 1}, {index.Waiting, "", 1}, {index.Finished, "9s", 0}} {
		dir := r.open("m")
		c := dir.Index.Cells[0]
		if c.State, c.Outcome = tc.state, nil; tc.state == index.Finished {
			c.Outcome = index.Crashed("The run left no summary.", nil)
		}
		run := dir.Path(index.CellsDir, c.Name)
		err := errors.Join(dir.Write(),
			os.Remove(filepath.Join(run, results.SummaryFile)), os.Remove(filepath.Join(run, results.ReportFile)))
		require.NoError(t, err)
		const resume = "matrix --resume m --retry-harness 1"
		full := scriptIn(r.path, "trap '' XFSZ; ulimit -f 4; exec reckon "+resume)
		if out, _ := full.CombinedOutput(); full.ProcessState.ExitCode() != 3 {
			t.Errorf("%+v: while the disk is full, got %v, want status 3:\n%s", tc, full.ProcessState, out)
		}
		if tc.limit == "" {
			r.run(tc.status, resume)
		} else {
			r.writeFile(oneShortRun + "thresholds: [outage<" + tc.limit + "]")
			r.run(tc.status, resume+" m.yaml")
		}
		if _, err := os.Stat(dir.Path(index.AsideDir, c.Name)); err == nil {
			t.Fatalf("%+v: the run was set aside", tc)
		}
	}
}

func TestARunThatCannotBeRedrawnKeepsItsThresholds(t *testing.T) {
	t.Parallel()
	r := newMatrixRoot(t, oneShortRun+"thresholds: [outage<9s]")
	r.run(0, "matrix m.yaml --simulate --result-location m")
	dir := r.open("m")
	run, err := results.Open(dir.Path(index.CellsDir, dir.Index.Cells[0].Name))
	require.NoError(t, err)
	plots := run.Path(results.PlotsDir) // a file in its place fails the figures
	require.NoError(t, errors.Join(os.RemoveAll(plots), os.WriteFile(plots, nil, 0o666)))
	r.writeFile(oneShortRun + "thresholds: [outage<8s]")
	if printed := r.run(0, "matrix m.yaml --resume m"); !strings.Contains(printed, "keeps its former thresholds") {
		t.Fatalf("got no warning:\n%s", printed)
	}
	s, err := run.ReadSummary()
	if assert.NoError(t, err, "want the former one") {
		if assert.Len(t, s.Thresholds, 1, "want the former one") {
			assert.Equal(t, "outage<9s", s.Thresholds[0].Name, "want the former one")
		}
	}
}
