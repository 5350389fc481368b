package campaign

import (
	"context"
	"encoding/csv"
	"encoding/xml"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/net/html"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// ran returns a run of 100 operations, one injection, and the verdict.
func ran(v results.Status, ok int, ttr *float64) results.Summary {
	s := results.Summary{Definitions: results.DefinitionsVersion, Verdict: v, Reason: "Said the run.", Ops: results.Ops{Offered: 100, OK: ok}}
	s.Unavailability.LongestGap = 1500
	s.Injections = []results.Injection{{Fault: "leader", InEffect: new(3.0)}}
	s.Unavailability.TTR = []*float64{ttr}
	s.Unavailability.Censored = []bool{ttr == nil}
	return s
}

// starter runs cells without a process: what is to come of each attempt stands in a list.
type starter struct {
	t     *testing.T
	dir   *Dir
	comes func(c *index.Cell, attempt int) *results.Summary // nil: it crashes
	mu    sync.Mutex
	tried map[string]int
}

func (s *starter) start(_ context.Context, c *index.Cell, _, _ string) Exit {
	s.mu.Lock()
	s.tried[c.Name]++
	sum := s.comes(c, s.tried[c.Name])
	s.mu.Unlock()
	if sum == nil {
		return Exit{Status: 2, Why: "exit status 2, after: panic", Last: []string{"goroutine 1", "panic"}}
	}
	record(s.t, s.dir, c, *sum)
	return Exit{Status: sum.Verdict.Exit()}
}

func run(t *testing.T, text string, o Options, comes func(*index.Cell, int) *results.Summary) (*Dir, *starter) {
	t.Helper()
	f, cells := parsed(t, text)
	d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
	require.NoError(t, err)
	s := &starter{t: t, dir: d, comes: comes, tried: map[string]int{}}
	o.Start = s.start
	require.NoError(t, d.Run(t.Context(), o))
	return d, s
}

// A run that crashes takes no other along; one that is no result is tried again, and that is on
// record.
func TestCrashAndRetry(t *testing.T) {
	d, s := run(t, small, Options{Jobs: 1, RetryInconclusive: 1}, func(c *index.Cell, attempt int) *results.Summary {
		out := ran(results.StatusValid, 100, new(1.0))
		switch {
		case c.Number == 1:
			return nil
		case c.Number == 2 && attempt == 1:
			out = ran(results.StatusInconclusive, 100, new(1.0))
		}
		return &out
	})
	first := d.Index.Cells[0]
	second := d.Index.Cells[1]
	o := first.Outcome
	assert.Equal(t, results.StatusInconclusive, o.Verdict, "the crash: %+v", o)
	assert.Contains(t, o.Reason, "panic", "the crash: %+v", o)
	assert.Len(t, o.Attempts, 1, "the crash: %+v", o)
	assert.Equal(t, 2, s.tried[first.Name], "the crash: %+v", o)
	retried := second.Outcome
	assert.Equal(t, results.StatusValid, retried.Verdict)
	require.Len(t, retried.Attempts, 1)
	assert.Equal(t, results.StatusInconclusive, retried.Attempts[0].Verdict)
	if _, err := os.Stat(d.Path(retried.Attempts[0].Dir, "summary.json")); err != nil {
		t.Errorf("the earlier attempt was not kept: %v", err)
	}
	x := d.Index
	assert.Equal(t, results.StatusInconclusive, x.Verdict, x.Reason)
	assert.Equal(t, 7, x.Counts[results.StatusValid], x.Reason)
	assert.Zero(t, x.Unfinished, x.Reason)
	// Resumed, nothing that is finished is run again, a crash neither.
	again, err := Resume(d.Path())
	require.NoError(t, err)
	require.NoError(t, again.Run(t.Context(), Options{Jobs: 1, Start: func(_ context.Context, c *index.Cell, _, _ string) Exit {
		t.Errorf("%s was run again", c.Name)
		return Exit{}
	}}))
}

// An earlier attempt is not forgotten where the next one is cut short, or ends with nobody left to
// note it.
func TestInterruptedRetry(t *testing.T) {
	for _, adopted := range []bool{false, true} {
		f, cells := parsed(t, small)
		d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
		require.NoError(t, err)
		ctx, cancel := context.WithCancel(t.Context())
		tries := 0
		require.NoError(t, d.Run(ctx, Options{Jobs: 1, RetryInconclusive: 1, Start: func(_ context.Context, c *index.Cell, _, _ string) Exit {
			if tries++; tries == 1 {
				s := ran(results.StatusInconclusive, 100, new(1.0))
				record(t, d, c, s)
			} else {
				cancel()
			}
			return Exit{}
		}}))
		again, err := Open(d.Path())
		require.NoError(t, err)
		c := again.Index.InOrder()[0]
		assert.Len(t, c.Attempts, 1, "%s, tried before", c.State)
		assert.Equal(t, index.Waiting, c.State, "%s, tried before", c.State)
		if adopted {
			record(t, d, c, invented(c))
		}
		again, err = Resume(d.Path())
		require.NoError(t, err)
		s := &starter{t: t, dir: again, comes: func(c *index.Cell, _ int) *results.Summary { s := invented(c); return &s }, tried: map[string]int{}}
		require.NoError(t, again.Run(t.Context(), Options{Jobs: 1, Start: s.start}))
		c = again.Index.InOrder()[0]
		if assert.NotNil(t, c.Outcome, "resumed") {
			assert.Len(t, c.Outcome.Attempts, 1, "resumed")
			assert.Empty(t, c.Attempts, "resumed")
		}
	}
}

// Cells that are run side by side, and tried again, share the index.
func TestJobs(t *testing.T) {
	f, cells := parsed(t, small)
	d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
	require.NoError(t, err)
	s := &starter{t: t, dir: d, tried: map[string]int{}, comes: func(c *index.Cell, attempt int) *results.Summary {
		s := invented(c)
		if s.Verdict = results.StatusValid; c.Number%2 == 0 && attempt == 1 {
			s.Verdict = results.StatusInconclusive
		}
		return &s
	}}
	var under, most atomic.Int32
	var once sync.Once
	two := make(chan struct{})
	told := 0
	require.NoError(t, d.Run(t.Context(), Options{Jobs: 2, RetryInconclusive: 1, Watch: func(*index.Cell) { told++ }, Start: func(ctx context.Context, c *index.Cell, dir, log string) Exit {
		n := under.Add(1)
		defer under.Add(-1)
		for m := most.Load(); n > m && !most.CompareAndSwap(m, n); m = most.Load() {
		}
		if n == 2 {
			once.Do(func() { close(two) })
		}
		select {
		case <-two: // the first waits for one beside it
		case <-time.After(time.Minute):
		}
		return s.start(ctx, c, dir, log)
	}}))
	x := d.Index
	assert.Equal(t, int32(2), most.Load(), "told %d", told)
	if assert.Equal(t, 2*len(x.Cells), told, "told %d, x.Verdict %s", told, x.Verdict) {
		assert.Equal(t, results.StatusValid, x.Verdict, "told %d, x.Verdict %s", told, x.Verdict)
		assert.Zero(t, x.Unfinished, "told %d, x.Verdict %s", told, x.Verdict)
	}
	again, err := Open(d.Path())
	require.NoError(t, err)
	for _, c := range again.Index.Cells {
		if len(c.Outcome.Attempts) != (c.Number+1)%2 {
			t.Errorf("%s was tried before: %v", c.Name, c.Outcome.Attempts)
		}
	}
}

func TestFailFast(t *testing.T) {
	d, s := run(t, small, Options{Jobs: 1, FailFast: true}, func(c *index.Cell, _ int) *results.Summary {
		out := ran(results.StatusValid, 100, new(1.0))
		if c.Order == 3 {
			out.Verdict = results.StatusInvalid
		}
		return &out
	})
	assert.Len(t, s.tried, 3, "%d cells were run", len(s.tried))
	assert.Equal(t, 5, d.Index.Unfinished, "%d cells were run", len(s.tried))
	assert.Equal(t, results.StatusInvalid, d.Index.Verdict, "%d cells were run", len(s.tried))
	assert.Equal(t, 1, d.Index.Verdict.Exit(), "%d cells were run", len(s.tried))
}

// The whole and its shards, joined, are the same but for what a session adds.
func TestMergeIsTheWhole(t *testing.T) {
	root := t.TempDir()
	whole := finished(t, filepath.Join(root, "whole"), small, matrix.Shard{})
	var parts []string
	for i := 1; i <= 3; i++ {
		part := finished(t, filepath.Join(root, fmt.Sprint(i)), small, matrix.Shard{Index: i, Of: 3})
		if want := fmt.Sprintf("%d cells, shard %d/3 of 8: ", len(part.Index.Cells), i); !strings.HasPrefix(part.Index.Reason, want) {
			t.Errorf("a shard says %q, want %q", part.Index.Reason, want)
		}
		parts = append(parts, part.Path())
	}
	joined, err := Merge(filepath.Join(root, "joined"), parts)
	require.NoError(t, err)
	a, err := report.CSV(whole.Index)
	require.NoError(t, err)
	b, err := report.CSV(joined.Index)
	require.NoError(t, err)
	if string(a) != string(b) {
		t.Errorf("whole\n%s\njoined\n%s", a, b)
	}
	again, err := Open(joined.Path())
	require.NoError(t, err)
	if assert.Empty(t, again.Index.Notes, "joined") {
		assert.Equal(t, whole.Index.Verdict, again.Index.Verdict, "joined")
	}
	part, err := Merge(filepath.Join(root, "part"), []string{parts[0], parts[2]})
	require.NoError(t, err)
	assert.Equal(t, results.StatusUnknown, part.Index.Verdict, "without the second shard")
	assert.Equal(t, []string{"shard 2/3 is missing"}, part.Index.Notes, "without the second shard")
}

// An artifact store keeps no empty directories: a shard that ran nothing comes without any.
func TestShardWithoutDirectories(t *testing.T) {
	f, cells := parsed(t, small)
	empty, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{Index: 2, Of: 2}, "test")
	require.NoError(t, err)
	for _, sub := range []string{index.CellsDir, index.LogsDir} {
		require.NoError(t, os.Remove(empty.Path(sub)))
	}
	_, err = Merge(filepath.Join(t.TempDir(), "joined"), []string{finished(t, filepath.Join(t.TempDir(), "one"), small, matrix.Shard{Index: 1, Of: 2}).Path(), empty.Path()})
	require.NoError(t, err)
	_, err = Resume(empty.Path())
	require.NoError(t, err)
	for _, sub := range []string{index.CellsDir, index.LogsDir} {
		if _, err := os.Stat(empty.Path(sub)); err != nil {
			t.Errorf("resumed: %v", err)
		}
	}
}

func TestTableIsRectangular(t *testing.T) {
	d, _ := run(t, small, Options{Jobs: 1, FailFast: true}, func(c *index.Cell, _ int) *results.Summary {
		if c.Order == 2 {
			return nil
		}
		s := ran(results.StatusValid, 100, nil)
		return &s
	})
	b, err := os.ReadFile(d.Path(index.CSVFile))
	require.NoError(t, err)
	rows, err := csv.NewReader(strings.NewReader(string(b))).ReadAll() // refuses rows of different lengths
	require.NoError(t, err)
	if len(rows) != 9 {
		t.Errorf("%d rows", len(rows))
	}
}

func TestJUnit(t *testing.T) {
	d, _ := run(t, small+"expect: {invalid: [{system: memory-liar, number-nodes: 3}]}\n", Options{Jobs: 1}, func(c *index.Cell, _ int) *results.Summary {
		s := ran([]results.Status{"", results.StatusValid, results.StatusInvalid, results.StatusInconclusive, results.StatusUnknown, results.StatusValid, results.StatusValid, results.StatusInvalid, results.StatusInvalid}[c.Number], 100, new(1.0))
		if s.Verdict == results.StatusInvalid {
			s.Checks = []check.Result{{Name: "durable", Verdict: check.Invalid, Detail: "lost a <write> of \x00\x1b[31m ]]> it"}}
		}
		return &s
	})
	b, err := os.ReadFile(d.Path(index.JUnitFile))
	require.NoError(t, err)
	var got struct {
		Failures int `xml:"failures,attr"`
		Errors   int `xml:"errors,attr"`
		Cases    []struct {
			Failure *struct {
				Message string `xml:"message,attr"`
				Text    string `xml:",chardata"`
			} `xml:"failure"`
		} `xml:"testsuite>testcase"`
	}
	require.NoError(t, xml.Unmarshal(b, &got))
	assert.Equal(t, 1, got.Failures, "%d failures, %d errors, %d cases", got.Failures, got.Errors, len(got.Cases))
	assert.Equal(t, 2, got.Errors, "%d failures, %d errors, %d cases", got.Failures, got.Errors, len(got.Cases))
	assert.Len(t, got.Cases, 8, "%d failures, %d errors, %d cases", got.Failures, got.Errors, len(got.Cases))
	f := got.Cases[1].Failure
	if assert.NotNil(t, f) {
		assert.Equal(t, "Said the run.", f.Message)
		assert.Contains(t, f.Text, "lost a <write> of \\x00\\x1b[31m ]]> it")
		assert.Contains(t, f.Text, "rerun: reckon memory simple uniform none")
	}
}

// A command line refuses the share that an older key stands for.
func TestJUnitRerunsTheRecordOfAnOlderKey(t *testing.T) {
	const text = "{system: memory, topology: simple, workload: uniform, fault: leader, thresholds: {min_ok_ratio: 0.9}}"
	d, _ := run(t, text, Options{Jobs: 1}, func(*index.Cell, int) *results.Summary {
		return new(ran(results.StatusValid, 50, new(1.0)))
	})
	b, err := os.ReadFile(d.Path(index.JUnitFile))
	require.NoError(t, err)
	if want := "rerun: reckon rerun cells/"; !strings.Contains(string(b), want) {
		t.Errorf("got\n%s\nwant %q", b, want)
	}
}

// Every link of the page leads to something, and it fetches nothing from elsewhere.
func TestPageLinks(t *testing.T) {
	linksOf(t, interrupted(t))
	d := finished(t, filepath.Join(t.TempDir(), "m"), strings.Replace(small, "none", "[none, leader]", 1)+"exclude: [{system: [memory, memory-liar], fault: leader, number-nodes: 1}]\n", matrix.Shard{})
	linked := linksOf(t, d)
	for _, c := range d.Index.Cells {
		if n := linked[index.CellsDir+"/"+c.Name+"/report.html"]; n < 2 { // the wall and the list
			t.Errorf("%s is linked %d times", c.Name, n)
		}
	}
}

// linksOf counts the links of the matrix's page.
func linksOf(t *testing.T, d *Dir) map[string]int {
	t.Helper()
	f, err := os.Open(d.Report())
	require.NoError(t, err)
	defer f.Close()
	doc, err := html.Parse(f)
	require.NoError(t, err)
	linked := map[string]int{}
	for n := range doc.Descendants() {
		for _, a := range n.Attr {
			switch a.Key {
			case "src", "action", "data":
				t.Errorf("<%s %s=%q>", n.Data, a.Key, a.Val)
			case "href":
				if _, err := os.Stat(d.Path(a.Val)); err != nil {
					t.Errorf("link to %s: %v", a.Val, err)
				}
				linked[a.Val]++
			}
		}
	}
	return linked
}

// Merging takes verdicts from the runs: an index that was edited, or belongs to other runs, decides
// nothing. A cell that was to run and did not is an error of junit.xml, and so is that of a lost
// shard.
func TestMergeReadsTheRuns(t *testing.T) {
	root := t.TempDir()
	d := finished(t, filepath.Join(root, "1"), small, matrix.Shard{Index: 1, Of: 2})
	c := d.Index.Cells[0]
	run, err := results.Open(d.Path(index.CellsDir, c.Name))
	require.NoError(t, err)
	s, err := run.ReadSummary()
	require.NoError(t, err)
	s.Verdict = results.StatusInvalid
	s.Reason = "Violated: durable."
	require.NoError(t, run.WriteSummary(s))

	joined, err := Merge(filepath.Join(root, "joined"), []string{d.Path()})
	require.NoError(t, err)
	got := joined.Index.Counts[results.StatusInvalid]
	assert.Equal(t, 1, got)
	assert.Equal(t, results.StatusInvalid, joined.Index.Verdict)
	assert.Equal(t, 4, joined.Index.Unfinished)
	if notes := strings.Join(joined.Index.Notes, "; "); !strings.Contains(notes, "the index has it as valid; by its run it is invalid") {
		t.Errorf("notes: %s", notes)
	}
	b, err := os.ReadFile(joined.Path(index.JUnitFile))
	require.NoError(t, err)
	n := strings.Count(string(b), "not finished: waiting")
	assert.Equal(t, 4, n, "%d cells did not run:\n%s", n, b)
	assert.Contains(t, string(b), `errors="4"`, "%d cells did not run:\n%s", n, b)
	if !strings.Contains(string(b), `<property name="unavailability_ms" value="`) {
		t.Errorf("no numbers in\n%s", b)
	}
}

// A limit in election timeouts is judged by that of the run, also where its cell is not planned.
func TestMergeKnowsTheElectionTimeout(t *testing.T) {
	const text = "{system: memory, topology: simple, workload: uniform, fault: leader, flags: {failure-timeout: [800ms, 300ms]}, thresholds: [ttr < 2 elections]}"
	d, _ := run(t, text, Options{Jobs: 1}, func(c *index.Cell, _ int) *results.Summary {
		s := ran(results.StatusValid, 100, new(1500.0))
		s.Args = c.Args.List()
		s.Seed = c.Seed
		return &s
	})
	joined, err := Merge(filepath.Join(t.TempDir(), "joined"), []string{d.Path()})
	require.NoError(t, err)
	for name, x := range map[string]*index.Index{"run": d.Index, "merged": joined.Index} {
		for i, want := range []index.Thresholds{index.ThresholdsKept, index.ThresholdMissed} {
			o := x.Cells[i].Outcome
			if assert.NotNil(t, o, "%s, cell %d", name, i+1) {
				assert.Equal(t, want, o.Thresholds, "%s, cell %d", name, i+1)
			}
		}
	}
}

func TestMergeKeepsTodaysThresholdsBesideAnOlderShard(t *testing.T) {
	root := t.TempDir()
	older := finished(t, filepath.Join(root, "1"), small, matrix.Shard{Index: 1, Of: 2})
	newer := finished(t, filepath.Join(root, "2"), small, matrix.Shard{Index: 2, Of: 2})
	older.Index.Basis.StrictThresholds = false
	require.NoError(t, older.Write())
	joined, err := Merge(filepath.Join(root, "joined"), []string{older.Path(), newer.Path()})
	require.NoError(t, err)
	if !joined.Index.Basis.StrictThresholds {
		t.Error("got the older shard's rules for thresholds, want today's")
	}
}
