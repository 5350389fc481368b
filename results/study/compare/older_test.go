package compare

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"testing"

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
	if r, why := read(dir); why != "" || r.Values[measure.Unavailability] != 41 {
		t.Errorf("of today's definitions: %v, %q", r.Values, why)
	}
	says(results.DefinitionsVersion - 1)
	if r, why := read(dir); why != "" || math.Abs(r.Values[measure.Unavailability]-1140.1) > 0.1 { // from ops.jsonl, by the definition
		t.Errorf("of older ones: %v, %q", r.Values, why)
	}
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
	if a != 100 || b >= 100 || b <= 0 {
		t.Errorf("good within 200 ms: %v %% as its summary says, and %v %% by its record", a, b)
	}
	require.NoError(t, os.Remove(filepath.Join(sides[1].Runs[0].Dir, results.OpsFile)))
	c.Runs[1] = sides[1].Runs // these still have their own limit
	if _, note := c.applyCommonLimit(); note == "" || c.Runs[1][0].Values[measure.WithinSLODuring] != 0 {
		t.Errorf("%q, %v", note, c.Runs[1][0].Values)
	}
}
