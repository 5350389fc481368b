package judge

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// A way judges a run again, and returns its summary.
type way func(dir *results.Dir, stored results.Summary) (results.Summary, error)

var ways = map[string]way{
	"Conclude": func(dir *results.Dir, _ results.Summary) (results.Summary, error) { return testJudge.Conclude(dir) },
	"Stream":   func(dir *results.Dir, _ results.Summary) (results.Summary, error) { return testJudge.Stream(dir) },
	"Again":    func(dir *results.Dir, _ results.Summary) (results.Summary, error) { return summary.Again(dir) },
	"Redraw": func(dir *results.Dir, stored results.Summary) (results.Summary, error) {
		err := testJudge.Redraw(dir, stored.Checks)
		s, readErr := dir.ReadSummary()
		return s, errors.Join(err, readErr)
	},
	"Redraw with little memory": func(dir *results.Dir, stored results.Summary) (results.Summary, error) {
		r, err := skim(dir)
		return r.store(stored.Checks, err)
	},
	"Stream with an older summary": func(dir *results.Dir, stored results.Summary) (results.Summary, error) {
		stored.Defects = nil
		if err := dir.WriteSummary(stored); err != nil {
			return stored, err
		}
		r, checks, err := stream(dir, partSize)
		return r.store(checks, err)
	},
	"Redraw by another release": func(dir *results.Dir, stored results.Summary) (results.Summary, error) {
		r, err := readRecord(dir)
		r.File.Others = []string{results.OtherFaults}
		r.Plan.UseStoredInjections(r.Plan.Injections)
		return r.store(stored.Checks, err)
	},
}

// store writes the summary of a record that was read with the error, and saves the time of drawing it.
func (r *record) store(checks []check.Result, err error) (results.Summary, error) {
	if err != nil {
		return results.Summary{}, err
	}
	s, _ := r.summarise(checks, nil)
	return s, r.Dir.WriteSummary(s)
}

// resultOf returns what no way of judging may change.
func resultOf(s results.Summary) []string {
	all := []string{string(s.Verdict), s.Reason}
	for _, t := range s.Thresholds {
		all = append(all, fmt.Sprint(t.Name, " ", t.Verdict, " ", t.Detail))
	}
	return append(all, s.Inconclusive...)
}

// replaceIn returns an edit that replaces all matches in a file of the record.
func replaceIn(file, pattern, with string) func(*testing.T, *results.Dir) {
	return func(t *testing.T, dir *results.Dir) {
		t.Helper()
		b, err := os.ReadFile(dir.Path(file))
		require.NoError(t, err, "%s lacks %s", file, pattern)
		require.True(t, regexp.MustCompile(pattern).Match(b), "%s lacks %s: %v", file, pattern, err)
		require.NoError(t, dir.WriteFile(file, regexp.MustCompile(pattern).ReplaceAll(b, []byte(with))))
	}
}

func TestEveryWayGivesTheSameResult(t *testing.T) {
	t.Setenv("RECKON_TEST_FIGURES", "svg")
	lateReturn := replaceIn(results.OpsFile, `("stage":"load".*"return":)`, "${1}1")
	wrongTrees := replaceIn(results.PassesFile, `"files":`, `"files":1`)
	otherFinalKeys := replaceIn(results.OpsFile, `("stage":"final".*"key":")`, "${1}x")
	for i, tc := range testenv.Few(3, []struct {
		name, record string
		edit         func(*testing.T, *results.Dir)
		threshold    string
		want         string
	}{
		{"valid", bugRecords + "workers", nil, "stall < 1m", "VALID"},
		{"failed", bugRecords + "none", nil, "p50 < 1us", "FAILED"},
		{"a lost write", bugRecords + "skips-puts", nil, "p50 < 1m", "INVALID"},
		{"a stale read", bugRecords + "reads-locally", nil, "p50 < 1us", "INVALID"},
		{"only the store can cause it", bugRecords + "commits-with-a-minority", nil, "p50 < 1m", "UNKNOWN"},
		{"late operations", simulated, lateReturn, "p50 < 1m", "INCONCLUSIVE"},
		{"wrong passes", bugRecords + "workers", wrongTrees, "stall < 1m", "INCONCLUSIVE"},
		{"a violation in a damaged record", bugRecords + "skips-puts", otherFinalKeys, "p50 < 1m", "INCONCLUSIVE"},
	}) {
		t.Run(tc.name, func(t *testing.T) {
			dir := copied(t, tc.record)
			if tc.edit != nil {
				tc.edit(t, dir)
			}
			first, err := testJudge.Conclude(dir, thresholdsOf(tc.threshold))
			require.NoError(t, err)
			require.True(t, strings.HasPrefix(first.Answer, tc.want+" "),
				"got %q and %v, want %s", first.Answer, err, tc.want)
			order := slices.Repeat(slices.Sorted(maps.Keys(ways)), 2)
			rand.New(rand.NewPCG(uint64(i), 0)).Shuffle(len(order), reflect.Swapper(order))
			for n, name := range order {
				stored, err := dir.ReadSummary()
				require.NoError(t, err)
				s, err := ways[name](dir, stored)
				if diff := cmp.Diff(resultOf(first), resultOf(s)); diff != "" || err != nil {
					t.Fatalf("after %q: %v (-first, +last):\n%s", order[:n+1], err, diff)
				}
			}
			r, err := readRecord(dir)
			require.NoError(t, err)
			first.Thresholds = nil // Of has none
			if diff := cmp.Diff(resultOf(first), resultOf(Of(r.Plan, r.File, r.History, first.Checks))); diff != "" {
				t.Errorf("Of (-first, +last):\n%s", diff)
			}
		})
	}
}

func TestStreamingChecksThePassesOfANewRecord(t *testing.T) {
	dir := copied(t, bugRecords+"workers")
	replaceIn(results.PassesFile, `"files":`, `"files":1`)(t, dir)
	r, checks, err := stream(dir, partSize)
	s, err := r.store(checks, err)
	assert.NoError(t, err, "want the validity check passes to fail")
	assert.True(t, strings.HasPrefix(s.Reason, "Inconclusive: passes: "),
		"got %q and %v, want the validity check passes to fail", s.Reason, err)
}

// Streaming cannot check watches, but it can tell what was found before.
func TestStreamingKeepsWhatWatchesShowed(t *testing.T) {
	for stored, want := range map[check.Verdict]check.Verdict{check.Invalid: check.Invalid, check.Valid: check.Unknown} {
		dir := copied(t, "testdata/kinds/etcd")
		first := summariseDir(t, dir, nil)
		i := slices.IndexFunc(first.Checks, func(c check.Result) bool { return check.KindOf(c) == check.KindWatch })
		first.Checks[i].Verdict = stored
		require.NoError(t, dir.WriteSummary(first))
		r, checks, err := stream(dir, partSize)
		s, err := r.store(checks, err)
		if assert.NoError(t, err, "stored as %s", stored) {
			assert.Equal(t, want, s.Checks[i].Verdict, "stored as %s", stored)
		}
		diff := cmp.Diff(first.Watch, s.Watch)
		assert.Empty(t, diff, "the watches' delays (-stored, +streamed):\n%s", diff)
		assert.NotNil(t, s.Watch, "the watches' delays (-stored, +streamed):\n%s", diff)
	}
}

func TestThresholdsAreJudgedByTheNumbersBesideThem(t *testing.T) {
	dir := copied(t, simulated)
	old := summariseDir(t, dir, nil)
	old.Thresholds = []check.Result{
		{Name: "p50 < 1us", Verdict: check.Valid}, {Name: "p50 < 1m", Verdict: check.Invalid},
		{Name: "a program's own limit", Verdict: check.Invalid},
	}
	require.NoError(t, dir.WriteSummary(old))
	s, err := summary.Again(dir)
	const want = "p50 < 1us invalid, p50 < 1m valid, a program's own limit invalid"
	if got := verdictsOf(s.Thresholds); got != want {
		t.Errorf("got %s and %v, want %s", got, err, want)
	}
}

func verdictsOf(all []check.Result) string {
	var texts []string
	for _, c := range all {
		texts = append(texts, fmt.Sprint(c.Name, " ", c.Verdict))
	}
	return strings.Join(texts, ", ")
}

func TestThresholdsThatAnEarlierReleaseReplacedStayInTheReport(t *testing.T) {
	t.Setenv("RECKON_TEST_FIGURES", "svg")
	dir := copied(t, simulated)
	old := summariseDir(t, dir, nil)
	old.ReplacedThresholds = []check.Result{{Name: "p50 < 1us", Verdict: check.Invalid}}
	require.NoError(t, dir.WriteSummary(old))
	s, err := testJudge.Conclude(dir, thresholdsOf("p50 < 1m"))
	got := verdictsOf(s.ReplacedThresholds)
	want := "p50 < 1us invalid"
	require.NoError(t, err)
	require.Equal(t, want, got)
	page, err := os.ReadFile(dir.Path(results.ReportFile))
	assert.NoError(t, err, "the report does not show the missed limit")
	assert.Contains(t, string(page), "replaced limit", "the report does not show the missed limit")
}

func TestTheWorkersAnswersArePartOfTheRecord(t *testing.T) {
	for _, tc := range []struct {
		name, record     string
		counted, removed bool
		want             string
	}{
		{"whole", "workers", true, false, "VALID"},
		{"lost", "workers", true, true, "INCONCLUSIVE  Reason: answers.jsonl is not what was recorded"},
		{"of an older release", "workers", false, true, "VALID"},
		{"lost beside a violation", "skips-puts", true, true, "INVALID"},
	} {
		dir := copied(t, bugRecords+tc.record)
		if tc.counted {
			count := fmt.Sprintf(`${1}"answers":%d,`, max(2, results.CountLines(dir)[answers.File]))
			replaceIn(results.EventsFile, `("subject":"done","data":\{)`, count)(t, dir)
		}
		if tc.removed {
			require.NoError(t, os.RemoveAll(dir.Path(answers.File)))
		}
		r, checks, err := stream(dir, partSize)
		inMemory := summariseDir(t, dir, nil)
		streamed, err := r.store(checks, err)
		assert.NoError(t, err, tc.name)
		assert.True(t, strings.HasPrefix(inMemory.Answer, tc.want),
			"%s: got %q, streamed %q and %v, want %s", tc.name, inMemory.Answer, streamed.Answer, err, tc.want)
		assert.True(t, strings.HasPrefix(streamed.Answer, tc.want),
			"%s: got %q, streamed %q and %v, want %s", tc.name, inMemory.Answer, streamed.Answer, err, tc.want)
	}
}
