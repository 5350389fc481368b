package e2e_test

import (
	"maps"
	"strconv"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// TestClusterScripts runs testdata/script/*.txtar, which start real hosts, links and systems.
func TestClusterScripts(t *testing.T) {
	t.Parallel()
	needCluster(t)
	p := clitest.ScriptParams(t)
	maps.Copy(p.Cmds, map[string]func(*testscript.TestScript, bool, []string){
		"runs": runsReal, "selfcert": selfcert, "authenticated": authenticated, "cell": cell, "sameplan": sameplan,
	})
	testscript.Run(t, p)
}

// runs STATUS DIR COMMAND... is exits for a command that makes real runs and records them in DIR. It is
// repeated where the machine was too busy (resultstest.Real). A later command for the same DIR is as patient as the
// last one was, since it may go on with that one's work.
func runsReal(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 {
		ts.Fatalf("usage: runs STATUS DIR COMMAND...")
	}
	dir := ts.MkAbs(args[1])
	command := append(args[2:], "--result-location", args[1])
	slow := slowness(ts)
	if before, err := strconv.Atoi(ts.Getenv("slowness:" + args[1])); err == nil {
		slow = before
	}
	clitest.WantStatus(ts, args[0], resultstest.Real(ts.Logf, dir, func() int {
		ts.Setenv("slowness:"+args[1], strconv.Itoa(slow))
		got := clitest.Status(ts, patient(command, slow))
		slow = max(slow, slowMachine)
		return got
	}))
}
