package e2e_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

// hostile clears a terminal that it reaches.
const hostile = "\x1b[2J"

// TestControlCharactersAreShown has commands print what others wrote: records, histories, tables and
// names of files. Control characters in them are shown, and never reach a terminal.
func TestControlCharactersAreShown(t *testing.T) {
	t.Parallel()
	reckon := commandLink(t)
	home := t.TempDir()
	file := func(name, text string) string {
		t.Helper()
		path := filepath.Join(home, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o777))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		return path
	}
	run := filepath.Join(home, "run")
	require.NoError(t, os.CopyFS(run, os.DirFS(testenv.Path("results/judge/testdata/kinds/etcd"))))
	answerHostile(t, run)
	history := file("history.edn", `{:type :invoke, :f :read, :value ["k" nil], :process 0, :time 1, :index 0}
{:type :ok, :f :read, :value ["k" "`+hostile+`"], :process 0, :time 2, :index 1}
`)
	regions := file("regions.csv", "rtt,a"+hostile+",b\na"+hostile+",-,10\nb,10,-\n")
	faults := file("faults.yaml", `[{fault: leader, target: "\e[2J"}]`)
	matrix := file("matrix.yaml", `{system: "memory\e[2J", topology: simple, workload: uniform, fault: none}`)
	file("tree/"+hostile, "")
	tree := filepath.Join(home, "tree")

	for _, args := range [][]string{
		{"check", run}, {"check", "--certificate", run}, {"check", "--history", history},
		{"plan", "etcd", "wan", "uniform", "none", "--number-nodes", "2", "--wan-matrix", regions},
		{"plan", "etcd", "simple", "uniform", "--faults", faults},
		{"matrix", "--dry-run", matrix}, {"check", tree + "/" + hostile},
		{"kibishii", "verify", tree, "--files", "0", "--levels", "1"},
	} {
		out, _ := exec.Command(reckon, args...).CombinedOutput() // most of them fail
		assert.False(t, bytes.Contains(out, []byte("\x1b")), "%q prints %q", args, out)
		assert.True(t, bytes.Contains(out, []byte(`\x1b[2J`)), "%q prints %q", args, out)
	}

	// Programs are given what was recorded, a terminal is not.
	args := []string{"export", run, "--format", "csv"}
	out, err := exec.Command(reckon, args...).Output()
	assert.NoError(t, err, "%q does not export what was recorded", args)
	assert.True(t, bytes.Contains(out, []byte(hostile)), "%q does not export what was recorded: %v", args, err)
	p := startAtTerminal(t, home, args...)
	p.await(`\x1b[2J`)
	err = p.cmd.Wait()
	if assert.NoError(t, err, "%q at a terminal", args) {
		assert.NotContains(t, p.said(), hostile, "%q at a terminal", args)
	}
}

// answerHostile has a read of the recorded run return what nobody wrote.
func answerHostile(t *testing.T, run string) {
	t.Helper()
	path := filepath.Join(run, results.OpsFile)
	b, err := os.ReadFile(path)
	require.NoError(t, err)
	read := regexp.MustCompile(`("stage":"load",[^\n]*"kind":"read",[^\n]*"value":")[^"]+"`)
	at := read.FindSubmatchIndex(b)
	if at == nil {
		t.Fatalf("no read returned a value: %.300s", b)
	}
	edited := append(append(bytes.Clone(b[:at[3]]), `\u001b[2J"`...), b[at[1]:]...)
	require.NoError(t, os.WriteFile(path, edited, 0o666))
}
