package command

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
)

func TestMain(m *testing.M) {
	if runRole() { // this process is a part of a run that a test started
		return
	}
	testscript.Main(m, map[string]func(){
		"reckon":       func() { os.Exit(execute(os.Args[1:])) },
		"interrupting": clitest.Interrupting,
	})
}

// TestScripts runs the scripts of testdata/script that TestScriptsInProcess cannot. Scripts that start a cluster are in
// cmd/reckon/e2e.
func TestScripts(t *testing.T) {
	t.Parallel()
	p := scriptParams(t)
	_, p.Files = splitScripts(t)
	testscript.Run(t, p)
}

func TestLongScripts(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs them")
	}
	t.Parallel()
	p := scriptParams(t)
	p.Dir = "testdata/long-script"
	testscript.Run(t, p)
}

// scriptParams returns parameters that name no scripts yet.
func scriptParams(t *testing.T) testscript.Params {
	p := clitest.ScriptParams(t)
	p.Dir = ""
	p.UpdateScripts = golden.Updating()
	p.Cmds["cdf"] = wantCDF
	return p
}

// commandLink returns a link by whose name the test binary is the command.
func commandLink(t *testing.T) string {
	t.Helper()
	exe, err := os.Executable()
	require.NoError(t, err)
	name := filepath.Join(t.TempDir(), "reckon")
	require.NoError(t, os.Symlink(exe, name))
	return name
}
