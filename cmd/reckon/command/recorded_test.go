package command

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/export"
)

// earlier returns the releases whose recordings are in testdata/recorded; with -short the last one.
func earlier() []string {
	all := []string{"a9537b3", "50e335c"}
	if testing.Short() {
		return all[1:]
	}
	return all
}

// recordingsOf returns a copy of what the release recorded, and a function that runs reckon there and
// wants that exit status.
func recordingsOf(t *testing.T, release string) (dir string, reckon func(status int, args ...string) string) {
	t.Helper()
	dir = t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata/recorded", release))))
	return dir, func(status int, args ...string) string {
		t.Helper()
		cmd := exec.Command("reckon", args...)
		cmd.Dir = dir
		out, _ := cmd.CombinedOutput() // its status is below
		if got := cmd.ProcessState.ExitCode(); got != status {
			t.Errorf("reckon %s: exit status %d, want %d\n%s", strings.Join(args, " "), got, status, out)
		}
		return string(out)
	}
}

// Runs of earlier releases get the verdicts that they got then, from every check.
func TestEarlierRunsKeepTheirVerdicts(t *testing.T) {
	t.Parallel()
	for _, release := range earlier() {
		dir, reckon := recordingsOf(t, release)
		for run, status := range map[string]int{"leader": 0, "partition": 0, "kibishii": 1, "memory": 0} {
			then := clitest.SummaryIn(t, filepath.Join(dir, run))
			reckon(status, "check", run)
			now := clitest.SummaryIn(t, filepath.Join(dir, run))
			assert.Equal(t, then.Verdict, now.Verdict, "%s of %s: %q", run, release, now.Inconclusive)
			assert.Equal(t, status, now.Verdict.Exit(), "%s of %s: %q", run, release, now.Inconclusive)
			assert.Equal(t, then.Ops, now.Ops, "%s of %s: %q", run, release, now.Inconclusive)
			verdicts := map[string]string{}
			for _, c := range now.Checks {
				verdicts[c.Name] = c.Verdict.String()
			}
			for _, c := range then.Checks {
				if verdicts[c.Name] != c.Verdict.String() {
					t.Errorf("%s of %s: check %s is %q, and was %s", run, release, c.Name, verdicts[c.Name], c.Verdict)
				}
			}
		}
	}
}

// What earlier releases recorded is reported, listed, compared and exported.
func TestEarlierRunsAreRead(t *testing.T) {
	t.Parallel()
	for _, release := range earlier() {
		dir, reckon := recordingsOf(t, release)
		reckon(0, "report", "leader")
		reckon(0, "compare", "--force", "--output", "comparison", "leader", "--", "partition")
		for _, format := range export.Formats() {
			status := 0
			if format == "etcd-robustness" && release == "a9537b3" {
				status = 2 // its answers lack the store's revision, which that format must have
			}
			reckon(status, "export", "leader", "--format", format, "-o", format)
		}
		var listed []struct{ Verdict string }
		out := reckon(0, "runs", ".", "--json")
		err := json.NewDecoder(strings.NewReader(out[max(0, strings.Index(out, "[")):])).Decode(&listed)
		// notes may stand around it
		assert.NoError(t, err, release)
		assert.Len(t, listed, 8, release)
		cells, _ := filepath.Glob(filepath.Join(dir, "shard?/cells/*")) // the pattern is well-formed
		for _, cell := range cells {
			reckon(0, "report", cell)
		}
		if out := reckon(0, "merge", "shard1", "shard2", "--output", "whole"); !strings.Contains(out, "4 cells") {
			t.Errorf("%s: merged: %s", release, out)
		}
		if out := reckon(0, "matrix", "--resume", "whole"); !strings.Contains(out, "4 valid") {
			t.Errorf("%s: resumed: %s", release, out)
		}
		file := filepath.Join(dir, "whole", "matrix.yaml")
		edit(t, file, "system: ", "repeats: 3\nsystem: ")
		out = reckon(0, "matrix", file, "--resume", "whole", "--dry-run")
		// Those runs had the machine's congestion control, and new ones would have CUBIC.
		if !strings.Contains(out, "the default of --congestion-control has changed; that sets aside 4 runs") {
			t.Errorf("%s: with three repeats: got %s, want its runs set aside, with the reason", release, out)
		}
	}
}

// A run whose injections this version would plan differently is judged by those that it had, and says so.
func TestRunsAreJudgedByTheirOwnPlan(t *testing.T) {
	t.Parallel()
	dir, reckon := recordingsOf(t, "50e335c")
	edit(t, filepath.Join(dir, "leader", results.PlanName), `"to_s": 5.333333333`, `"to_s": 5.2`)
	reckon(0, "check", "leader")
	s := clitest.SummaryIn(t, filepath.Join(dir, "leader"))
	if notes := strings.Join(s.Notes, "; "); !strings.Contains(notes, "would plan other faults") {
		t.Errorf("notes: %q", notes)
	}
	if p := s.Injections[0].Planned; p[1] != 5.2 {
		t.Errorf("the injection is planned for %v", p)
	}
}

// A run of a newer format is refused in one line that has both versions, and nothing is written.
func TestNewerRunsAreRefused(t *testing.T) {
	t.Parallel()
	dir, reckon := recordingsOf(t, "50e335c")
	edit(t, filepath.Join(dir, "leader", results.PlanName), "{", fmt.Sprintf(`{"format": %d,`, results.CurrentFormat+1))
	before, err := os.ReadFile(filepath.Join(dir, "leader", results.SummaryFile))
	require.NoError(t, err)
	for _, args := range [][]string{{"check", "leader"}, {"report", "leader"}, {"rerun", "leader"}, {"export", "leader", "--format", "csv"}} {
		out := reckon(2, args...)
		assert.Contains(t, out, fmt.Sprintf("its format is %d", results.CurrentFormat+1))
		assert.Contains(t, out, fmt.Sprintf("reads formats up to %d", results.CurrentFormat))
		assert.Equal(t, 1, strings.Count(out, "\n"))
	}
	after, err := os.ReadFile(filepath.Join(dir, "leader", results.SummaryFile))
	assert.NoError(t, err, "the summary was changed")
	assert.True(t, bytes.Equal(before, after), "the summary was changed: %v", err)
}

// A run of the lab is run again on this machine's own kernel, which is said with what repeats it exactly.
func TestRerunOfTheLab(t *testing.T) {
	t.Parallel()
	dir, reckon := recordingsOf(t, "50e335c")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "leader", results.LabName), []byte("{}"), 0o666))
	out := reckon(2, "rerun", "leader", "--result-location", "leader") // which exists, so nothing is started
	assert.Contains(t, out, "reckon lab replay ")
	assert.Contains(t, out, "it exists")
}

func edit(t *testing.T, path, old, new string) {
	t.Helper()
	b, err := os.ReadFile(path)
	require.NoError(t, err)
	if !bytes.Contains(b, []byte(old)) {
		t.Fatalf("%s has no %s", path, old)
	}
	require.NoError(t, os.WriteFile(path, bytes.Replace(b, []byte(old), []byte(new), 1), 0o666))
}

// A tree of an earlier release verifies.
func TestEarlierTreesVerify(t *testing.T) {
	t.Parallel()
	dir, reckon := recordingsOf(t, "50e335c")
	cmd := exec.Command("tar", "--no-same-owner", "-xpzf", "tree.tar.gz") // whose files have holes and times
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	if out := reckon(0, "data", "verify", "tree"); !strings.Contains(out, "6 of 6 names") {
		t.Error(out)
	}
}

// A member of the gossip store starts on the data of an earlier release, with its keys and deletions.
func TestEarlierGossipDataIsServed(t *testing.T) {
	t.Parallel()
	dir, _ := recordingsOf(t, "50e335c")
	serve := exec.Command("reckon", "gossip", "serve", "--name", "m1", "--data-dir", "gossip", "--listen-client", "127.0.0.1:0", "--listen-peer", "127.0.0.1:0")
	serve.Dir = dir
	log, err := serve.StderrPipe()
	require.NoError(t, errors.Join(err, serve.Start()))
	defer func() { _ = serve.Wait() }() // it was killed
	defer func() { _ = serve.Process.Kill() }()
	address := ""
	for lines := bufio.NewScanner(log); address == "" && lines.Scan(); {
		if _, rest, ok := strings.Cut(lines.Text(), "serves clients on "); ok {
			address, _, _ = strings.Cut(rest, " ")
		}
	}
	cli := exec.Command("reckon", "gossip", "cli", "--endpoints", address)
	cli.Stdin = strings.NewReader("get key1\nget key3\n")
	out, err := cli.CombinedOutput()
	assert.NoError(t, err, "want value1, and nothing under the key that was deleted")
	assert.Equal(t, "value1\n(none)\n", string(out), "want value1, and nothing under the key that was deleted")
}
