package e2e_test

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
)

// Ctrl-C ends the tee in "reckon ... 2>&1 | tee log" before reckon has cleaned up. GNU timeout sends a second signal
// at once, which is the same interrupt.
func TestInterruptWithClosedOutput(t *testing.T) {
	needHosts(t)
	t.Parallel()
	snapshot, _ := secretSnapshot(t, 1)
	dir := filepath.Join(t.TempDir(), "run")
	run := exec.CommandContext(t.Context(), commandLink(t), "etcd", "simple", "uniform", "none", "--number-nodes", "1",
		"--rate", "10", "--from-snapshot", snapshot, "--result-location", dir)
	output, err := run.StdoutPipe()
	require.NoError(t, err)
	run.Stderr = run.Stdout
	require.NoError(t, run.Start())
	for lines := bufio.NewScanner(output); lines.Scan() && !strings.HasPrefix(lines.Text(), "load"); {
		t.Log(lines.Text())
	}
	require.NoError(t, output.Close())
	require.NoError(t, run.Process.Signal(os.Interrupt))
	require.NoError(t, run.Process.Signal(syscall.SIGTERM)) // the kernel would merge two of a kind
	err = run.Wait()
	if status := run.ProcessState.ExitCode(); status != 3 && status != 4 { // inconclusive on a busy machine
		t.Errorf("the run ended with %v", err)
	}
	if _, err := os.Stat(filepath.Join(dir, results.ReportFile)); err != nil {
		t.Error(err)
	}
	events, err := os.ReadFile(filepath.Join(dir, results.EventsFile))
	assert.NoError(t, err, "the record lacks its end")
	assert.Contains(t, string(events), `"kind":"phase","subject":"done"`, "the record lacks its end")
	if files := filesWith(t, dir, secret); len(files) > 0 {
		t.Errorf("the secret is in %v", files)
	}
}
