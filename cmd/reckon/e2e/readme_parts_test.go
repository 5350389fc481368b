package e2e_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/resultstest"
)

func TestTheCommandOfEachPartInTheReadmeWorks(t *testing.T) {
	page, err := os.ReadFile(testenv.Path("README.md"))
	require.NoError(t, err)
	rows := regexp.MustCompile("(?m)^\\| \\[(.+)\\]\\S+ \\| .+ \\| `(.+)` \\|$").FindAllStringSubmatch(string(page), -1)
	if len(rows) != 4 {
		t.Fatalf("got %d parts with a command, want 4", len(rows))
	}
	needHosts(t)
	t.Parallel()
	for _, row := range rows {
		t.Run(row[1], func(t *testing.T) {
			dir := t.TempDir()
			status := resultstest.Real(t.Logf, filepath.Join(dir, "runs"), func() int {
				cmd := exec.CommandContext(t.Context(), "sh", "-c", row[2])
				cmd.Dir = dir
				out, _ := cmd.CombinedOutput() // the status tells
				t.Logf("%s", out)
				return cmd.ProcessState.ExitCode()
			})
			if status != 0 {
				t.Errorf("%s: got exit status %d, want 0", row[2], status)
			}
		})
	}
}
