package command

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
)

var update = flag.Bool("update", false, "rewrite the golden files of the scripts")

func TestMain(m *testing.M) {
	if runRole() { // this process is a part of a run that a test started
		return
	}
	testscript.Main(m, map[string]func(){
		"reckon":       func() { os.Exit(execute(os.Args[1:])) },
		"interrupting": clitest.Interrupting,
	})
}

// TestScripts runs testdata/script/*.txtar. Scripts that start a cluster are in cmd/reckon/e2e.
func TestScripts(t *testing.T) { runScripts(t, "testdata/script") }

func TestLongScripts(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs them")
	}
	runScripts(t, "testdata/long-script")
}

func runScripts(t *testing.T, dir string) {
	t.Parallel()
	p := clitest.ScriptParams(t)
	p.Dir = dir
	p.UpdateScripts = *update
	p.Cmds["cdf"] = wantCDF
	testscript.Run(t, p)
}

// commandLink returns a link by whose name the test binary is the command.
func commandLink(t *testing.T) string {
	t.Helper()
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(t.TempDir(), "reckon")
	if err := os.Symlink(exe, name); err != nil {
		t.Fatal(err)
	}
	return name
}
