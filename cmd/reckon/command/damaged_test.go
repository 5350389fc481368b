package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

const (
	damagedMatrix = `{system: etcd, topology: simple, workload: watch, fault: none, thresholds: [p50 < 1s],
 flags: {duration: 1s, rate: 30, link-latency: [1ms, 5ms]}, figures: {name: a, panel: cdf}}`
	damagedRun = "m/cells/1-etcd-simple-watch-none-link-latency=1ms-r1"
)

// Each file of a matrix and of one of its runs is deleted or truncated in turn.
func TestDamagedFilesLoseNoResult(t *testing.T) {
	if testing.Short() {
		t.Skip("package results tests the files of the record quickly")
	}
	t.Parallel()
	dir := t.TempDir()
	must := func(err error) {
		t.Helper()
		require.NoError(t, err)
	}
	reckon := func(args ...string) (int, string) {
		cmd := exec.Command("reckon", args...)
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "RECKON_TEST_FIGURES=svg", "XDG_CACHE_HOME="+dir)
		out, _ := cmd.CombinedOutput()
		return cmd.ProcessState.ExitCode(), string(out)
	}
	must(os.WriteFile(filepath.Join(dir, "m.yaml"), []byte(damagedMatrix), 0o666))
	if status, out := reckon("matrix", "m.yaml", "--simulate", "--result-location", "m"); status != 0 {
		t.Fatalf("got exit status %d, want 0\n%s", status, out)
	}
	matrix := filepath.Join(dir, "m")
	run := filepath.Join(dir, damagedRun)
	csv := matrix + "/matrix.csv"
	summary := run + "/summary.json"
	report := run + "/report.html"
	figure := matrix + "/plots/a.csv"
	stored := map[string][]byte{}
	for _, pattern := range []string{matrix + "/*.*", run + "/*.*", figure} {
		files, err := filepath.Glob(pattern)
		must(err)
		for _, file := range files {
			stored[file], err = os.ReadFile(file)
			must(err)
		}
	}
	for file, whole := range stored {
		if !testenv.Exhaustive() && filepath.Base(file) != "ops.jsonl" {
			continue
		}
		wantStored := func(when string, files ...string) {
			t.Helper()
			for _, name := range files {
				if got, err := os.ReadFile(name); name != file {
					require.NoError(t, err, "with %s %s", file, when)
					require.Equal(t, string(stored[name]), string(got), "with %s %s", file, when)
				}
			}
		}
		for how, damage := range map[string]func() error{
			"missing":   func() error { return os.Remove(file) },
			"truncated": func() error { return os.Truncate(file, int64(len(whole)/2)) },
		} {
			must(damage())
			reckon("matrix", "--resume", "m")
			reckon("plot", "m", "--panel", "p50", "--output", t.TempDir())
			reckon("site", "m", "--output", filepath.Join(t.TempDir(), "site"))
			wantStored(how, csv, summary, report)
			if filepath.Dir(file) == run {
				reckon("report", run)
				status, out := reckon("check", run)
				wantStored(how, summary)
				if filepath.Ext(file) == ".jsonl" {
					wantStored(how, report, figure)
					want := filepath.Base(file) + " is " + how
					assert.Equal(t, 4, status, "check")
					assert.Contains(t, out, want, "check")
				}
			}
			must(os.WriteFile(file, whole, 0o666))
			if file == summary { // without it, the report was drawn without the thresholds
				reckon("report", run)
			}
		}
		for _, args := range [][]string{{"check", run}, {"matrix", "--resume", "m"}} {
			if status, out := reckon(args...); status != 0 {
				t.Fatalf("with %s restored: %s: got exit status %d, want 0\n%s", file, args[0], status, out)
			}
		}
		wantStored("restored", csv, summary, report, figure)
	}
}
