package campaign

import (
	"path/filepath"
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A night of a CI history has no operations, and may be resumed to accept it after an upgrade.
func TestOlderRunsWithoutOperationsKeepTheirVerdicts(t *testing.T) {
	d := finished(t, filepath.Join(t.TempDir(), "m"), small, matrix.Shard{})
	for _, c := range d.Index.Cells {
		run, err := results.Open(d.Path(index.CellsDir, c.Name))
		must(t, err)
		s, err := run.ReadSummary()
		must(t, err)
		s.Definitions--
		must(t, run.WritePlan(results.NewPlanFile(c.Plan(), run.Path())))
		must(t, run.WriteSummary(s))
	}
	resumed, err := Resume(d.Path())
	must(t, err)
	for i, c := range resumed.Index.Cells {
		if got, want := c.Verdict(), d.Index.Cells[i].Verdict(); got != want {
			t.Errorf("%s: got %s, want %s", c.Name, got, want)
		}
	}
}
