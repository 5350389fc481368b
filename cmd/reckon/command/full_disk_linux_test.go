package command

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
)

func TestOutputOnAFullDiskIsAnError(t *testing.T) {
	t.Parallel()
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer full.Close()
	for _, line := range []string{"list", "list measures", "plan etcd simple uniform none", "runs .", "version", "help"} {
		var stderr strings.Builder
		cmd := exec.Command("reckon", strings.Fields(line)...)
		cmd.Dir = t.TempDir()
		cmd.Stdout = full
		cmd.Stderr = &stderr
		_ = cmd.Run() // its status is checked
		if got := cmd.ProcessState.ExitCode(); got != cli.HarnessStatus {
			t.Errorf("%s: got status %d, want %d", line, got, cli.HarnessStatus)
		}
		if want := "reckon: write /dev/stdout: no space left on device\n"; stderr.String() != want {
			t.Errorf("%s: got %q, want %q", line, &stderr, want)
		}
	}
}
