package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/reckon-bench/reckon/internal/command/doctor"
	"github.com/reckon-bench/reckon/internal/loopback"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/systems"
)

var update = flag.Bool("update", false, "rewrite the golden files of the scripts")

func TestMain(m *testing.M) {
	if runRole() { // this process is a part of a run that a test started
		return
	}
	testscript.Main(m, map[string]func(){
		"reckon":         func() { os.Exit(Main(os.Args[1:])) },
		systems.EtcdRole: func() { systems.BuiltInEtcd(os.Args) },
		"interrupting":   interrupting,
	})
}

// TestScripts runs testdata/script/*.txtar. The scripts whose names begin with
// "run" start real hosts, links and systems; they are skipped, with the reason, only where
// this machine does not allow that, and never in CI. With -short they end where they would show a
// mechanism for the second time.
func TestScripts(t *testing.T) {
	t.Parallel()
	testdata, err := filepath.Abs("testdata")
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir:           "testdata/script",
		UpdateScripts: *update,
		Setup: func(e *testscript.Env) error {
			e.Setenv("HOME", e.WorkDir)
			e.Setenv("LOOPBACK", loopback.Net(t)+"1")
			e.Setenv("TESTDATA", testdata)
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits, "runs": runsReal, "summary": wantSummary, "await": await,
			"selfcert": selfcert, "authenticated": authenticated, "cell": cell, "sameplan": sameplan, "cdf": wantCDF,
		},
		Condition: condition,
	})
}

// exits STATUS COMMAND... runs the command and wants that exit status.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits STATUS COMMAND...")
	}
	wantStatus(ts, args[0], status(ts, args[1:]))
}

// slowness returns by how much longer the election timeouts of runs in the tests are, from the
// variable RECKON_TEST_SLOWNESS, which scripts/ci/test-slow sets; elsewhere it is 1. A run allows a
// tenth of its election timeout for its own lag, so that on a slow machine every run with a short
// one would be inconclusive.
func slowness(tb interface{ Fatalf(string, ...any) }) int {
	given := os.Getenv("RECKON_TEST_SLOWNESS")
	if given == "" {
		return 1
	}
	n, err := strconv.Atoi(given)
	if err != nil || n < 1 || n > 100 {
		tb.Fatalf("RECKON_TEST_SLOWNESS=%s: must be a whole number from 1 to 100", given)
	}
	return n
}

// slowMachine is the slowness at which a run is repeated that was inconclusive, mostly since this machine is
// slow just now.
const slowMachine = 3

// patient returns the command with an election timeout that is that many times the default, where
// it starts runs of a system and has none of its own.
func patient(command []string, n int) []string {
	system := func(word string) bool {
		_, err := reckon.Systems.Lookup(strings.SplitN(word, "@", 2)[0])
		return err == nil
	}
	if n == 1 || !slices.ContainsFunc(command, system) || slices.Contains(command, "--failure-timeout") {
		return command
	}
	if i := slices.Index(command, "--link-latency"); i >= 0 { // the bound on lag follows it
		command = slices.Clone(command)
		command[i+1] = strconv.Itoa(20 * n)
	}
	return append(command, "--failure-timeout", strconv.Itoa(n)+"s")
}

// runs STATUS DIR COMMAND... is exits for a command that makes real runs and records them in DIR. It is
// repeated where the machine was too busy (resultstest.Real). A later command for the same DIR is as patient as the
// last one was, since it may go on with that one's work.
func runsReal(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 {
		ts.Fatalf("usage: runs STATUS DIR COMMAND...")
	}
	dir := ts.MkAbs(args[1])
	command, slow := append(args[2:], "--result-location", args[1]), slowness(ts)
	if before, err := strconv.Atoi(ts.Getenv("slowness:" + args[1])); err == nil {
		slow = before
	}
	wantStatus(ts, args[0], resultstest.Real(ts.Logf, dir, false, func() int {
		ts.Setenv("slowness:"+args[1], strconv.Itoa(slow))
		got := status(ts, patient(command, slow))
		slow = max(slow, slowMachine)
		return got
	}))
}

// interrupting FILE REGEXP COMMAND... is a program that runs the command, interrupts it once the file has
// a match, and ends as it does.
func interrupting() {
	cmd := exec.Command(os.Args[3], os.Args[4:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Start(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	if err := awaitMatch(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
	_ = cmd.Process.Signal(os.Interrupt)
	_ = cmd.Wait() // its status is passed on
	os.Exit(cmd.ProcessState.ExitCode())
}

// status returns the command's exit status.
func status(ts *testscript.TestScript, command []string) int {
	err := ts.Exec(command[0], command[1:]...)
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return exit.ExitCode()
	}
	ts.Check(err)
	return 0
}

func wantStatus(ts *testscript.TestScript, want string, got int) {
	if strconv.Itoa(got) != want {
		ts.Fatalf("exit status %d, want %s", got, want)
	}
}

// hosts reports whether this machine allows what a run needs. Where it does not, it prints the
// reason; in CI that is an error.
var hosts = sync.OnceValues(func() (bool, error) {
	found, err := doctor.Examine("hosts")
	if err != nil {
		return false, err
	}
	for _, f := range found {
		if f.OK || !f.Needed {
			continue
		}
		fmt.Fprintf(os.Stderr, "scripts that run real hosts are skipped: %s: %s\n", f.What, f.Detail)
		if os.Getenv("CI") == "true" {
			return false, fmt.Errorf("CI must be able to run this: %s: %s", f.What, f.Detail)
		}
		return false, nil
	}
	return true, nil
})

// needHosts skips the test where this machine does not allow what a run needs; in CI it fails.
func needHosts(t *testing.T) {
	t.Helper()
	if ok, err := hosts(); err != nil {
		t.Fatal(err)
	} else if !ok {
		t.Skip("no namespaces here; reckon doctor says why")
	}
}

func condition(name string) (bool, error) {
	switch name {
	case "hosts":
		return hosts()
	case "python":
		_, err := exec.LookPath("python3")
		if err != nil && os.Getenv("CI") == "true" {
			return false, fmt.Errorf("CI must have what its tests need: %w", err)
		}
		return err == nil, nil
	}
	return false, fmt.Errorf("unknown condition %q", name)
}

// wantSummary is the command "summary DIR KEY=VALUE...", which wants those values in the run's
// summary: verdict=valid, check:durable=invalid, interrupted=true, strikes=1.
func wantSummary(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: summary DIR KEY=VALUE...")
	}
	b, err := os.ReadFile(ts.MkAbs(args[0]) + "/summary.json")
	ts.Check(err)
	var s results.Summary
	ts.Check(json.Unmarshal(b, &s))
	have := map[string]string{
		"verdict": s.Verdict.String(), "interrupted": fmt.Sprint(s.Interrupted), "strikes": fmt.Sprint(len(s.Strikes)), "seed": fmt.Sprint(s.Seed),
		"load_end_s": fmt.Sprintf("%.0f", s.LoadEnd), "in_flight": fmt.Sprint(s.Load.InFlight),
	}
	for _, c := range s.Checks {
		have["check:"+c.Name] = c.Verdict.String()
	}
	verified := 0
	for _, st := range s.Strikes {
		if st.Verified {
			verified++
		}
	}
	have["verified"] = fmt.Sprint(verified)
	for _, want := range args[1:] {
		key, value, _ := strings.Cut(want, "=")
		if have[key] != value {
			ts.Fatalf("summary has %s=%s, want %s; harness %q, checks %v", key, have[key], value, s.Harness, s.Checks)
		}
	}
}

// await FILE REGEXP waits, bounded, until the file has a match.
func await(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: await FILE REGEXP")
	}
	ts.Check(awaitMatch(ts.MkAbs(args[0]), args[1]))
}

func awaitMatch(file, expression string) error {
	want, err := regexp.Compile(expression)
	if err != nil {
		return err
	}
	for range 120_000 / 20 {
		if b, err := os.ReadFile(file); err == nil && want.Match(b) {
			return nil
		}
		time.Sleep(20 * time.Millisecond)
	}
	return fmt.Errorf("%s has no match for %s after two minutes", file, expression)
}
