// Package e2e_test builds reckon and runs it on real clusters. With -short, only the main job starts a cluster.
package e2e_test

import (
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/moby/sys/reexec"
	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest/newfault"
	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/app"
	_ "github.com/reckon-bench/reckon/workloads/data/filetree"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

// commandDir is the source of the program under test.
const commandDir = ".."

// binDir is the first directory of PATH. It has reckon, also under the name of the built-in etcd.
var binDir string

func TestMain(m *testing.M) {
	if reexec.Init() { // this process examines the machine for a test
		return
	}
	testscript.Main(withBinDir{m}, map[string]func(){"interrupting": clitest.Interrupting})
}

// withBinDir creates binDir before the tests, and removes it afterwards.
type withBinDir struct{ *testing.M }

func (d withBinDir) Run() int {
	var err error
	if binDir, err = os.MkdirTemp("", "reckon-bin-"); err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(binDir)
	if err := os.Chmod(binDir, 0o755); err != nil { // some tests run reckon as another user
		log.Fatal(err)
	}
	os.Setenv("PATH", binDir+":"+os.Getenv("PATH"))
	os.Setenv("RECKON_TEST_FIGURES", "svg")   // a test that looks at a run's PDF or PNG files clears it
	os.Setenv(resources.CommandVariable, "0") // other tests must not excuse a threshold that a test misses on purpose
	return d.M.Run()
}

// buildCommand builds a static reckon into binDir.
var buildCommand = sync.OnceValue(func() error {
	if testenv.InLab() { // the lab has no Go: scripts/ci/lab -f bin/reckon test ./cmd/reckon/e2e
		return errors.Join(os.Symlink("/payload/reckon", filepath.Join(binDir, "reckon")),
			os.Symlink("reckon", filepath.Join(binDir, systems.EtcdRole)))
	}
	args := []string{"build", "-buildvcs=false", "-ldflags=-s -w", "-o", binDir}
	if newfault.Name() != "" {
		args = append(args, "-overlay=testdata/newfault/overlay.json")
	}
	build := exec.Command("go", append(args, commandDir)...)
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("build reckon: %w\n%s", err, out)
	}
	return errors.Join(os.Symlink("reckon", filepath.Join(binDir, systems.EtcdRole)), openSources())
})

// openSources opens the directory of each of reckon's packages. go test then discards a cached result when a file
// changes there, even in a package that the tests do not import.
func openSources() error {
	dirs, err := exec.Command("go", "list", "-buildvcs=false", "-deps", "-f", "{{.Dir}}", commandDir).Output()
	if err != nil {
		return fmt.Errorf("list reckon's packages: %w", err)
	}
	for dir := range strings.Lines(string(dirs)) {
		if _, err := os.ReadDir(strings.TrimSpace(dir)); err != nil {
			return err
		}
	}
	return nil
}

// commandLink returns the path of reckon, which the first call builds.
func commandLink(t *testing.T) string {
	t.Helper()
	require.NoError(t, buildCommand())
	return filepath.Join(binDir, "reckon")
}

// needCluster begins a test that starts a cluster. It skips the test with -short, and otherwise puts reckon on PATH.
func needCluster(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("make test-real starts this cluster")
	}
	commandLink(t)
}

// needHosts is needCluster for a test that also needs network namespaces.
func needHosts(t *testing.T) {
	t.Helper()
	needCluster(t)
	clitest.NeedHosts(t)
}
