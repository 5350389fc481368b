package e2e_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// The plan of an earlier run is run again by today's rules, and its record can be checked.
func TestEarlierRunsRunAgain(t *testing.T) {
	t.Parallel()
	needHosts(t)
	for _, release := range []string{"a9537b3", "50e335c"} {
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, os.DirFS("../command/testdata/recorded/"+release)))
		again := filepath.Join(dir, "again")
		var out []byte
		resultstest.Real(t.Logf, again, func() int {
			cmd := exec.Command("reckon", "rerun", "memory", "--result-location", again)
			cmd.Dir = dir
			out, _ = cmd.CombinedOutput() // its verdict is in the summary
			return cmd.ProcessState.ExitCode()
		})
		_, err := os.Stat(filepath.Join(again, results.SummaryFile))
		require.NoError(t, err, "%s: %v\n%s", release, err, out)
		if s := clitest.SummaryIn(t, again); s.Verdict != results.StatusValid {
			t.Errorf("%s: %s: %q\n%s", release, s.Verdict, s.Inconclusive, out)
		}
	}
}
