package archive

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/systems/memory"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// day0 is when the first run of a test began.
var day0 = time.Date(2026, 12, 1, 2, 17, 0, 0, time.Local)

func open(t testing.TB, root string) *Index {
	t.Helper()
	x, err := Open(root)
	require.NoError(t, err)
	return x
}

func paths(all []*Run) (p []string) {
	for _, r := range all {
		p = append(p, r.Path)
	}
	return p
}

// What is in the list, what is left out and why; and that the next time only what changed is read.
func TestIndex(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	root := t.TempDir()
	write := func(path string, r resultstest.ComparedRun) { r.Write(t, filepath.Join(root, path)) }
	write("one", resultstest.ComparedRun{Started: day0, TTR: []float64{1200}, Gap: 1200, P50: 20, Rate: 90})
	write("group/a/001", resultstest.ComparedRun{Started: day0.AddDate(0, 0, 1), Flags: map[string]string{"rate": "1000"}})
	write("broken", resultstest.ComparedRun{Started: day0})
	write("cut", resultstest.ComparedRun{Started: day0})
	write("huge", resultstest.ComparedRun{Started: day0})
	require.NoError(t, os.Truncate(filepath.Join(root, "huge", results.SummaryFile), largest+1)) // which takes no room on the disk
	for path, text := range map[string]string{"broken/summary.json": `{"verdict": [`, "nothing/notes.txt": "", "comparison/comparison.json": "{}", "file.txt": ""} {
		require.NoError(t, os.MkdirAll(filepath.Join(root, filepath.Dir(path)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(root, path), []byte(text), 0o666))
	}
	require.NoError(t, os.Remove(filepath.Join(root, "cut", results.SummaryFile)))
	require.NoError(t, os.Symlink("one", filepath.Join(root, "latest")))
	require.NoError(t, os.Symlink("/", filepath.Join(root, "elsewhere")))

	x := open(t, root)
	if got := paths(x.Runs); !slices.Equal(got, []string{"group/a/001", "one"}) {
		t.Errorf("runs: %v", got)
	}
	for i, want := range []string{"broken: read summary.json", "cut: it has no summary.json", "huge: read summary.json: it is larger than 256 MB", "nothing: it is no run"} {
		if assert.Less(t, i, len(x.Left), "left out") {
			assert.True(t, strings.HasPrefix(x.Left[i].Path+": "+x.Left[i].Why, want),
				"left out: %v, want %q", x.Left, want)
		}
	}
	if got := x.Runs[1].Value(measure.TimeToRecover); got != 1200 {
		t.Errorf("time to recover: %v", got)
	}

	again := open(t, root) // by the cache
	if !slices.Equal(paths(again.Runs), paths(x.Runs)) || again.Runs[1].Value(measure.TimeToRecover) != 1200 {
		t.Errorf("the second time: %v", paths(again.Runs))
	}
	write("one", resultstest.ComparedRun{Started: day0, TTR: []float64{2345}, Gap: 1200})
	require.NoError(t, os.RemoveAll(filepath.Join(root, "group")))
	write("new", resultstest.ComparedRun{Started: day0.AddDate(0, 0, 2)})
	next, err := again.Refresh()
	require.NoError(t, err)
	got := paths(next.Runs)
	assert.Equal(t, []string{"new", "one"}, got, "after changes")
	assert.Equal(t, 2345.0, next.Runs[1].Value(measure.TimeToRecover), "after changes")
	for path, want := range map[string]bool{"one": true, "one/logs/n1.log": true, "one/../file.txt": false, "file.txt": false, "nothing/notes.txt": false, "one/scratch/n1": false, "../x": false, "onefile": false} {
		if next.Has(path) != want {
			t.Errorf("Has(%q) = %v", path, !want)
		}
	}
}

// A run whose summary has numbers of older definitions is listed with those of today, worked out from
// its operations; where these are gone, it keeps its numbers, and the list marks them.
func TestOlderSummariesAreComputedAgain(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	root := t.TempDir()
	for _, name := range []string{"whole", "pruned"} {
		dir := filepath.Join(root, name)
		require.NoError(t, os.CopyFS(dir, os.DirFS("../../judge/testdata/recorded/isolate")))
		b, err := json.Marshal(results.Summary{Definitions: results.DefinitionsVersion - 1, Verdict: results.StatusValid, Ops: results.Ops{Offered: 900}, Unavailability: results.Unavailability{LongestGap: 41}})
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, results.SummaryFile), b, 0o666))
	}
	require.NoError(t, os.Remove(filepath.Join(root, "pruned", results.OpsFile)))
	for range 2 { // the second time by the cache
		x := open(t, root)
		require.Len(t, x.Runs, 2, "%d runs, left out", len(x.Runs))
		require.Empty(t, x.Left, "%d runs, left out", len(x.Runs))
		for _, r := range x.Runs {
			got := r.Value(measure.Unavailability)
			shown := r.Shown().Outage
			if r.Path == "whole" {
				assert.GreaterOrEqual(t, got, 1000.0)
				assert.Empty(t, r.Outdated, r.Path)
				assert.NotContains(t, shown, "*", r.Path)
			}
			if r.Path == "pruned" {
				assert.Equal(t, 41.0, got)
				assert.Equal(t, "41.0 ms*", shown)
				assert.Contains(t, r.Outdated, fmt.Sprintf("definitions %d,", results.DefinitionsVersion-1), r.Path)
			}
		}
	}
}

// A run or a matrix of a newer format is left out, with both versions.
func TestNewerFormatsAreLeftOut(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	root := t.TempDir()
	resultstest.ComparedRun{Started: day0}.Write(t, filepath.Join(root, "old"))
	resultstest.ComparedRun{Started: day0}.Write(t, filepath.Join(root, "run"))
	require.NoError(t, os.MkdirAll(filepath.Join(root, "matrix", index.CellsDir), 0o777))
	for path, text := range map[string]string{
		"run/" + results.PlanName:    fmt.Sprintf(`{"words": {}, "format": %d}`, results.CurrentFormat+1),
		"matrix/" + index.MatrixFile: "",
		"matrix/" + index.IndexFile:  fmt.Sprintf(`{"version": %d}`, index.Version+1),
	} {
		require.NoError(t, os.WriteFile(filepath.Join(root, path), []byte(text), 0o666))
	}
	x := open(t, root)
	got := paths(x.Runs)
	assert.Equal(t, []string{"old"}, got, "listed")
	assert.Empty(t, x.Matrices, "listed")
	for i, want := range [][]string{
		{fmt.Sprintf("version %d", index.Version+1), fmt.Sprintf("reads version %d", index.Version)},
		{fmt.Sprintf("its format is %d", results.CurrentFormat+1), fmt.Sprintf("reads formats up to %d", results.CurrentFormat)},
	} {
		if assert.Len(t, x.Left, 2, "left out") {
			assert.Contains(t, x.Left[i].Why, want[0], "left out")
			assert.Contains(t, x.Left[i].Why, want[1], "left out")
		}
	}
}

// The list shows the outage, the status and the damage that the run's scorecard shows.
func TestEntryAgreesWithScorecard(t *testing.T) {
	ofAll := results.Downtime{Scope: results.OfAll, Length: 1200}
	ofClient := results.Downtime{Scope: results.OfClient, Of: "c2", Length: 3300}
	damaged := &results.Kibishii{Damaged: []results.DamagedPath{{Node: "c1", Path: "dir0/file7"}}}
	for want, edit := range map[string]func(*Summary){
		"valid|-|1.20 s|all clients": func(*Summary) {},
		"valid|-|3.30 s|c2":          func(s *Summary) { s.Findings.Outages = []results.Downtime{ofClient, ofAll} },
		"failed|missed p99 < 1ms|1.20 s|all clients": func(s *Summary) {
			s.Thresholds = []check.Result{{Name: "p99 < 1ms", Verdict: check.Invalid}}
		},
		"invalid|dir0/file7 on c1 damaged|1.20 s|all clients": func(s *Summary) {
			s.Verdict = results.StatusInvalid
			s.Kibishii = damaged
		},
	} {
		var r Record
		r.Summary.Verdict = results.StatusValid
		r.Summary.Findings.Outages = []results.Downtime{ofAll}
		edit(&r.Summary)
		r.Summary.Downtimes = r.Summary.Findings.Outages
		run := runOf(r)
		shown := run.Shown()
		if q := (Query{Verdict: results.Status(run.Status())}); len(q.Select([]*Run{run})) != 1 {
			t.Errorf("--verdict %s does not select the run", run.Status())
		}
		if got := strings.Join([]string{run.Status(), shown.Found, shown.Outage, shown.Part}, "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestQuery(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	root := t.TempDir()
	pinned := map[string]string{"balance": "pinned", "wan-regions": "york,york,london"}
	for i, r := range []resultstest.ComparedRun{
		{System: "etcd@v3.5.21", Fault: "leader", TTR: []float64{1500}},
		{System: "etcd", Fault: "pause,leader", TTR: []float64{math.NaN()}, Flags: map[string]string{"rate": "1000"}},
		{System: "memory", Fault: "none", Verdict: results.StatusInvalid, Flags: pinned},
	} {
		r.Started = day0.AddDate(0, 0, i)
		r.Write(t, filepath.Join(root, fmt.Sprint(i)))
	}
	x := open(t, root)
	for fields, want := range map[string]string{
		"word=kill etcd": "1 0", "word=leader-kill etcd": "1 0",
		"": "2 1 0", "word=etcd": "1 0", "word=leader etcd": "1 0", "word=lead": "", "verdict=invalid": "2",
		"since=2026-12-02": "2 1", "until=2026-12-02": "1 0", "flag=rate": "1", "flag=--rate=1000": "1", "flag=rate=10": "",
		"flag=wan-regions=york,york,london": "2", "flag=--wan-regions=york york london": "2", "flag=wan-regions=york,london": "",
		"flag=wan-regions=york,york,london,balance": "2", "flag=balance=pinned,wan-regions": "2", "flag=balance,rate": "",
		"sort=ttr": "1 0 2", "sort=verdict": "2 1 0",
	} {
		q, err := Parse(func(name string) string {
			value, _ := strings.CutPrefix(fields, name+"=")
			if value == fields {
				return ""
			}
			return value
		})
		require.NoError(t, err)
		if got := strings.Join(paths(q.Select(x.Runs)), " "); got != want {
			t.Errorf("%q: %q, want %q", fields, got, want)
		}
	}
	for field, value := range map[string]string{"verdict": "good", "since": "yesterday", "until": "2026-13-01", "sort": "speed"} {
		_, err := Parse(func(name string) string { return map[string]string{field: value}[name] })
		assert.ErrorContains(t, err, value, "%s=%s", field, value)
	}
	if got := Differences(x.Runs); !slices.Equal(got, []string{"balance=pinned, wan-regions=york,york,london", "rate=1000", ""}) {
		t.Errorf("differences: %q", got)
	}
}

// A configuration that became slower has a change point where it did; patch releases are one line.
func TestSeries(t *testing.T) {
	var all []*Run
	m, err := measure.Find("ttr")
	require.NoError(t, err)
	at := slices.IndexFunc(measure.All(), func(o measure.Measure) bool { return o.Name == m.Name })
	for i := range 24 {
		values := slices.Repeat([]float64{math.NaN()}, len(measure.All()))
		values[at] = 1000 + float64(i%5)
		version := "etcd 3.5.21"
		if i >= 12 {
			values[at] = 1500 + float64(i%7)
			version = "etcd 3.5.22"
		}
		r := &Run{Path: fmt.Sprint(i), Started: day0.AddDate(0, 0, i), Args: []string{"etcd@v3.5." + version[9:], "simple", "uniform", "leader"}, Version: version, Verdict: results.StatusValid, Values: values}
		all = append([]*Run{r}, all...)
	}
	series := SeriesOf(all, m)
	require.Len(t, series, 1)
	require.Len(t, series[0].Points, 24)
	require.Len(t, series[0].Changes, 1)
	c := series[0].Changes[0]
	assert.Equal(t, 12, c.At)
	assert.True(t, c.Worse)
	assert.Equal(t, 1001.5, c.Before.Value)
	assert.Equal(t, [2]string{"etcd 3.5.21", "etcd 3.5.22"}, c.Versions)
}

// Times that the harness spoiled are no part of a series, though the run is invalid.
func TestSpoiledTimesAreInNoSeries(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	root := t.TempDir()
	for i := range 4 {
		r := resultstest.ComparedRun{Started: day0.AddDate(0, 0, i), Verdict: results.StatusInvalid, TTR: []float64{1000}, Interrupted: i == 3}
		if i == 1 {
			r.Edit = func(s *results.Summary) { s.Inconclusive = []string{"the generator lagged"} }
		}
		r.Write(t, filepath.Join(root, fmt.Sprint(i)))
	}
	m, err := measure.Find("ttr")
	require.NoError(t, err)
	for range 2 { // the second time by the cache
		s := SeriesOf(open(t, root).Runs, m)
		if assert.Len(t, s, 1) {
			if assert.Len(t, s[0].Points, 2) {
				assert.Equal(t, "2", s[0].Points[1].Runs[0].Path)
			}
		}
	}
}

// A run whose node was still catching up is undecided, and probably the slowest.
func TestUndecidedRunsAreInTheirSeries(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	root := t.TempDir()
	for i, verdict := range []results.Status{results.StatusValid, results.StatusUnknown, results.StatusInconclusive} {
		r := resultstest.ComparedRun{Started: day0.AddDate(0, 0, i), Verdict: verdict, TTR: []float64{1000}}
		r.Write(t, filepath.Join(root, fmt.Sprint(i)))
	}
	m, err := measure.Find("ttr")
	require.NoError(t, err)
	s := SeriesOf(open(t, root).Runs, m)
	if assert.Len(t, s, 1, "want the valid and the undecided run") {
		if assert.Len(t, s[0].Points, 2, "want the valid and the undecided run") {
			assert.Equal(t, "1", s[0].Points[1].Runs[0].Path, "want the valid and the undecided run")
		}
	}
}

// What was simulated says nothing of how the real thing changed.
func TestSimulatedRunsAreASeriesOfTheirOwn(t *testing.T) {
	r := Run{Args: []string{"etcd", "simple", "uniform", "leader"}, Version: "etcd 3.7.3"}
	simulated := r
	simulated.Version = results.Simulated
	if r.Configuration().String() == simulated.Configuration().String() {
		t.Errorf("both are %q", r.Configuration())
	}
}

// BenchmarkTenThousand is listing ten thousand runs that were listed before.
func BenchmarkTenThousand(b *testing.B) {
	b.Setenv("XDG_CACHE_HOME", b.TempDir())
	root := b.TempDir()
	for i := range 10_000 {
		resultstest.ComparedRun{Started: day0.Add(time.Duration(i) * time.Hour), TTR: []float64{1000}, Gap: 1000, P50: 20}.Write(b, filepath.Join(root, fmt.Sprintf("%05d", i)))
	}
	open(b, root)
	for b.Loop() {
		if n := len(open(b, root).Runs); n != 10_000 {
			b.Fatal(n)
		}
	}
}

// Summaries that reckon wrote by definitions 2 and 3 open: their numbers are computed again from the operations and, where
// these are gone, stay as they are.
func TestFormerDefinitions(t *testing.T) {
	for from, was := range map[string]struct {
		definitions int
		summary     string
		outage      float64
	}{
		testenv.Path("cmd/reckon/command/testdata/recorded/50e335c/leader"): {2, "summary.json", 1336.342},
		"../../judge/testdata/recorded/timeline":                            {3, "want.json", 1536.754},
	} {
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, os.DirFS(from)))
		b, err := os.ReadFile(filepath.Join(dir, was.summary))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, results.SummaryFile), b, 0o666))
		outage := func(r Record) float64 { return r.Summary.Unavailability.LongestGap }
		r, err := Read(dir)
		assert.NoError(t, err, from)
		assert.NoError(t, r.Outdated, from)
		assert.Equal(t, was.definitions, r.Summary.Definitions, from)
		assert.GreaterOrEqual(t, outage(r), 1000.0, from)
		require.NoError(t, os.Remove(filepath.Join(dir, results.OpsFile)))
		r, err = Read(dir)
		assert.NoError(t, err, "%s without operations", from)
		assert.Error(t, r.Outdated, "%s without operations", from)
		assert.Equal(t, was.outage, outage(r), "%s without operations", from)
	}
}

func TestWhyARunHasNoSummary(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, results.PlanName), []byte("{}"), 0o666))
	_, err := Read(dir)
	assert.ErrorContains(t, err, "--debug session without load", "without a record")
	require.NoError(t, os.WriteFile(filepath.Join(dir, results.EventsFile), nil, 0o666))
	_, err = Read(dir)
	assert.ErrorContains(t, err, "has not been checked", "with a record")
}

func TestFlagsAreListedAndFoundAsTyped(t *testing.T) {
	aliased := &Run{
		Path: "aliased", Args: []string{"etcd"}, Flags: []string{"failure-timeout=2s", "number-nodes=5"},
		Aliases: map[string]string{"failure-timeout": "election-timeout", "number-nodes": "nodes"},
	}
	plain := &Run{Path: "plain", Args: []string{"etcd"}, Flags: []string{"failure-timeout=500ms", "number-nodes=5"}}
	runs := []*Run{aliased, plain}
	if got, want := Differences(runs), []string{"election-timeout=2s", "election-timeout=500ms"}; !slices.Equal(got, want) {
		t.Errorf("got the differences %q, want %q", got, want)
	}
	for flag, want := range map[string]string{
		"failure-timeout=2s": "aliased", "election-timeout=2s": "aliased", "election-timeout=500": "plain",
	} {
		q, err := Parse(func(field string) string { return map[string]string{"flag": flag}[field] })
		require.NoError(t, err)
		if got := paths(q.Select(runs)); !slices.Equal(got, []string{want}) {
			t.Errorf("%s: got %q, want only %s", flag, got, want)
		}
	}
}
