package compare

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/systems/memory"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

func read(dir string) (Run, string) {
	r, err := archive.Read(dir)
	return runOf(dir, r, err)
}

// The summary of a run may have numbers of older definitions: they are worked out again from its
// operations, whatever it says.
func TestOlderDefinitionsAreComputedAgain(t *testing.T) {
	const recorded = "../../judge/testdata/recorded/isolate"
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(recorded)))
	says := func(definitions int) {
		t.Helper()
		b, err := json.Marshal(results.Summary{Definitions: definitions, Ops: results.Ops{Offered: 900, OK: 900}, Verdict: results.StatusValid, Unavailability: results.Unavailability{LongestGap: 41}})
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, "summary.json"), b, 0o666))
	}
	says(results.DefinitionsVersion)
	r, why := read(dir)
	assert.Empty(t, why, "of today's definitions")
	assert.Equal(t, 41.0, r.Values[measure.Unavailability], "of today's definitions")
	says(results.DefinitionsVersion - 1)
	r, why = read(dir)
	// from ops.jsonl, by the definition
	assert.Empty(t, why, "of older ones")
	assert.InDelta(t, 1140.1, r.Values[measure.Unavailability], 0.1, "of older ones")
}

// The SLO's limit follows from what is usual in a run. Both sides are judged by the strictest, however slow
// one of them is.
func TestBothSidesHaveOneLimit(t *testing.T) {
	const recorded = "../../judge/testdata/recorded/isolate"
	var sides [2]Side
	for i, limit := range []float64{200, 5000} {
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, os.DirFS(recorded)))
		share := &results.Share{WithinSLO: 900, Offered: 900, Ratio: 1}
		s := results.Summary{Definitions: results.DefinitionsVersion, Ops: results.Ops{Offered: 900, OK: 900}, Verdict: results.StatusValid,
			Degradation: &results.Degradation{Limit: limit, WithinSLO: results.ByPhase[*results.Share]{During: share}}}
		b, err := json.Marshal(s)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, "summary.json"), b, 0o666))
		r, why := read(dir)
		if why != "" {
			t.Fatal(why)
		}
		sides[i].Runs = []Run{r}
	}
	c := &Cell{Runs: [2][]Run{sides[0].Runs, sides[1].Runs}}
	if _, note := c.applyCommonLimit(); note != "" {
		t.Error(note)
	}
	a := c.Runs[0][0].Values[measure.WithinSLODuring]
	b := c.Runs[1][0].Values[measure.WithinSLODuring]
	assert.Equal(t, 100.0, a, "good within 200 ms: %v %% as its summary says, and %v %% by its record", a, b)
	assert.Less(t, b, 100.0, "good within 200 ms: %v %% as its summary says, and %v %% by its record", a, b)
	assert.Positive(t, b, "good within 200 ms: %v %% as its summary says, and %v %% by its record", a, b)
	require.NoError(t, os.Remove(filepath.Join(sides[1].Runs[0].Dir, results.OpsFile)))
	c.Runs[1] = sides[1].Runs // these still have their own limit
	_, note := c.applyCommonLimit()
	assert.NotEmpty(t, note)
	assert.Zero(t, c.Runs[1][0].Values[measure.WithinSLODuring])
}
