package e2e_test

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// branchControls are the servers with which all of examples/branch.yaml must be valid, and their changes.
var branchControls = map[string][]string{
	"branch-unchanged": nil,
	"branch-correct-changes": {
		"hands-over-leadership", "reads-through-the-log", "ends-watch-streams", "refuses-without-leader", "extends-leases",
	},
	"branch-slow-compactions": {"compacts-slowly"},
	"branch-slow-snapshots":   {"installs-snapshots-slowly"},
}

// branchFile writes examples/branch.yaml with the server as its system, as a user would. It returns the path.
func branchFile(t *testing.T, server string) string {
	t.Helper()
	text, err := os.ReadFile(testenv.Path("examples/branch.yaml"))
	require.NoError(t, err)
	before, after, found := strings.Cut(string(text), "\nsystem: etcd\n")
	if !found {
		t.Fatal("examples/branch.yaml has no line with its system")
	}
	path := filepath.Join(t.TempDir(), "branch.yaml")
	require.NoError(t, os.WriteFile(path, []byte(before+"\nsystem: etcd@"+server+"\n"+after), 0o666))
	return path
}

// runCell runs the bug's cell of examples/branch.yaml, and returns its verdict.
func (b storeBug) runCell(t *testing.T, server string) results.Status {
	f, err := matrix.Read(branchFile(t, server))
	require.NoError(t, err)
	cells, err := f.Cells()
	if err == nil {
		err = f.Plan(cells)
	}
	i := slices.IndexFunc(cells, func(c *matrix.Cell) bool { return cmp.Or(c.Label, c.Args.Fault) == b.cell })
	require.NoError(t, err, "got no cell %s: %v", b.cell, err)
	require.GreaterOrEqual(t, i, 0, "got no cell %s: %v", b.cell, err)
	s, acted := b.run(t, cells[i].Arguments())
	t.Logf("%s (acted: %v)\n%s", cells[i].Name, acted, s.Answer)
	want := `^INVALID`
	if b.suspicion != "" {
		want = `^UNKNOWN  ` + b.suspicion
	}
	if !acted || !regexp.MustCompile(want).MatchString(s.Answer) {
		t.Errorf("%s: got %q (acted: %v), want %s", cells[i].Name, s.Answer, acted, want)
	}
	return s.Verdict
}

// checkBranchIsValid runs all of examples/branch.yaml with the correct changes. Each must act. The nodes' logs must
// show that the cut brought about what the file's flags are for.
func checkBranchIsValid(t *testing.T, server string, changes []string) {
	dir := filepath.Join(t.TempDir(), "matrix")
	var out []byte
	var notesDir string
	status := resultstest.Real(t.Logf, dir, func() int {
		notesDir = t.TempDir()
		cmd := exec.Command(commandLink(t), "matrix", branchFile(t, server), "--result-location", dir)
		cmd.Env = plantedEnvironment(notesDir, changes...)
		out, _ = cmd.CombinedOutput() // the status has the result
		return cmd.ProcessState.ExitCode()
	})
	t.Logf("%s", out)
	if status != results.StatusValid.Exit() {
		t.Errorf("got exit status %d, want that of a valid matrix", status)
	}
	notes := readAll(t, filepath.Join(notesDir, "notes"))
	for _, change := range changes {
		if !strings.Contains(notes, change+" ") {
			t.Errorf("%s never acted", change)
		}
	}
	logs := readAll(t, filepath.Join(dir, "cells", "*partial-partition*", results.LogsDir, "n*.log"))
	for _, message := range []string{"applied snapshot", "finished scheduled compaction"} {
		if !strings.Contains(logs, `"msg":"`+message+`"`) {
			t.Errorf("partial-partition: no node logged %q", message)
		}
	}
}

// readAll returns the joined contents of the files that match the pattern.
func readAll(t *testing.T, pattern string) string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	require.NoError(t, err)
	var all strings.Builder
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		all.Write(text)
	}
	return all.String()
}
