package clitest

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

// ScriptParams returns the parameters that run testdata/script/*.txtar with the commands exits, summary and await,
// and the conditions hosts, holes and python.
func ScriptParams(t *testing.T) testscript.Params {
	testdata, err := filepath.Abs("testdata")
	require.NoError(t, err)
	return testscript.Params{
		Dir: "testdata/script",
		Setup: func(e *testscript.Env) error {
			e.Setenv("HOME", e.WorkDir)
			e.Setenv("LOOPBACK", testenv.LoopbackNet(t)+"1")
			e.Setenv("TESTDATA", testdata)
			e.Setenv(resources.CommandVariable, "0") // other tests must not excuse a threshold that a script misses on purpose
			e.Setenv("RECKON_TEST_FIGURES", "svg")   // a script that looks at a run's PDF or PNG files clears it
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits, "summary": wantSummary, "await": await,
		},
		Condition: condition,
	}
}

// exits STATUS COMMAND... runs the command and wants that exit status.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits STATUS COMMAND...")
	}
	WantStatus(ts, args[0], Status(ts, args[1:]))
}

// Status returns the command's exit status.
func Status(ts *testscript.TestScript, command []string) int {
	err := ts.Exec(command[0], command[1:]...)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return exit.ExitCode()
	}
	ts.Check(err)
	return 0
}

// WantStatus fails the script unless the exit status is the expected one.
func WantStatus(ts *testscript.TestScript, want string, got int) {
	if strconv.Itoa(got) != want {
		ts.Fatalf("exit status %d, want %s", got, want)
	}
}

func condition(name string) (bool, error) {
	switch name {
	case "hosts":
		return hosts()
	case "holes":
		return reportsHoles()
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
		"verdict": s.Verdict.String(), "interrupted": fmt.Sprint(s.Interrupted), "strikes": fmt.Sprint(len(s.Injections)), "seed": fmt.Sprint(s.Seed),
		"load_end_s": fmt.Sprintf("%.0f", s.LoadEnd), "in_flight": fmt.Sprint(s.Load.InFlight),
	}
	for _, c := range s.Checks {
		have["check:"+c.Name] = c.Verdict.String()
	}
	verified := 0
	for _, st := range s.Injections {
		if st.Verified {
			verified++
		}
	}
	have["verified"] = fmt.Sprint(verified)
	for _, want := range args[1:] {
		key, value, _ := strings.Cut(want, "=")
		if have[key] != value {
			ts.Fatalf("summary has %s=%s, want %s; inconclusive %q, checks %v",
				key, have[key], value, s.Inconclusive, s.Checks)
		}
	}
}

// await FILE REGEXP waits, bounded, until the file has a match.
func await(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: await FILE REGEXP")
	}
	ts.Check(AwaitMatch(ts.MkAbs(args[0]), args[1]))
}

// AwaitMatch waits for at most two minutes until the file has a match.
func AwaitMatch(file, expression string) error {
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

// Interrupting is the program "interrupting FILE REGEXP COMMAND...". It runs the command, interrupts it once the
// file has a match, and ends as it does.
func Interrupting() {
	cmd := exec.Command(os.Args[3], os.Args[4:]...)
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	if err := AwaitMatch(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
	_ = cmd.Process.Signal(os.Interrupt)
	_ = cmd.Wait() // its status is passed on
	os.Exit(cmd.ProcessState.ExitCode())
}

// reportsHoles reports whether the file system of the scripts' directories tells holes from data.
func reportsHoles() (bool, error) {
	f, err := os.CreateTemp("", "holes")
	if err != nil {
		return false, err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	const seekData = 3
	_, err = f.WriteAt([]byte{1}, 1<<20)
	dataStart, _ := f.Seek(0, seekData) // 0 where that is not supported
	return dataStart > 0, err
}
