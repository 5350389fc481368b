package e2e_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/volume"
)

// etcd has on every image what it acknowledged, and memory, which writes nothing to its disk, on none; one
// that was found is found again. There are three images of each kind.
func TestCrashStates(t *testing.T) {
	t.Parallel()
	needHosts(t)
	if err := volume.BlockAvailable(); err != nil {
		testenv.Skip(t, err)
	}
	run := func(t *testing.T, args ...string) (out string, status int) {
		cmd := exec.Command(commandLink(t), append([]string{"crash-states"}, args...)...)
		text, _ := cmd.CombinedOutput() // its status is compared
		return string(text), cmd.ProcessState.ExitCode()
	}
	for _, workload := range []string{"uniform", "lease"} { // lease has transactions too, and its check is not decided
		t.Run("etcd "+workload, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(t.TempDir(), "run")
			each := 3
			out, status := run(t, "etcd", workload, "--images", fmt.Sprint(3*each), "--duration", "2s", "--result-location", dir)
			if status != 0 || strings.Count(out, fmt.Sprintf("  %d       %d   ", each, each)) != 3 {
				t.Errorf("exit status %d\n%s", status, out)
			}
		})
	}
	t.Run("memory", func(t *testing.T) {
		t.Parallel()
		dir := filepath.Join(t.TempDir(), "run")
		out, status := run(t, "memory", "uniform", "--images", "3", "--duration", "2s", "--result-location", dir)
		if status != 1 || !strings.Contains(out, "acknowledged writes are missing") {
			t.Errorf("exit status %d\n%s", status, out)
		}
		if out, status = run(t, dir, "--only", "2"); status != 1 || !strings.Contains(out, "image 2 ") || strings.Contains(out, "image 1 ") {
			t.Errorf("one image again: exit status %d\n%s", status, out)
		}
	})
	if out, status := run(t, "etcd", "uniform", "--", "--number-nodes", "3"); status != 2 || !strings.Contains(out, "--number-nodes: ") {
		t.Errorf("three members: exit status %d\n%s", status, out)
	}
}
