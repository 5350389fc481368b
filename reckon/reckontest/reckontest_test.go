package reckontest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

// forgetful names the variable with which this package's TestMain does not call Main.
const forgetful = "RECKONTEST_WITHOUT_MAIN"

func TestMain(m *testing.M) {
	if os.Getenv(forgetful) != "" {
		os.Exit(m.Run())
	}
	Main(m)
}

// Without Main, the processes of a run would run the package's tests, each with processes that do so too.
func TestWithoutMain(t *testing.T) {
	if os.Getenv(forgetful) != "" {
		Test(t, "memory simple uniform none --duration 1s")
		return
	}
	if err := launch.Possible(); err != nil {
		testenv.Skip(t, err)
	}
	cmd := exec.Command(os.Args[0], "-test.run=^TestWithoutMain$")
	cmd.Env = append(os.Environ(), forgetful+"=1")
	out, err := cmd.CombinedOutput()
	assert.Error(t, err)
	assert.Contains(t, string(out), withoutMain)
}

// listener is a test that a failing run does not fail.
type listener struct {
	testing.TB
	errors []string
}

func (l *listener) Errorf(format string, args ...any) {
	l.errors = append(l.errors, fmt.Sprintf(format, args...))
}

// A store that loses writes fails the test, whose log names the guarantee and a report that is
// still there.
func TestALiarFailsTheTest(t *testing.T) {
	l := &listener{TB: t}
	s := Test(l, "memory-liar simple uniform none --duration 2s --link-latency 1ms", "--lie-rate", "20%")
	require.Equal(t, results.StatusInvalid, s.Verdict)
	require.Len(t, l.errors, 1)
	_, report, ok := strings.Cut(l.errors[0], "report: ")
	_, err := os.Stat(report)
	if assert.True(t, ok) {
		if assert.NoError(t, err) {
			assert.Contains(t, l.errors[0], "invalid", "it says %q", l.errors[0])
		}
	}
	if err := os.RemoveAll(strings.TrimSuffix(report, "/"+results.ReportFile)); err != nil {
		t.Error(err)
	}
}

// A check that holds passes, and one that is violated fails the test at the first run that shows it.
func TestHolds(t *testing.T) {
	const args, fast = "memory-liar simple uniform none --duration 1s --link-latency 1ms", "--lie-rate"
	l := &listener{TB: t}
	Holds(l, "durable", 1, args, fast, "0%")
	if len(l.errors) > 0 {
		t.Errorf("an honest store: %q", l.errors)
	}
	Holds(l, "durable", 3, args, fast, "50%")
	require.Len(t, l.errors, 1, "a liar")
	require.Contains(t, l.errors[0], "run 1 violates durable", "a liar")
	_, report, _ := strings.Cut(l.errors[0], "report: ")
	if err := os.RemoveAll(strings.TrimSuffix(report, "/"+results.ReportFile)); err != nil {
		t.Error(err)
	}
}

// Fatalf notes the failure, and ends the goroutine, as that of a real test does.
func (l *listener) Fatalf(format string, args ...any) {
	l.Errorf(format, args...)
	runtime.Goexit()
}

// heard calls do with a listener, and returns the failures that it heard of.
func heard(t *testing.T, do func(l *listener)) string {
	l := &listener{TB: t}
	done := make(chan struct{})
	go func() {
		defer close(done)
		do(l)
	}()
	<-done
	return strings.Join(l.errors, "; ")
}

// newDir returns the directory of a run that was made up.
func newDir(t *testing.T) *results.Dir {
	dir, err := results.Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	t.Cleanup(func() { dir.Close() })
	return dir
}

// Only a run that decided the check counts, and only a sound record shows a violation.
func TestWhatHoldsCounts(t *testing.T) {
	result := func(name string, v check.Verdict) check.Result {
		return check.Result{Name: name, Verdict: v, Detail: "why"}
	}
	lost := result("durable", check.Invalid)
	kept := result("durable", check.Valid)
	open := result("durable", check.Unknown)
	other := result("linearizable", check.Invalid)
	undecided := result("linearizable", check.Unknown)
	ofTwo := []check.Result{result("set durable", check.Valid), result("uniform durable", check.Invalid)}
	const none = "none of 2 runs decided durable"
	for _, c := range []struct {
		name        string
		verdict     results.Status
		interrupted bool
		checks      []check.Result
		want        string // of the failure; "": the test passes
		runs        int
	}{
		{"holds", results.StatusValid, false, []check.Result{kept}, "", 2},
		{"violated", results.StatusInvalid, false, []check.Result{other, lost}, "run 1 violates durable: why", 1},
		{"violated, with two workloads", results.StatusInvalid, false, ofTwo, "run 1 violates durable", 1},
		{"another is violated", results.StatusInvalid, false, []check.Result{other, kept}, "", 2},
		{"another is not decided", results.StatusUnknown, false, []check.Result{undecided, kept}, "", 2},
		{"not decided", results.StatusInvalid, false, []check.Result{other, open}, none, 2},
		{"not there", results.StatusInvalid, false, []check.Result{other}, none, 2},
		{"operations vanished", results.StatusInconclusive, false, []check.Result{lost}, none, 2},
		{"interrupted", results.StatusUnknown, true, []check.Result{kept}, "run 1: because", 1},
		{"interrupted, with a torn record", results.StatusUnknown, true, []check.Result{lost}, "run 1: because", 1},
		{"interrupted after a violation", results.StatusInvalid, true, []check.Result{lost}, "run 1 violates durable", 1},
	} {
		runs := 0
		got := heard(t, func(l *listener) {
			holds(l, "durable", 2, func(int) (results.Summary, *results.Dir) {
				runs++
				s := results.Summary{Verdict: c.verdict, Interrupted: c.interrupted, Checks: c.checks, Reason: "because"}
				return s, newDir(t)
			})
		})
		assert.True(t, strings.HasPrefix(got, c.want),
			"%s: %d runs, %q; want %d, %q", c.name, runs, got, c.runs, c.want)
		assert.False(t, c.want == "" && got != "", "%s: %d runs, %q; want %d, %q", c.name, runs, got, c.runs, c.want)
		assert.Equal(t, c.runs, runs, c.name)
	}
}

// A check that the run does not have fails the test before anything is run.
func TestHoldsWithoutTheCheck(t *testing.T) {
	for name, args := range map[string]string{
		"durabel": "memory simple uniform none",
		"durable": "memory simple set none", // it has others
	} {
		got := heard(t, func(l *listener) { Holds(l, name, 1, args) })
		if want := fmt.Sprintf("it has no check %q, but ", name); !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q in it", args, got, want)
		}
	}
}

// Lost writes have one name, whatever finds them.
func TestDurableFindsLostUpdates(t *testing.T) {
	for _, all := range [][]string{{"lost-update", "linearizable"}, {"durable", "linearizable"}} {
		got, err := among(all, "durable")
		assert.Equal(t, all[0], got, "of %q", all)
		assert.NoError(t, err, "of %q", all)
	}
}

// A hurried test is ended at some time.
type hurried struct {
	testing.TB
	end time.Time
}

func (h hurried) Deadline() (time.Time, bool) { return h.end, true }

// A run that go test would not let end is not begun.
func TestTimeForARun(t *testing.T) {
	got := heard(t, func(l *listener) { Test(hurried{l, time.Now()}, "memory simple uniform none --duration 2s") })
	if want := "the load lasts 2s, and go test ends the tests in 0s: give it a longer -timeout"; !strings.Contains(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// An inconclusive run is repeated, twice at most, unless it was interrupted or the time is up. Of the runs only the last
// is kept.
func TestInconclusiveRunsAreRepeated(t *testing.T) {
	busy := results.Summary{Verdict: results.StatusInconclusive}
	valid := results.Summary{Verdict: results.StatusValid}
	cut := results.Summary{Verdict: results.StatusInconclusive, Interrupted: true}
	for _, c := range []struct {
		runs []results.Summary
		made int
		t    testing.TB
	}{
		{[]results.Summary{valid}, 1, t}, {[]results.Summary{busy, valid}, 2, t}, {[]results.Summary{busy, busy, valid}, 3, t},
		{[]results.Summary{busy, busy, busy, valid}, 3, t}, {[]results.Summary{cut, valid}, 1, t},
		{[]results.Summary{busy, valid}, 1, hurried{t, time.Now()}},
	} {
		var dirs []*results.Dir
		s, last := conclusive(c.t, 4, func() (results.Summary, *results.Dir) {
			dirs = append(dirs, newDir(t))
			return c.runs[len(dirs)-1], dirs[len(dirs)-1]
		})
		if assert.Len(t, dirs, c.made, "%v", c.runs) {
			assert.Same(t, dirs[len(dirs)-1], last, "%v", c.runs)
			assert.Equal(t, c.runs[c.made-1].Verdict, s.Verdict, "%v", c.runs)
		}
		for i, d := range dirs {
			if _, err := os.Stat(d.Path()); (err == nil) != (i == len(dirs)-1) && !keepsArtifacts() {
				t.Errorf("run %d of %d: %v", i+1, len(dirs), err)
			}
		}
	}
}

// A round trip over links of 20 ms takes 40 ms.
func TestThresholdsDecideASimulatedTest(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir()) // failed runs are kept
	t.Setenv("RECKON_TEST_FIGURES", "svg")
	const line = "simulate memory simple uniform none --duration 2s --link-latency 20ms --threshold"
	if got := heard(t, func(l *listener) { Test(l, line, "p50 < 50ms") }); got != "" {
		t.Errorf("got %q, want no failure", got)
	}
	for _, run := range []func(*listener){
		func(l *listener) { Test(l, line, "p50 < 30ms") },
		func(l *listener) { Holds(l, "durable", 2, line, "p50 < 30ms") },
	} {
		got := heard(t, run)
		_, report, _ := strings.Cut(got, "report: ")
		_, err := os.Stat(report)
		assert.NoError(t, err, "want one missed threshold, and its report")
		assert.True(t, strings.HasPrefix(got, "threshold p50 < 30ms is not met"),
			"got %q, %v; want one missed threshold, and its report", got, err)
	}
}

func TestPlansAreRefused(t *testing.T) {
	for line, want := range map[string]string{
		"simulate": "want four arguments",
		"memory simple uniform none --threshold x": "--threshold",
		"memory simple uniform":                    "want four arguments",
		"memroy simple uniform none":               `did you mean "memory"?`,
		"memory simple uniform none --durration":   "unknown flag: --durration",
	} {
		_, err := planOf(strings.Fields(line))
		assert.ErrorContains(t, err, want, line)
	}
}
