package hunt

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/simplify"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/hunt"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/series"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

func TestTriesFor(t *testing.T) {
	for _, tc := range []struct{ failed, runs, want int }{{4, 4, 2}, {2, 4, 6}, {1, 4, 14}} {
		got := triesFor(tc.failed, tc.runs)
		passes := math.Pow(1-float64(tc.failed)/float64(tc.runs+1), float64(got))
		assert.Equal(t, tc.want, got,
			"failed in %d of %d: want %d; such a plan passes with %.3f", tc.failed, tc.runs, tc.want, passes)
		assert.LessOrEqual(t, passes, 0.05,
			"failed in %d of %d: want %d; such a plan passes with %.3f", tc.failed, tc.runs, tc.want, passes)
	}
}

// recorded leaves the directory of a run with the summary.
func recorded(t *testing.T, path string, s results.Summary) series.Exit {
	t.Helper()
	dir, err := results.Create(path)
	require.NoError(t, err)
	defer dir.Close()
	file := results.PlanFile{Format: results.CurrentFormat}
	require.NoError(t, errors.Join(dir.WritePlan(file), dir.WriteSummary(s), dir.WriteFile(results.ReportFile, nil)))
	return series.Exit{}
}

// A search that its budget ended says so, and how often the given plan failed is told by the runs that it had.
func TestBudgetEnds(t *testing.T) {
	c := simplify.Case{Args: plan.Args{System: "memory", Topology: "simple", Workload: "uniform", Fault: "none"}}
	made := 0
	h := &shrinker{Series: &series.Series{Location: t.TempDir()}, check: "durable", firstSeed: 1, tries: 2, deadline: time.Now().Add(time.Hour)}
	h.start = func(_ context.Context, path string) series.Exit {
		made++
		return recorded(t, path, results.Summary{Verdict: results.StatusValid})
	}
	const cut = "the budget ended before all simpler plans were tried"
	assert.False(t, h.fails(t.Context(), c), "in time, %d", made)
	if assert.NoError(t, h.err, "in time") {
		assert.Equal(t, 2, made, "in time")
		assert.NotContains(t, h.resultText(c.Arguments()), cut, "in time")
	}
	h.deadline = time.Now().Add(-time.Second)
	assert.False(t, h.fails(t.Context(), c), "too late, %d", made)
	assert.Equal(t, 2, made, "too late")
	assert.Contains(t, h.resultText(c.Arguments()), cut, "too late")
	h = &shrinker{Series: &series.Series{Location: t.TempDir()}, check: "durable", firstSeed: 1, deadline: h.deadline, start: h.start}
	err := h.reduce(t.Context(), c)
	assert.Error(t, err)
	assert.Equal(t, 1, h.baselineRuns)
	assert.Equal(t, "0 of 1 run", h.failureRate())
}

// An inconclusive run says nothing of how often the given plan fails.
func TestInconclusiveRunsAreRepeated(t *testing.T) {
	verdicts := []results.Status{results.StatusInconclusive, results.StatusInconclusive, results.StatusInvalid}
	h := newShrinker("durable", false)
	h.Location = t.TempDir()
	h.start = func(_ context.Context, path string) series.Exit {
		s := results.Summary{Verdict: verdicts[0]}
		if verdicts = verdicts[1:]; s.Verdict == results.StatusInvalid {
			s.Checks = []check.Result{{Name: "durable", Verdict: check.Invalid}}
		}
		return recorded(t, path, s)
	}
	assert.True(t, h.failsWithSeed(t.Context(), simplify.Case{}, 1), "%v, %d runs not made", h.err, len(verdicts))
	assert.NoError(t, h.err)
	assert.Empty(t, verdicts)
}

func TestFailing(t *testing.T) {
	s := results.Summary{Checks: []check.Result{
		{Name: "linearizable", Verdict: check.Invalid, NotGuaranteed: true}, {Name: "replicas", Verdict: check.Valid}, {Name: "durable", Verdict: check.Invalid},
	}}
	got, err := violatedCheck(s, "")
	assert.Equal(t, "durable", got)
	assert.NoError(t, err)
	for name, s := range map[string]results.Summary{"replicas": s, "": {}} {
		if got, err := violatedCheck(s, name); err == nil {
			t.Errorf("check %q: %q fails", name, got)
		}
	}
}

// Real runs of its plan do not reduce a simulated run, nor a session at the prompt.
func TestShrinkRefuses(t *testing.T) {
	args := plan.Args{System: "gossip", Topology: "simple", Workload: "sessions", Fault: "leader"}
	seed := plan.Flags{"seed": {"1"}}
	simulated, e1 := plan.Simulated(args, seed)
	real, e2 := plan.New(args, seed)
	require.NoError(t, errors.Join(e1, e2))
	taken := t.TempDir() // so that nothing is run in any case
	session := results.NewPlanFile(real, taken)
	session.Session = true
	for want, file := range map[string]results.PlanFile{
		"this reduces it: reckon simulate gossip simple sessions leader --seed=1 --shrink DIR": results.NewSimulatedFile(simulated, taken),
		"was a session at the prompt": session,
	} {
		dir, err := results.Create(filepath.Join(t.TempDir(), "run"))
		require.NoError(t, err)
		violated := results.Summary{Checks: []check.Result{{Name: "durable", Verdict: check.Invalid}}}
		require.NoError(t, errors.Join(dir.WritePlan(file), dir.WriteSummary(violated), dir.Close()))
		err = shrink(dir.Path(), taken, "", time.Hour)
		assert.ErrorContains(t, err, want)
	}
}

// The Go test that shrink leaves is as in testdata/repro, and compiles.
func TestGoTest(t *testing.T) {
	c := simplify.Case{
		Args:  plan.Args{System: "memory-liar", Topology: "simple", Workload: "uniform", Fault: "none"},
		Flags: plan.Flags{"lie-rate": {"50%"}, "duration": {"1s"}, "faults": {`[{"fault":"leader"}]`}},
	}
	got, err := goTest(c, "durable", "3 of 4 runs", 4)
	require.NoError(t, err)
	golden.Check(t, "testdata/repro/repro_test.go", string(got))
	if out, err := exec.Command("go", "list", "-test", "-export", "./testdata/repro").CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

// A hunt that goes on knows what its runs showed, and reads the lines of earlier releases. It repeats the run of a
// line that was cut off.
func TestGoingOn(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, seedsName), []byte("3\tvalid\n6\tinv"), 0o666))
	runs := []outcome{{4, "invalid", hunt.NovelTry{Seed: 4}}, {5, "valid", hunt.NovelTry{Seed: 4, At: 2 * time.Second, For: 1500 * time.Millisecond}}}
	for range 2 {
		c, err := openHunt(dir, strings.Fields("etcd simple uniform churn"), results.PlanFile{})
		require.NoError(t, err)
		for _, o := range runs {
			got, ok := readOutcome(o.line())
			assert.True(t, ok, "%+v is read as %+v", o, got)
			assert.Equal(t, o, got, "%+v is read as %+v", o, got)
			if !c.hasRun(o.number) {
				err = errors.Join(err, c.add(o, []string{"a", fmt.Sprint(o.number)}, filepath.Join(dir, "none"), "", ""))
			}
		}
		got := c.progress()
		assert.True(t, strings.HasPrefix(got, "3 seeds, "), "progress: %s", got)
		assert.True(t, strings.HasSuffix(got, ", 1 not valid"), "progress: %s", got)
		if assert.NoError(t, err) {
			assert.True(t, c.hasRun(3), "c.done %v, c.lastNovelRun %d", c.done, c.lastNovelRun)
			assert.False(t, c.hasRun(6), "c.done %v, c.lastNovelRun %d", c.done, c.lastNovelRun)
			assert.Equal(t, 3, c.picker.Seen())
			assert.Equal(t, uint64(5), c.lastNovelRun)
		}
		c.close()
	}
}

func TestHuntBelongsToTheOwner(t *testing.T) {
	location := filepath.Join(testenv.ForeignHome(t), "runs", "one")
	c, err := openHunt(location, strings.Fields("etcd simple uniform churn"), results.PlanFile{})
	require.NoError(t, err)
	c.close()
	require.NoError(t, launch.Series(&series.Series{Location: location}, func(context.Context) error { return nil }))
}

// A hunt does not go on with another's runs.
func TestAnotherHunt(t *testing.T) {
	dir := t.TempDir()
	c, err := openHunt(dir, strings.Fields("etcd simple uniform churn"), results.PlanFile{})
	require.NoError(t, err)
	c.close()
	_, err = openHunt(dir, strings.Fields("memory simple uniform none"), results.PlanFile{})
	assert.ErrorContains(t, err, "has another hunt, of reckon etcd simple uniform churn")
}

func TestBounds(t *testing.T) {
	for _, h := range []Hunt{{seeds: "5", jobs: 1}, {seeds: "5..1", jobs: 1}, {seeds: "1..x", jobs: 1}, {seeds: "1..2"}, {seeds: "1..2", jobs: 1, until: "valid"}} {
		if _, _, err := h.seedRange(); err == nil {
			t.Errorf("%+v is accepted", h)
		}
	}
	first, last, err := (&Hunt{seeds: "3..7", jobs: 1, until: "invalid"}).seedRange()
	assert.Equal(t, uint64(3), first)
	assert.Equal(t, uint64(7), last)
	assert.NoError(t, err)
}

func TestOnlyExplanationsAreMarkdown(t *testing.T) {
	known := []matrix.Known{{Is: "see [the report](a.md)"}}
	got := markdownTable([][]string{{"cause"}, {known[0].Is}, {"not explained: <nil> | *x*"}}, known).String()
	const want = "| cause |\n| --- |\n| see [the report](a.md) |\n" + `| not explained: &lt;nil> \| \*x\* |` + "\n"
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestHuntBeginsAgainWithAnotherProgram(t *testing.T) {
	dir := t.TempDir()
	program := filepath.Join(t.TempDir(), "client")
	for i, build := range []string{"first", "first", "second", "second"} {
		require.NoError(t, os.WriteFile(program, []byte(build), 0o666))
		var run results.PlanFile
		run.Origin.Inputs = conditions.NamedInputs(map[string][]string{"client-cmd": {program}})
		c, err := openHunt(dir, strings.Fields("etcd simple uniform churn"), run)
		require.NoError(t, err)
		if got, want := c.hasRun(1), i%2 == 1; got != want {
			t.Errorf("call %d has the earlier run: got %t, want %t", i+1, got, want)
		}
		require.NoError(t, c.add(outcome{number: 1, verdict: "valid"}, nil, filepath.Join(dir, "seed-1"), "", ""))
		c.close()
	}
	for _, name := range []string{seedsName, filepath.Join("aside", seedsName, "1")} {
		if text, err := os.ReadFile(filepath.Join(dir, name)); strings.Count(string(text), "# reckon") != 1 {
			t.Errorf("%s: got %q and %v, want one heading", name, text, err)
		}
	}
}

func TestHuntRemembersTheFilesOfRemovedRuns(t *testing.T) {
	dir := t.TempDir()
	script := filepath.Join(t.TempDir(), "store.py")
	for i, text := range []string{"first", "first", "second", "second"} {
		require.NoError(t, os.WriteFile(script, []byte(text), 0o666))
		begun := results.PlanFile{Started: time.Unix(int64(i), 0)}
		c, err := openHunt(dir, strings.Fields("program simple uniform none"), begun)
		require.NoError(t, err)
		defer c.close()
		if got, want := c.madeWith.Started.Unix(), int64(i-i%2); got != want {
			t.Errorf("call %d: got runs since call %d, want %d", i, got, want)
		}
		if c.hasRun(1) {
			continue
		}
		file := results.PlanFile{Format: results.CurrentFormat}
		file.Origin.Inputs = conditions.NamedInputs(map[string][]string{"script": {script}})
		run, err := results.Create(filepath.Join(dir, "seed-1"))
		if err == nil {
			err = errors.Join(run.WritePlan(file), c.add(outcome{number: 1, verdict: "valid"}, nil, run.Path(), "", ""))
		}
		require.NoError(t, err)
	}
}
