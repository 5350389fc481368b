package fleet

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// TestShellCallers: callers of the original's kind, which are shell scripts with Debian's etcdctl and
// jq; and the probe of the workers in Kubernetes.
func TestShellCallers(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
	for _, tool := range []string{"etcdctl", "jq"} {
		if _, err := exec.LookPath(tool); err != nil {
			testenv.Skip(t, "callers of the original's kind (Debian has them in etcd-client and jq): ", err)
		}
	}
	c := newCluster(t, 1)
	roots := c.workers(3)
	call := func(script string, want int, args ...string) {
		t.Helper()
		cmd := exec.Command(filepath.Join("testdata", script), args...)
		cmd.Env = append(os.Environ(), "ENDPOINT=http://"+c.endpoints()[0])
		out, err := cmd.CombinedOutput()
		var exit *exec.ExitError
		if err != nil && !errors.As(err, &exit) {
			t.Fatal(err)
		}
		if got := cmd.ProcessState.ExitCode(); got != want {
			t.Errorf("%s %v: exit status %d, want %d\n%s", script, args, got, want, out)
		}
	}
	manifest, err := os.ReadFile(testenv.Path("deploy/kibishii/base/workers.yaml"))
	require.NoError(t, err)
	probe := regexp.MustCompile(`command: \[sh, -c, '(.+)'\]`).FindSubmatch(manifest)
	if probe == nil {
		t.Fatal("the manifest has no probe")
	}
	for pod, ready := range map[string]bool{"n1": true, "n": false} { // as pod-1 is not while pod-10 is
		cmd := exec.Command("sh", "-c", strings.ReplaceAll(string(probe[1]), "http://etcd-client:2379", c.endpoints()[0]))
		cmd.Env = append(os.Environ(), "ETCDCTL_API=3", "POD="+pod)
		if out, err := cmd.CombinedOutput(); (err == nil) != ready {
			t.Errorf("pod %s is ready: %v, want %v: %s", pod, err == nil, ready, out)
		}
	}
	runManualExample(t, c)
	velero := []string{"2", "10", "10", "1024", "1024", "0", "3"}
	call("generate.sh", 0, velero...)
	call("verify.sh", 0, velero...)
	call("verify.sh", 0, "2", "10", "10", "1024", "1024", "0", "2") // three workers are enough for two
	require.NoError(t, os.Remove(filepath.Join(roots[2], "dir3", "file3")))
	call("verify.sh", 1, velero...)
	call("generate.sh", 0, velero...)
	call("verify.sh", 0, velero...)
	call("generate.sh", 1, "2", "10", "10", "1025", "1024", "0", "3") // what no worker can do
	call("generate.sh", 101, "2", "10", "10", "1024", "1024", "0", "4")
	call("generate.sh", 0, "3", "0", "0", "0", "0", "0", "3")
}

// runManualExample sends the manual's command, whose opID is a date and time, and reads its state as the manual does.
func runManualExample(t *testing.T, c *cluster) {
	page, err := os.ReadFile(testenv.Path("docs/tasks/kibishii.md"))
	require.NoError(t, err)
	example := regexp.MustCompile("(?m)^etcdctl put [^`]+").Find(page) // up to the end of its block
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-ec", string(example))
	cmd.Env = append(os.Environ(), "ETCDCTL_API=3", "ETCDCTL_ENDPOINTS=http://"+c.endpoints()[0])
	out, err := cmd.CombinedOutput()
	succeeded := strings.Contains(string(out), `"status":"success"`)
	assert.NoError(t, err, "the manual's example: want success, and 110 files on each of 3 nodes")
	assert.True(t, succeeded, "the manual's example: want success, and 110 files on each of 3 nodes")
	assert.Equal(t, 3, strings.Count(string(out), `"generatedFiles":110`),
		"the manual's example: want success, and 110 files on each of 3 nodes")
}
