package archive

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/summary"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/systems/memory"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// workersRun returns a real run of workers whose first pass has the length and the stall. edit changes its summary.
func workersRun(t *testing.T, pass, stall time.Duration, edit func(*results.Summary)) *results.Dir {
	t.Helper()
	path := t.TempDir()
	require.NoError(t, os.CopyFS(path, os.DirFS("../../judge/testdata/bugs/etcd/workers")))
	dir, err := results.Open(path)
	require.NoError(t, err)
	h, info, err := summary.Read(dir)
	require.NoError(t, err)
	first := &h.Passes[slices.IndexFunc(h.Passes, func(p history.Pass) bool { return p.Stage == "load" })]
	first.Return = first.Call + pass
	first.Stood = stall
	var lines bytes.Buffer
	for _, p := range h.Passes {
		require.NoError(t, json.NewEncoder(&lines).Encode(p))
	}
	require.NoError(t, dir.WriteFile(results.PassesFile, lines.Bytes()))
	s := summary.Of(h, info, nil)
	edit(&s)
	require.NoError(t, dir.WriteSummary(s))
	return dir
}

func TestAnOldStallIsLeftOutOnlyIfItMayBeShort(t *testing.T) {
	stall, _ := measure.Find(measure.Stall)
	p99, _ := measure.Find("p99")
	for _, tc := range []struct {
		definitions int
		pass, stall time.Duration // in seconds
		want        bool
	}{{13, 36, 10, true}, {12, 36, 10, true}, {13, 21, 20, false}, {13, 3, 2, false}, {14, 36, 10, false}} {
		dir := workersRun(t, tc.pass*time.Second, tc.stall*time.Second,
			func(s *results.Summary) { s.Definitions = tc.definitions })
		for _, record := range []string{"whole", "pruned"} {
			r, err := Read(dir.Path())
			got := r.IsRedefined(stall)
			assert.NoError(t, err, "tc %+v, record %s", tc, record)
			assert.Equal(t, tc.want, got, "tc %+v, record %s", tc, record)
			assert.False(t, r.IsRedefined(p99), "tc %+v, record %s, got %v", tc, record, got)
			require.NoError(t, os.RemoveAll(filepath.Join(dir.Path(), results.PassesFile)))
		}
	}
}

func TestRecomputingKeepsARunStarved(t *testing.T) {
	dir := workersRun(t, time.Second, time.Second, func(s *results.Summary) {
		s.Definitions = 14
		s.Findings.WarningKinds = []results.WarningKind{results.WarnStarved}
	})
	r, err := Read(dir.Path())
	assert.NoError(t, err, "%q", r.Summary.Findings.WarningKinds)
	assert.NoError(t, r.Outdated, "%q", r.Summary.Findings.WarningKinds)
	assert.True(t, r.Summary.Findings.Starved(),
		"got the warnings %q, %v and %v, want starved", r.Summary.Findings.WarningKinds, r.Outdated, err)
}

// A matrix that is continued reads an older run with summary.Again, and lists and comparisons with Read.
func TestEveryReaderGetsTheSameSummary(t *testing.T) {
	const threshold = "stall < 1ms"
	for name, tc := range map[string]struct {
		warnings    []results.WarningKind
		stored      check.Verdict
		wantVerdict results.Status
		want        check.Verdict
	}{
		"missed":               {nil, check.Invalid, results.StatusValid, check.Invalid},
		"met by an old number": {nil, check.Valid, results.StatusValid, check.Invalid},
		"starved": {
			[]results.WarningKind{results.WarnStarved}, check.Unknown, results.StatusInconclusive, check.Unknown,
		},
	} {
		path := t.TempDir()
		require.NoError(t, os.CopyFS(path, os.DirFS("../../judge/testdata/bugs/etcd/workers")))
		dir, err := results.Open(path)
		require.NoError(t, err)
		h, info, err := summary.Read(dir)
		require.NoError(t, err)
		old := summary.Of(h, info, []check.Result{{Name: "kibishii", Verdict: check.Valid}})
		old.Definitions = 14
		old.Verdict = tc.wantVerdict
		old.Findings.WarningKinds = tc.warnings
		old.Thresholds = []check.Result{{Name: threshold, Verdict: tc.stored}}
		require.NoError(t, dir.WriteSummary(old))

		s, err := summary.Again(dir)
		require.NoError(t, err)
		assert.Equal(t, tc.wantVerdict, s.Verdict, "%s: %s", name, s.Reason)
		assert.Equal(t, tc.want, s.Thresholds[0].Verdict, "%s: %s", name, s.Reason)
		r, err := Read(dir.Path())
		require.NoError(t, err)
		got := []any{r.Summary.Verdict, r.Summary.Reason, r.Summary.Thresholds, r.Summary.Findings, r.Summary.Outcome}
		want := []any{s.Verdict, s.Reason, s.Thresholds, s.Findings, measure.From(s)}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: Read got %+v, but Again %+v", name, got[:4], want[:4])
		}
	}
}
