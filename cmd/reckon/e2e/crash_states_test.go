package e2e_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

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
			assert.Zero(t, status)
			assert.Equal(t, 3, strings.Count(out, fmt.Sprintf("  %d       %d   ", each, each)))
		})
	}
	t.Run("memory", func(t *testing.T) {
		t.Parallel()
		dir := filepath.Join(t.TempDir(), "run")
		out, status := run(t, "memory", "uniform", "--images", "3", "--duration", "2s", "--result-location", dir)
		assert.Equal(t, 1, status)
		assert.Contains(t, out, "acknowledged writes are missing")
		out, status = run(t, dir, "--only", "2")
		assert.Equal(t, 1, status, "one image again")
		assert.Contains(t, out, "image 2 ", "one image again")
		assert.NotContains(t, out, "image 1 ", "one image again")
	})
	out, status := run(t, "etcd", "uniform", "--", "--number-nodes", "3")
	assert.Equal(t, 2, status, "three members")
	assert.Contains(t, out, "--number-nodes: ", "three members")
}
