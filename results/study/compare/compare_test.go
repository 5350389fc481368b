package compare

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/archive"
)

func load(t testing.TB, paths ...string) Side {
	t.Helper()
	s, err := Load(paths)
	require.NoError(t, err)
	return s
}

func compared(t testing.TB, a, b Side) *Comparison {
	t.Helper()
	c, err := Compare(a, b, false)
	require.NoError(t, err)
	return c
}

func textOf(c *Comparison) string {
	var b bytes.Buffer
	c.Text(&b)
	return b.String()
}

func wantText(t *testing.T, in string, want ...string) {
	t.Helper()
	for _, w := range want {
		if !strings.Contains(in, w) {
			t.Errorf("%q is missing in:\n%s", w, in)
		}
	}
}

func TestADifferenceIsFound(t *testing.T) {
	root := t.TempDir()
	rng := rand.New(rand.NewPCG(1, 1))
	a := resultstest.ComparedSide(t, root, "a", 20, func(int) resultstest.ComparedRun { return resultstest.ComparedLikeEtcd(rng, "etcd", 0) })
	b := resultstest.ComparedSide(t, root, "b", 20, func(int) resultstest.ComparedRun { return resultstest.ComparedLikeEtcd(rng, "etcd-no-pre-vote", 1500) })
	c := compared(t, load(t, a), load(t, b))
	r := c.Cells[0].Result(measure.TimeToRecover)
	assert.True(t, r.Differs, "time to recover")
	assert.GreaterOrEqual(t, r.Difference, Number(1000), "time to recover")
	assert.LessOrEqual(t, r.Difference, Number(2000), "time to recover")
	assert.LessOrEqual(t, r.Interval[0], r.Difference, "time to recover")
	assert.GreaterOrEqual(t, r.Interval[1], r.Difference, "time to recover")
	r = c.Cells[0].Result("p50 before")
	assert.False(t, r.Differs, "p50 before")
	assert.True(t, r.Detectable.Finite(), "p50 before: %+v", r)
	wantText(t, textOf(c), "A and B differ in: system: etcd and etcd-no-pre-vote",
		"* time to recover: differs: in etcd-no-pre-vote the median is", " s longer (",
		"p50 before: no difference shown", "would have been found in four of five such comparisons",
		"leader changes: no difference shown")
	if len(c.Notes) != 0 {
		t.Errorf("notes %q", c.Notes)
	}
	again := compared(t, load(t, a), load(t, b))
	if textOf(again) != textOf(c) {
		t.Error("the same runs give another text")
	}
}

func TestWhatIsLeftOut(t *testing.T) {
	root := t.TempDir()
	rng := rand.New(rand.NewPCG(1, 2))
	a := resultstest.ComparedSide(t, root, "a", 6, func(i int) resultstest.ComparedRun {
		m := resultstest.ComparedLikeEtcd(rng, "etcd", 0)
		switch i {
		case 1:
			m.Verdict = results.StatusInconclusive
		case 2:
			m.Interrupted = true
			m.Verdict = results.StatusUnknown
		case 3:
			m.Verdict = results.StatusInvalid
		}
		return m
	})
	require.NoError(t, os.Remove(filepath.Join(a, "004", "summary.json")))
	b := resultstest.ComparedSide(t, root, "b", 6, func(int) resultstest.ComparedRun { return resultstest.ComparedLikeEtcd(rng, "etcd", 0) })
	require.NoError(t, os.Symlink("005", filepath.Join(b, "latest")))
	resultstest.ComparedSide(t, b, "aside/cell", 2, func(int) resultstest.ComparedRun { return resultstest.ComparedLikeEtcd(rng, "etcd", 9000) })
	c := compared(t, load(t, a), load(t, b))
	assert.Equal(t, 3, c.A.Runs)
	assert.Equal(t, 6, c.B.Runs)
	assert.Len(t, c.A.Left, 3)
	assert.Len(t, c.A.Invalid, 1)
	wantText(t, textOf(c), "A and B have the same plan", "001: inconclusive: the generator lagged",
		"002: it was interrupted", "004: it has no summary.json",
		"invalid, but included", "too few repeats for an interval: 3 and 6", "3 and 6 runs cannot show any difference, however large, in 11 tests.", "To test every measure, use at least 6 runs on each side; 4 with a single primary measure")
	if r := c.Cells[0].Result(measure.TimeToRecover); r.Interval != nil {
		t.Errorf("an interval of three runs: %v", r.Interval)
	}
	inconclusive := resultstest.ComparedSide(t, root, "none", 2, func(int) resultstest.ComparedRun { return resultstest.ComparedRun{Verdict: results.StatusInconclusive} })
	var none ErrNoResult
	_, err := Compare(load(t, inconclusive), load(t, b), false)
	assert.ErrorAs(t, err, &none)
	assert.Len(t, none.Left, 2)
}

func TestOtherPlansAreRefused(t *testing.T) {
	root := t.TempDir()
	rng := rand.New(rand.NewPCG(1, 3))
	rated := func(system, rate string) func(int) resultstest.ComparedRun {
		return func(int) resultstest.ComparedRun {
			m := resultstest.ComparedLikeEtcd(rng, system, 0)
			m.Flags = map[string]string{"rate": rate}
			return m
		}
	}
	a := load(t, resultstest.ComparedSide(t, root, "a", 6, rated("etcd", "100")))
	b := load(t, resultstest.ComparedSide(t, root, "b", 6, rated("memory", "200")))
	_, err := Compare(a, b, false)
	assert.ErrorContains(t, err, "system is etcd in A and memory in B; --rate is 100 in A and 200 in B (--force")
	if _, err := Compare(a, b, true); err != nil {
		t.Errorf("forced: %v", err)
	}
	mixed := load(t, filepath.Join(root, "a"), resultstest.ComparedSide(t, root, "c", 3, rated("etcd", "300")))
	_, err = Compare(mixed, b, false)
	assert.ErrorContains(t, err, "--rate is 100, 300 in A and 200 in B")
	c, err := Compare(mixed, load(t, resultstest.ComparedSide(t, root, "d", 6, rated("memory", "100"))), true)
	require.NoError(t, err)
	wantText(t, textOf(c), "only one side has runs of rate 300: left out")
	if assert.Len(t, c.Cells, 1) {
		assert.Len(t, c.Cells[0].Runs[0], 6)
	}
	_, err = Compare(a, a, false)
	assert.ErrorContains(t, err, "is on both sides")
	_, err = Load([]string{t.TempDir()})
	assert.ErrorContains(t, err, "no run")
	// One flag is what is compared; a flag that only one system understands, and nobody gave, is
	// none.
	one := compared(t, a, load(t, resultstest.ComparedSide(t, root, "d", 6, rated("etcd", "200"))))
	if assert.Len(t, one.Differ, 1, "differ in %v, B is %s", one.Differ, one.B.Label) {
		assert.Equal(t, "--rate", one.Differ[0].Name, "differ in %v, B is %s", one.Differ, one.B.Label)
		assert.Equal(t, "rate 200", one.B.Label, "differ in %v, B is %s", one.Differ, one.B.Label)
	}
}

// What never recovered ranks behind all that did, and is counted.
func TestCensoredRecoveries(t *testing.T) {
	root := t.TempDir()
	rng := rand.New(rand.NewPCG(1, 4))
	a := resultstest.ComparedSide(t, root, "a", 10, func(int) resultstest.ComparedRun { return resultstest.ComparedLikeEtcd(rng, "etcd", 0) })
	b := resultstest.ComparedSide(t, root, "b", 10, func(i int) resultstest.ComparedRun {
		m := resultstest.ComparedLikeEtcd(rng, "etcd-no-pre-vote", 0)
		if i < 8 {
			m.TTR = []float64{math.NaN()}
		}
		return m
	})
	c := compared(t, load(t, a), load(t, b))
	r := c.Cells[0].Result(measure.TimeToRecover)
	assert.Equal(t, 8, r.B.Never)
	assert.True(t, r.Differs)
	assert.True(t, math.IsInf(float64(r.B.Median), 1), "%+v", r)
	wantText(t, textOf(c), "in etcd-no-pre-vote at least half of the values are unbounded",
		"Unbounded, and ranked above all other values: 0 of 10 in A, 8 of 10 in B")
	if b, err := json.Marshal(c); err != nil || !json.Valid(b) {
		t.Errorf("JSON: %v", err)
	}
}

// A path is no part of a version; and versions that the system's name does not tell are said, as
// are links of another kind.
func TestVersionsAreSaid(t *testing.T) {
	root := t.TempDir()
	of := func(name, backend string, systemsAndVersions ...string) Side {
		i := 0
		return load(t, resultstest.ComparedSide(t, root, name, len(systemsAndVersions)/2, func(int) resultstest.ComparedRun {
			i += 2
			return resultstest.ComparedRun{System: systemsAndVersions[i-2], Version: systemsAndVersions[i-1], Edit: func(s *results.Summary) { s.Links.Backend = backend }}
		}))
	}
	for i, c := range []struct {
		a, b Side
		want string
	}{
		{of("1", "netem", "etcd@v3.6", "etcd 3.6.1, /x/etcd"), of("2", "netem", "etcd@v3.6", "etcd 3.6.1, /y/etcd"), ""},
		{of("3", "netem", "etcd", "etcd 3.7.3, built in"), of("4", "netem", "etcd-no-pre-vote", "etcd 3.6.1, built in"), "the version of the system is etcd 3.7.3 in A and etcd 3.6.1 in B"},
		{of("5", "netem", "etcd", "etcd 3.7.3, built in", "etcd", "etcd 3.6.1, built in"), of("6", "netem", "etcd-no-pre-vote", "etcd 3.6.1, built in"),
			"the version of the system is etcd 3.6.1, etcd 3.7.3 in A and etcd 3.6.1 in B"},
		{of("7", "netem", "etcd", "etcd 3.7.3, built in", "memory", "none"), of("8", "netem", "etcd", "etcd 3.6.1, built in", "memory", "none"),
			"the version of etcd is etcd 3.7.3 in A and etcd 3.6.1 in B"},
		{of("9", "netem", "etcd", "etcd 3.7.3, built in"), of("10", "userspace", "etcd", "etcd 3.7.3, built in"), "the links' backend is netem in A and userspace in B"},
	} {
		got := compared(t, c.a, c.b)
		if notes := strings.Join(got.Notes, "; "); notes != c.want {
			t.Errorf("%d: notes are %q, want %q", i, notes, c.want)
		}
	}
}

func TestMatricesAreComparedCellByCell(t *testing.T) {
	root := t.TempDir()
	c := compared(t, load(t, resultstest.ComparedMatrix(t, root, "a", "etcd", 0)...), load(t, resultstest.ComparedMatrix(t, root, "b", "etcd-no-pre-vote", 3000)...))
	require.Len(t, c.Cells, 9)
	require.Equal(t, "fault --link-latency", strings.Join(c.Axes, " "))
	for _, cell := range c.Cells {
		r := cell.Result(measure.TimeToRecover)
		if want := cell.Values[0] == "partial-partition"; r.Differs != want {
			t.Errorf("%s: differs is %v: %s", cell.Name, r.Differs, r.Sentence)
		}
	}
	head, rows := c.runRows()
	if assert.Len(t, rows, 270) {
		assert.Len(t, head, len(rows[0]))
	}
}

// What is no number is none: silence where nobody asked, and shares of operations that were too
// few.
func TestWhatARunMeasures(t *testing.T) {
	inf := math.Inf(1)
	nan := math.NaN()
	of := func(name string, edit func(*results.Summary), ttr ...float64) (float64, int) {
		t.Helper()
		m := resultstest.ComparedRun{TTR: ttr, Gap: 700, P50: 40, Rate: 900, Edit: edit}
		dir := t.TempDir()
		m.Write(t, dir)
		r, why := read(dir)
		if why != "" {
			t.Fatal(why)
		}
		v, ok := r.Values[name]
		if !ok {
			v = nan
		}
		return v, r.Few[name]
	}
	unasked := func(s *results.Summary) {
		s.Ops = results.Ops{}
		s.Latency = results.Latency{}
		s.Throughput = results.Throughput{}
		s.Unavailability.LongestGap = 0
	}
	silent := func(s *results.Summary) { s.Latency.During = nil }
	short := func(s *results.Summary) { s.Latency.Before = nil; *s.FaultFrom = 0.001 }
	some := func(due, acknowledged int) func(*results.Summary) {
		return func(s *results.Summary) {
			s.Throughput.Offered = float64(due) / (s.LoadEnd - *s.FaultTo)
			s.Latency.After.N = acknowledged
		}
	}
	toTheEnd := func(usual float64) func(*results.Summary) {
		return func(s *results.Summary) {
			s.Unavailability.Lasted = true
			s.Unavailability.Usual = &usual
		}
	}
	for _, c := range []struct {
		name, measure string
		edit          func(*results.Summary)
		ttr           []float64
		want          float64
		few           int
	}{
		{"nothing was offered", "p50 during", unasked, nil, nan, 0},
		{"nothing was offered", measure.Unavailability, unasked, nil, nan, 0},
		{"nothing was offered", "throughput", unasked, nil, nan, 0},
		{"nothing was acknowledged", "p99.9 during", silent, nil, inf, 0},
		{"one operation was due, and not acknowledged", "p50 before", short, nil, nan, 2},
		{"970 operations", "p99.9 after", some(970, 970), nil, nan, 1000},
		{"970 operations", "p99 after", some(970, 970), nil, 66, 0},
		{"97 operations", "p99 after", some(97, 97), nil, nan, 100},
		{"1000 operations, of which not all were acknowledged", "p99.9 after", some(1000, 940), nil, 88, 0},
		{"three injections", measure.TimeToRecover, nil, []float64{30, 550, 23}, 550, 0},
		{"one injection of three is censored", measure.TimeToRecover, nil, []float64{30, nan, 23}, inf, 0},
		{"an outage that ended", measure.Unavailability, nil, []float64{700}, 700, 0},
		{"an outage that outlasts the load", measure.Unavailability, toTheEnd(500), []float64{nan}, inf, 0},
		{"a wait at the end that is no outage", measure.Unavailability, toTheEnd(800), []float64{700}, 700, 0},
	} {
		got, few := of(c.measure, c.edit, c.ttr...)
		assert.Equal(t, c.few, few, "%s: %s", c.name, c.measure)
		assert.False(t, got != c.want && !(math.IsNaN(got) && math.IsNaN(c.want)) && math.Abs(got-c.want) > 1e-9,
			"%s: %s is %v, wanting %d; want %v, wanting %d", c.name, c.measure, got, few, c.want, c.few)
	}
	root := t.TempDir()
	few := func(int) resultstest.ComparedRun {
		return resultstest.ComparedRun{TTR: []float64{500}, P50: 40, Edit: some(970, 970)}
	}
	c := compared(t, load(t, resultstest.ComparedSide(t, root, "a", 5, few)), load(t, resultstest.ComparedSide(t, root, "b", 5, few)))
	wantText(t, textOf(c), "p99.9 after: not compared: it needs at least 1000 operations in a run")
}

// A broken promise with spoilt numbers stays broken, but its numbers are not counted.
func TestInvalidRunsOfABrokenHarnessAreLeftOut(t *testing.T) {
	dir := t.TempDir()
	resultstest.ComparedRun{Verdict: results.StatusInvalid, Edit: func(s *results.Summary) {
		s.Reason = "The system broke a promise: linearizable."
		s.Inconclusive = []string{"the generator lagged"}
	}}.Write(t, dir)
	_, why := read(dir)
	assert.Contains(t, why, "linearizable", "left out because %q", why)
	assert.Contains(t, why, "the generator lagged", "left out because %q", why)
}

// The median of B is the larger, and yet its values are mostly the smaller: the sentence says both.
func TestMediansAndRanksMayDisagree(t *testing.T) {
	values := func(of string, all ...float64) (s Side) {
		for i, v := range all {
			s.Runs = append(s.Runs, Run{Dir: fmt.Sprint(of, i), Verdict: "valid", Axes: map[string]string{"system": of}, Values: map[string]float64{measure.TimeToRecover: v}})
		}
		return s
	}
	var a, b []float64
	for i := range 21 {
		x := float64(i) / 100
		if i < 10 {
			a = append(a, 900+x)
			b = append(b, 1+x)
		} else {
			a = append(a, 100+x)
			b = append(b, 101+x)
		}
	}
	r := compared(t, values("a", a...), values("b", b...)).Cells[0].Results[0]
	require.True(t, r.Differs, r.Sentence)
	require.GreaterOrEqual(t, r.Difference, Number(0), r.Sentence)
	require.LessOrEqual(t, r.side, 0, r.Sentence)
	wantText(t, r.Sentence, "ms longer; but run against run, b is more often shorter, which is what the test compares")
	inf := math.Inf(1)
	r = compared(t, values("a", 1, 2, 3, 4, 5, 6, 7, inf, inf, inf), values("b", 11, 12, 13, 14, 15, 16, 17, 18, 19, inf)).Cells[0].Results[0]
	out, err := json.Marshal(r)
	assert.NoError(t, err)
	assert.Contains(t, string(out), `"interval_95":[null,`)
	assert.Contains(t, string(out), `"interval_infinite":["-inf",""]`)
}

// A cell's name leaves out the flags that its arguments do not have.
func TestCellNames(t *testing.T) {
	cell := Cell{Values: []string{"simple", "", "3"}}
	if got := cell.name([]string{"topology", "--mtbf", "--number-nodes"}, nil); got != "simple, number-nodes 3" {
		t.Errorf("the cell is called %q", got)
	}
}

// The number of runs that a sentence asks for is the smallest with which the test can reach the
// level: with one fewer, no two sides of that size do, as sides that do not overlap have the
// smallest P of all.
func TestRepeatsFor(t *testing.T) {
	apart := func(n int) float64 {
		orders := 1.0 // in how many ways the ranks can fall: (2n over n), of which two have the sides apart
		for i := range n {
			orders *= float64(2*n-i) / float64(n-i)
		}
		return 2 / orders
	}
	for _, tests := range []int{1, 10, 13, 117, 1000} {
		level := 0.05 / float64(tests)
		n := Repeats(tests)
		assert.LessOrEqual(t, apart(n), level, "for %d tests", tests)
		assert.Greater(t, apart(n-1), level, "for %d tests", tests)
	}
}

// Copies of one run are no repeats of it, wherever they lie.
func TestCopiesAreRefused(t *testing.T) {
	root := t.TempDir()
	rng := rand.New(rand.NewPCG(1, 1))
	side := resultstest.ComparedSide(t, root, "a", 2, func(int) resultstest.ComparedRun { return resultstest.ComparedLikeEtcd(rng, "etcd", 0) })
	runs, err := archive.Find(side)
	require.NoError(t, err)
	for i, dir := range runs { // as plan.json has it
		var p map[string]any
		text, err := os.ReadFile(filepath.Join(dir, "plan.json"))
		if err == nil {
			err = json.Unmarshal(text, &p)
		}
		require.NoError(t, err)
		p["started"] = fmt.Sprintf("2026-01-0%dT00:00:00Z", i+1)
		b, err := json.Marshal(p)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, "plan.json"), b, 0o666))
	}
	load(t, side)
	require.NoError(t, os.CopyFS(filepath.Join(root, "a", "once-more"), os.DirFS(runs[0])))
	_, err = Load([]string{side})
	assert.ErrorContains(t, err, "is a copy of", "a copy counts as a repeat")
}

// A comparison shows the findings and warnings of its runs.
func TestFindingsGoUp(t *testing.T) {
	root := t.TempDir()
	rng := rand.New(rand.NewPCG(1, 1))
	side := func(name string, f results.Findings) Side {
		return load(t, resultstest.ComparedSide(t, root, name, 3, func(i int) resultstest.ComparedRun {
			r := resultstest.ComparedLikeEtcd(rng, name, 0)
			if i > 0 {
				r.Edit = func(s *results.Summary) { s.Findings = f }
			}
			return r
		}))
	}
	b := side("b", results.Findings{Lost: &results.LostWrites{N: 225, Of: 951, Allowed: results.QuorumLost}})
	c := compared(t, side("a", results.Findings{WarningKinds: []results.WarningKind{results.WarnBusy}}), b)
	wantText(t, textOf(c), "note: warning for A, of 3 runs: the run was disturbed (2 runs)\n",
		"note: lost, stale or late in B, of 3 runs: in 2, such as "+b.Runs[1].Dir+": 225 writes lost\n")
	if got := fmt.Sprint(c.WarningKinds); got != "[busy-machine few-repeats]" {
		t.Errorf("the warnings are %s", got)
	}
}

func TestFlagsAreShownAsTyped(t *testing.T) {
	side := func(timeout string, aliases map[string]string) (s Side) {
		for _, nodes := range []string{"3", "5"} {
			p := archive.Plan{Flags: map[string][]string{"failure-timeout": {timeout}, "number-nodes": {nodes}}}
			p.Origin.Aliases = aliases
			s.Runs = append(s.Runs, newRun(timeout+nodes, archive.Record{Plan: p}))
		}
		return s
	}
	aliases := map[string]string{"failure-timeout": "election-timeout", "number-nodes": "nodes"}
	c := compared(t, side("1s", nil), side("2s", aliases))
	got := []string{c.A.Label, c.Cells[0].Title(), differences(c)[0], c.Differ[0].Name, c.Cells[0].Name}
	want := []string{"election-timeout 1s", "nodes 3", "--election-timeout: 1s, now 2s", "--failure-timeout", "number-nodes 3"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
