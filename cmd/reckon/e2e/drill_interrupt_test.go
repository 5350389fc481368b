package e2e_test

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
)

func TestNightlyDrillResumesAfterAnInterrupt(t *testing.T) {
	t.Parallel()
	needAllDrills(t)
	dir := filepath.Join(t.TempDir(), "drill")
	args := append([]string{"drill", "--only", "cut-off", "--result-location", dir}, serviceFlags(t, "--ttl 6")...)
	run := exec.CommandContext(t.Context(), commandLink(t), args...)
	progress, err := run.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, run.Start())
	announced := false
	for lines := bufio.NewScanner(progress); lines.Scan(); {
		t.Log(lines.Text())
		if strings.HasPrefix(lines.Text(), "scenarios to run") {
			require.NoError(t, run.Process.Signal(os.Interrupt))
		}
		announced = announced || strings.Contains(lines.Text(), "press Ctrl-C again")
	}
	err = run.Wait()
	require.True(t, announced, "the drill ended with %v; it announced the interrupt", err)
	require.Equal(t, results.StatusUnknown.Exit(), run.ProcessState.ExitCode(),
		"the drill ended with %v; it announced the interrupt", err)
	wantOutput(t, []string{"drill", "--resume", dir}, 0, "scenarios to run: 1", "PASSED")
}
