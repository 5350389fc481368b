package judge

import (
	"archive/zip"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

// releasedRun returns a copy of a run that efff503f simulated, and its summary.
//
//	follower  partial-partition --fault-target follower, which cut two followers apart
//	pairs     a --wan-matrix with a column of losses, which was dropped
//	zones     --wan-regions us-east-1a,us-east-1b,eu-west-1a, which were 20 ms apart
//	first     lossy --fault-latency 5ms, without loss, on regions that are refused today
func releasedRun(t *testing.T, name string) (*results.Dir, results.Summary) {
	t.Helper()
	fail := func(err error) {
		t.Helper()
		require.NoError(t, err)
	}
	archive, err := zip.OpenReader("testdata/efff503f/runs.zip")
	fail(err)
	defer archive.Close()
	files, err := fs.Sub(archive, name)
	fail(err)
	path := filepath.Join(t.TempDir(), name)
	fail(os.CopyFS(path, files))
	dir, err := results.Open(path)
	fail(err)
	stored, err := dir.ReadSummary()
	fail(err)
	return dir.WithDraft(results.Discard), stored
}

func TestRunsWhoseFlagsChangedTheirMeaningKeepTheirResults(t *testing.T) {
	for _, name := range []string{"follower", "pairs", "zones", "first"} {
		t.Run(name, func(t *testing.T) {
			dir, stored := releasedRun(t, name)
			got, err := testJudge.Conclude(dir)
			require.NoError(t, err)
			resultsOf := func(s results.Summary) []any {
				return []any{s.Verdict, s.Inconclusive, verdictsOf(s.Checks), s.Ops, s.Latency, s.Throughput, s.Setup, s.Injections}
			}
			if diff := cmp.Diff(resultsOf(stored), resultsOf(got)); diff != "" {
				t.Errorf("(-stored, +judged again):\n%s", diff)
			}
			p, file, err := dir.Plan()
			require.NoError(t, err)
			for path, shape := range p.Links {
				if want := file.Links[path.String()]; shape.String() != want {
					t.Errorf("%s: got %s, want the stored %s", path, shape, want)
				}
			}
		})
	}
}

func TestChecksOfChangedFaultsKeepTheirResultsOrAreUnknown(t *testing.T) {
	dir, stored := releasedRun(t, "first")
	judge := func(s *results.Summary) results.Summary {
		t.Helper()
		err := os.RemoveAll(dir.Path(results.SummaryFile))
		if s != nil && err == nil {
			err = dir.WithDraft("").WriteSummary(*s)
		}
		require.NoError(t, err)
		got, err := testJudge.Conclude(dir)
		require.NoError(t, err)
		return got
	}
	saysSo := func(note string) bool { return strings.HasSuffix(note, "the faults did keep their stored results") }
	got := judge(&stored)
	assert.Equal(t, results.StatusValid, got.Verdict, "with passed checks: want valid and a note")
	assert.True(t, slices.ContainsFunc(got.Notes, saysSo),
		"with passed checks: got %s and the notes %q, want valid and a note", got.Verdict, got.Notes)
	stored.Defects = []results.Defect{{Check: "effects", Why: "fault 1 did nothing"}}
	if got := judge(&stored); got.Verdict != results.StatusInconclusive {
		t.Errorf("with a failed check: got %s, want inconclusive", got.Verdict)
	}
	first := judge(nil)
	second := judge(&first)
	assert.Equal(t, results.StatusUnknown, first.Verdict, "without a summary: want unknown twice")
	assert.Equal(t, results.StatusUnknown, second.Verdict, "without a summary: want unknown twice")
}

func TestOtherValidityChecksStillRunIfTheFaultsHaveChanged(t *testing.T) {
	dir, _ := releasedRun(t, "first")
	path := dir.Path("events.jsonl")
	events, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, []byte(strings.Replace(string(events), `"subject":"drain"`, `"subject":"load"`, 1)), 0o666)
	}
	require.NoError(t, err)
	got, err := testJudge.Conclude(dir)
	isOfPhases := func(d results.Defect) bool { return d.Check == "phases" }
	assert.NoError(t, err, "with a phase recorded twice")
	assert.True(t, slices.ContainsFunc(got.Defects, isOfPhases),
		"with a phase recorded twice: got the defects %v and %v", got.Defects, err)
}

func TestAStoredViolationStandsUntilItsCheckRunsAgain(t *testing.T) {
	for _, tc := range []struct {
		stored check.Result
		want   results.Status
	}{
		{check.Result{Name: "dropped", Verdict: check.Invalid}, results.StatusInvalid},
		{check.Result{Name: "dropped", Verdict: check.Unknown}, results.StatusValid},
		{check.Result{Name: "dropped", Verdict: check.Invalid, NotGuaranteed: true}, results.StatusValid},
		{check.Result{Name: "linearizable", Verdict: check.Invalid}, results.StatusValid},
		{check.Result{Name: "uniform linearizable", Verdict: check.Invalid}, results.StatusValid},
	} {
		dir, stored := releasedRun(t, "zones")
		stored.Checks = []check.Result{tc.stored}
		for _, way := range []func(*results.Dir, ...ThresholdFunc) (results.Summary, error){
			testJudge.Conclude, testJudge.Stream, testJudge.Conclude,
		} {
			err := dir.WithDraft("").WriteSummary(stored) // each way reads what the one before it found
			if err == nil {
				stored, err = way(dir)
			}
			require.NoError(t, err)
			if stored.Verdict != tc.want {
				t.Errorf("%+v: got %s (%s), want %s", tc.stored, stored.Verdict, stored.Reason, tc.want)
			}
		}
	}
}
