package command

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
)

// A record that memory does not hold is checked and reported as any other, with the same exit status, also that of
// a threshold.
func TestRecordsThatMemoryDoesNotHold(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
	t.Parallel()
	dir, _ := recordingsOf(t, "50e335c")
	cases := []struct {
		status  int
		command string
	}{
		{1, "check partition --threshold p50<1us"},
		{0, "check leader"},
		{0, "check leader --stream"},
		{0, "check memory"}, // it is short enough, but the process that checks it holds more than it may
		{1, "check kibishii"},
		{0, "check partition --threshold p50<1m"},
		{0, "report partition"},
	}
	for _, c := range cases {
		args := strings.Fields(c.command)
		cmd := exec.Command("reckon", args...)
		cmd.Dir, cmd.Env = dir, append(cmd.Environ(), "GOMEMLIMIT=16KiB")
		out, _ := cmd.CombinedOutput() // its status is below
		if got := cmd.ProcessState.ExitCode(); got != c.status {
			t.Errorf("reckon %s: exit status %d, want %d\n%s", c.command, got, c.status, out)
		}
		if strings.Contains(c.command, "--threshold") { // it stores nothing
			continue
		}
		notes := strings.Join(clitest.SummaryIn(t, filepath.Join(dir, args[1])).Notes, "\n")
		if !strings.Contains(notes, "without holding all of it in memory") {
			t.Errorf("reckon %s: notes %q", c.command, notes)
		}
	}
}
