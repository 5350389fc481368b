package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
)

func TestOutputOnAFullDiskIsAnError(t *testing.T) {
	t.Parallel()
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	require.NoError(t, err)
	defer full.Close()
	dir := t.TempDir()
	const matrix = "{system: etcd, topology: simple, workload: uniform, fault: none}"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "m.yaml"), []byte(matrix), 0o666))
	for _, line := range []string{"list", "plan etcd simple uniform none", "runs .", "matrix m.yaml --dry-run", "help"} {
		var stderr strings.Builder
		cmd := exec.Command("reckon", strings.Fields(line)...)
		cmd.Dir = dir
		cmd.Stdout = full
		cmd.Stderr = &stderr
		_ = cmd.Run() // its status is checked
		if got := cmd.ProcessState.ExitCode(); got != cli.HarnessStatus {
			t.Errorf("%s: got status %d, want %d", line, got, cli.HarnessStatus)
		}
		const want = "reckon: write /dev/stdout: no space left on device\n"
		if !strings.HasSuffix(stderr.String(), want) {
			t.Errorf("%s: got %q, want %q", line, &stderr, want)
		}
	}
}
