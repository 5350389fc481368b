// Package reckontest runs reckon in Go tests: for a store written in Go, a test kills its leader
// and verifies that nothing was lost.
//
//	func TestMain(m *testing.M) { reckontest.Main(m) }
//
//	func TestKillTheLeader(t *testing.T) {
//		reckontest.Test(t, "mystore simple uniform leader --duration 10s")
//	}
//
// The arguments and flags are those of the command reckon. The test's package may make registrations of its
// own, such as the system mystore (reckon.Systems.Register): examples/raftkv does. A command line that begins
// with "simulate" runs in virtual time and needs no privileges, as in examples/simstore.
package reckontest

import (
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/moby/sys/reexec"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	_ "github.com/reckon-bench/reckon/faults" // the registrations that come with reckon
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/study/hunt/zoo"
	"github.com/reckon-bench/reckon/results/study/series"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/systems/etcdserver"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/app"
	_ "github.com/reckon-bench/reckon/workloads/data/filetree"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

func init() { launch.Judge.Notes = zoo.Notes }

// Main is the TestMain of a package whose tests call Test. The processes of a run are this test
// binary under other names, so Main must be called before anything else; packages that register
// processes of their own (reexec.Register) do so in an init.
func Main(m *testing.M) {
	if reexec.Init() {
		return
	}
	hasMain = true
	os.Exit(m.Run())
}

var hasMain bool // the tests run within Main

// withoutMain is the failure of tests whose package does not call Main.
const withoutMain = "the processes of a run are this test binary: " +
	"the package needs func TestMain(m *testing.M) { reckontest.Main(m) }"

// Test carries out a run and returns its summary. The test fails unless the run is valid and meets each --threshold.
// Its log then has the verdict of every check and the directory of the run, which is kept, with the report.
// A valid run is removed, unless the tests keep artifacts (go test -artifacts). An inconclusive run,
// as on a machine that is too busy, is repeated twice at most, and only while go test's -timeout leaves
// the time for it.
//
// The command line has the four arguments and any flags, separated by spaces. A value with spaces is quoted, as in
// --faults 'leader at=5s; pause at=20s'. More arguments are taken as they are. Where this machine does not permit runs
// the test is skipped, and with CI=true it fails.
//
// After "simulate", it also takes "scenario FILE...", "trials", --runs, --break, --shrink and --replay. The test then
// fails if the command would, its log has the command's output, and the summary has only a verdict.
// --break-at logs the cluster's state at that point, or opens a prompt if the test binary (go test -c) is run in a
// terminal. The test's result is that of the same run without the breakpoint.
func Test(t testing.TB, commandLine string, more ...string) results.Summary {
	t.Helper()
	args := append(splitArguments(commandLine), more...)
	p, err := planOf(args)
	if err != nil {
		t.Fatalf("reckon %s: %v", strings.Join(args, " "), err)
	}
	if !p.isSingleRun() {
		return p.testCommand(t)
	}
	s, dir := runUntilConclusive(t, 0, args)
	for _, c := range s.Checks {
		t.Logf("%-13s %-8s %s", c.Name, c.Verdict, c.Detail)
	}
	if s.Verdict != results.StatusValid {
		t.Errorf("reckon %s: %s: %s\nreport: %s", strings.Join(s.Args, " "), s.Verdict, s.Reason, dir.Path(results.ReportFile))
		return s
	}
	if meetsThresholds(t, s, dir) {
		discard(t, dir)
	}
	return s
}

// meetsThresholds fails the test for each --threshold that was missed or not decided, and reports whether none was.
func meetsThresholds(t testing.TB, s results.Summary, dir *results.Dir) bool {
	t.Helper()
	met := true
	for _, r := range s.Thresholds {
		if r.Verdict != check.Valid {
			t.Errorf("threshold %s is not met: %s\nreport: %s", r.Name, r.Detail, dir.Path(results.ReportFile))
			met = false
		}
	}
	return met
}

// Holds carries out so many runs, with the seeds 1, 2 and so on, and fails the test at the first that
// violates the check: that run is kept, and its report named. The test also fails if no run decided the
// check, if one was interrupted, and, before the first, if such a run has no check of that name. The
// command line is as that of Test, and inconclusive runs are repeated as there. In place of a check it takes a
// limit, such as "ttr < 2s".
func Holds(t testing.TB, check string, runs int, commandLine string, more ...string) {
	t.Helper()
	args := append(splitArguments(commandLine), more...)
	p, err := planOf(args)
	if err == nil && !p.isSingleRun() {
		err = errors.New("want the arguments and flags of one run, as Holds chooses the seeds; Test takes this line")
	}
	if err == nil {
		check, err = checkName(p.Plan, check)
	}
	if err != nil {
		t.Fatalf("reckon %s: %v", strings.Join(args, " "), err)
	}
	holds(t, check, runs, func(n int) (results.Summary, *results.Dir) {
		s, dir := runUntilConclusive(t, runs-n, append(slices.Clone(args), fmt.Sprintf("--seed=%d", n)))
		return measure.AsCheck(check, s, p.Options.FailureTimeout), dir
	})
}

// checkName returns the name of the check in a run of the plan, and an error if it has none.
func checkName(p *plan.Plan, name string) (string, error) {
	if measure.IsThreshold(name) {
		t, err := measure.ParseThreshold(name)
		if err != nil {
			return "", err
		}
		all := []measure.Threshold{t}
		if err := measure.CheckThresholds(all, p.Setting); err != nil {
			return t.Text, err
		}
		return t.Text, measure.CheckUnambiguous(all, p.Options.SLO != nil)
	}
	var all []string
	for _, c := range p.Checks() {
		all = append(all, string(c.Kind))
	}
	return among(all, name)
}

// among returns the name of the check among all of a run. Where a store keeps no account of its changes, lost-update
// finds the lost writes that durable finds elsewhere.
func among(all []string, name string) (string, error) {
	switch {
	case slices.Contains(all, name):
		return name, nil
	case name == "durable" && slices.Contains(all, "lost-update"):
		return "lost-update", nil
	}
	return "", fmt.Errorf("it has no check %q, but %s", name, strings.Join(all, ", "))
}

// holds is Holds, with a function that carries out run n and returns its summary and its directory.
func holds(t testing.TB, check string, runs int, run func(n int) (results.Summary, *results.Dir)) {
	t.Helper()
	decided := 0
	for n := 1; n <= runs; n++ {
		s, dir := run(n)
		r, violated := summary.Violated(s, check)
		// What checks found in an incomplete record may come of what is missing from it.
		sound := s.Verdict != results.StatusInconclusive && (s.Verdict != results.StatusUnknown || !s.Interrupted)
		switch {
		case sound && violated:
			t.Errorf("run %d violates %s: %s\nreport: %s", n, check, r.Detail, dir.Path(results.ReportFile))
			return
		case s.Interrupted:
			t.Fatalf("run %d: %s\nreport: %s", n, s.Reason, dir.Path(results.ReportFile))
		case sound && !meetsThresholds(t, s, dir):
			return
		case sound && isCheckValid(s, check):
			decided++
		default:
			t.Logf("run %d did not decide %s: %s: %s", n, check, s.Verdict, s.Reason)
		}
		discard(t, dir)
	}
	if decided == 0 {
		t.Errorf("none of %d runs decided %s", runs, check)
	}
}

// isCheckValid reports whether the run has the check, for each workload that has it, as valid.
func isCheckValid(s results.Summary, name string) (any bool) {
	for _, r := range s.Checks {
		if summary.Promise(r) != name {
			continue
		}
		if any = true; r.Verdict != check.Valid {
			return false
		}
	}
	return any
}

// runUntilConclusive carries out a run, again while it is inconclusive, and returns its summary and its directory. later is how
// many runs the test has still to make after this one.
func runUntilConclusive(t testing.TB, later int, args []string) (results.Summary, *results.Dir) {
	t.Helper()
	return conclusive(t, later, func() (results.Summary, *results.Dir) { return once(t, args) })
}

// conclusive calls run, and again while the run is inconclusive, as often as reckon's commands repeat one. It does not
// repeat one if too little time would be left for the later runs.
func conclusive(t testing.TB, later int, run func() (results.Summary, *results.Dir)) (results.Summary, *results.Dir) {
	t.Helper()
	for range series.Usual {
		began := time.Now()
		s, dir := run()
		if s.Verdict != results.StatusInconclusive || s.Interrupted || timeLeft(t) < time.Since(began)*time.Duration(1+later) {
			return s, dir
		}
		t.Logf("an inconclusive run is repeated: %s", s.Reason)
		discard(t, dir)
	}
	return run()
}

// deadliner is a test that knows when it times out. Benchmarks do not.
type deadliner interface {
	Deadline() (time.Time, bool)
}

var _ deadliner = (*testing.T)(nil)

// timeLeft returns how long it is until go test ends all tests of the package.
func timeLeft(t testing.TB) time.Duration {
	if d, ok := t.(deadliner); ok {
		if end, ok := d.Deadline(); ok {
			return time.Until(end)
		}
	}
	return math.MaxInt64
}

// once carries out a run, and returns its summary and its directory.
func once(t testing.TB, args []string) (results.Summary, *results.Dir) {
	t.Helper()
	p, err := planOf(args)
	if err != nil {
		t.Fatalf("reckon %s: %v", strings.Join(args, " "), err)
	}
	carry := recordSimulation
	if !p.simulated {
		requireRealRun(t, p.Plan)
		carry = carryOut
	} else if !hasMain { // a child process checks the record
		t.Fatal(withoutMain)
	}
	if p.options.BreakAt != "" {
		p.inspect(t)
	} else {
		cli.PlanWarnings(t.Output(), p.Plan)
	}
	dir, err := carry(p.Plan, newLocation(t))
	if err != nil {
		t.Fatalf("reckon %s: %v", p.Args, err)
	}
	s, err := launch.Judge.Conclude(dir, p.limits.Func(p.Options.FailureTimeout))
	err = errors.Join(err, results.RemovePrivate(dir.Path()))
	results.PrintPrivate(os.Stderr, dir.Path())
	if err != nil {
		t.Fatalf("reckon %s: %v; the record is in %s", p.Args, err, dir)
	}
	return s, dir
}

// requireRealRun ends the test unless this machine and the time that is left permit the run.
func requireRealRun(t testing.TB, p *plan.Plan) {
	t.Helper()
	if left := timeLeft(t); left < p.Options.Duration {
		t.Fatalf("reckon %s: the load lasts %v, and go test ends the tests in %v: "+
			"give it a longer -timeout, or the run a shorter --duration", p.Args, p.Options.Duration, left.Round(time.Second))
	}
	if os.Args[0] == launch.DoctorRole { // started by Possible, and Main would have had it do its work
		os.Exit(launch.NoRoleStatus)
	}
	switch err := launch.Possible(); {
	case err == nil:
	case errors.Is(err, launch.ErrNoRole):
		t.Fatal(withoutMain)
	case os.Getenv("CI") == "true":
		t.Fatal(err)
	default:
		t.Skip(err)
	}
}

// discard removes the run, or only the data of its processes where the tests keep artifacts.
func discard(t testing.TB, dir *results.Dir) {
	t.Helper()
	remove := dir.RemoveScratch
	if !keepsArtifacts() {
		remove = func() error { return errors.Join(dir.RemoveScratch(), os.RemoveAll(dir.Path())) }
	}
	if err := remove(); err != nil {
		t.Error(err)
	}
}

// recordSimulation records the plan's simulation in a new directory.
func recordSimulation(p *plan.Plan, location string) (*results.Dir, error) {
	s, err := sim.New(p)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	dir, err := launch.Create(p, location)
	if err != nil {
		return nil, err
	}
	s.Stream(dir)
	_ = s.RunPlan() // what it found is in the record
	return dir, errors.Join(dir.WritePlan(results.NewSimulatedFile(p, dir.Path())), s.Record(dir), dir.Close())
}

// carryOut carries the plan out in a new directory.
func carryOut(p *plan.Plan, location string) (*results.Dir, error) {
	if err := launch.Allowed(p); err != nil {
		return nil, err
	}
	if err := launch.Prepare(p); err != nil {
		return nil, err
	}
	if err := launch.CheckSpace(p, location); err != nil {
		return nil, err
	}
	dir, err := launch.Create(p, location)
	if err != nil {
		return nil, err
	}
	if err := dir.WritePlan(results.NewPlanFile(p, dir.Path())); err != nil {
		return nil, err
	}
	if err := launch.Run(dir, false, nil); err != nil {
		return nil, errors.Join(err, results.RemovePrivate(dir.Path()))
	}
	return dir, nil
}

// newLocation returns the path of a directory that does not exist yet. Without -artifacts it is
// none of the testing package's, which removes its own when the test ends, even if it fails.
func newLocation(t testing.TB) string {
	if keepsArtifacts() {
		return filepath.Join(t.ArtifactDir(), fmt.Sprintf("run-%d", time.Now().UnixNano()))
	}
	path, err := os.MkdirTemp("", "reckon-"+strings.ReplaceAll(t.Name(), "/", "-")+"-")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	return path
}

// keepsArtifacts reports whether go test was called with -artifacts.
func keepsArtifacts() bool {
	f := flag.Lookup("test.artifacts")
	return f != nil && f.Value.String() == "true"
}
