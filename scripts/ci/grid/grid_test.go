package grid

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// reckon runs a command line with further arguments in dir. It ends the test unless reckon gives a verdict.
func reckon(t *testing.T, dir, line string, more ...string) (passed bool, output string) {
	t.Helper()
	cmd := exec.Command(testenv.Path("bin/reckon"), append(strings.Fields(line), more...)...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "RECKON_TEST_FIGURES=svg")
	out, err := cmd.CombinedOutput()
	status := cmd.ProcessState.ExitCode()
	if status != 0 && status != 1 {
		require.Equal(t, 4, status, "%s: %v, %s", cmd, err, out)
	}
	return status == 0, string(out)
}

// runMatrix runs a matrix file with the seed, into dir/SEED.
func runMatrix(t *testing.T, dir, text string, seed int, flags ...string) (passed bool, output string) {
	t.Helper()
	const fewFigures = "\nreports: on-demand\nfigures: [{name: overview, panel: cdf, measure: errors}]\n"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "nightly.yaml"), []byte(text+fewFigures), 0o666))
	line := fmt.Sprintf("matrix nightly.yaml --simulate --jobs 1 --seed %d --result-location %[1]d", seed)
	return reckon(t, dir, line, flags...)
}

// runNights runs the nights from first to last through the gate, until one does not pass.
func runNights(t *testing.T, dir, text string, first, last int, measure string) (passed bool, output string) {
	t.Helper()
	for night := first; night <= last; night++ {
		flags := append(gateFlags(measure), "--baseline=.")
		if passed, output = runMatrix(t, dir, text, night, flags...); !passed {
			break
		}
	}
	return passed, output
}

func gateFlags(measure string) []string {
	if measure == "default" {
		return []string{"--fail-on=regression"}
	}
	return []string{"--fail-on=regression", "--measure=" + measure}
}

// goodHistory returns a directory with that many nights, which must pass.
func goodHistory(t *testing.T, text string, nights int) string {
	t.Helper()
	dir := t.TempDir()
	if passed, output := runNights(t, dir, text, 1, nights, "default"); !passed {
		t.Fatalf("a good night did not pass:\n%s", output)
	}
	return dir
}

func copyOf(t *testing.T, history string) string {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(history)))
	return dir
}
