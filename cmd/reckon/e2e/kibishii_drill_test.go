package e2e_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// The name does not begin with TestNightlyDrill, because this drill has a night of its own.
func TestKibishiiWorkerPassesTheDrill(t *testing.T) {
	testenv.NeedExhaustive(t, "test-worker-drill")
	needHosts(t)
	reckon := commandLink(t)
	// By default, a worker exits if etcd is down for the first ten seconds, which is shorter than cold-start.
	worker := reckon + " kibishii worker --endpoints {endpoints} --node {host} --patience 2m " + t.TempDir()
	dir := filepath.Join(t.TempDir(), "drill")
	// Without a key in its watched ranges that is not its own, the drill cannot tell whether it misses changes.
	out, err := exec.Command(reckon, "drill", "--app", worker, "--app-setup", "etcdctl put /kibishii/fleet-size 1",
		"--jobs", "4", "--result-location", dir).CombinedOutput()
	t.Logf("%s", out)
	if assert.NoError(t, err, "want a drill that passes") {
		assert.True(t, regexp.MustCompile(`PASSED `).Match(out), "got %v, want a drill that passes", err)
	}
	if mark := regexp.MustCompile(`(?m)^\s*(!|↻|\?) .*`).Find(out); mark != nil {
		t.Errorf("got %q, want no warning, restart or inconclusive scenario", mark)
	}
}
