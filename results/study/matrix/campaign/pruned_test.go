package campaign

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A night of a CI history has no operations, and may be resumed to accept it after an upgrade.
func TestOlderRunsWithoutOperationsKeepTheirVerdicts(t *testing.T) {
	d := finished(t, filepath.Join(t.TempDir(), "m"), small, matrix.Shard{})
	for _, c := range d.Index.Cells {
		run, err := results.Open(d.Path(index.CellsDir, c.Name))
		require.NoError(t, err)
		s, err := run.ReadSummary()
		require.NoError(t, err)
		s.Definitions--
		require.NoError(t, run.WritePlan(results.NewPlanFile(c.Plan(), run.Path())))
		require.NoError(t, run.WriteSummary(s))
	}
	resumed, err := Resume(d.Path())
	require.NoError(t, err)
	for i, c := range resumed.Index.Cells {
		if got, want := c.Verdict(), d.Index.Cells[i].Verdict(); got != want {
			t.Errorf("%s: got %s, want %s", c.Name, got, want)
		}
	}
}
