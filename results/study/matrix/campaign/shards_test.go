package campaign

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestTheHeadlineNamesIncompleteShards(t *testing.T) {
	newPath := func() string { return filepath.Join(t.TempDir(), "m") }
	whole := finished(t, newPath(), small, matrix.Shard{Index: 1, Of: 4})
	f, cells := parsed(t, small)
	cancelled, err := Create(newPath(), f, cells, matrix.Shard{Index: 3, Of: 4}, "test")
	require.NoError(t, err)
	merged, err := Merge(newPath(), []string{cancelled.Path(), whole.Path()})
	require.NoError(t, err)
	stored, err := Open(merged.Path())
	require.NoError(t, err)
	x := stored.Index
	x.Settle()
	const want = "6 not finished. Shards 2/4 and 4/4 are missing. Shard 3/4 is not finished."
	if !strings.Contains(x.Reason, want) {
		t.Errorf("got %q, want %q", x.Reason, want)
	}
	for _, c := range x.Cells {
		c.State = index.Finished
		c.Outcome = whole.Index.Cells[0].Outcome
	}
	x.Settle()
	if strings.Contains(x.Reason, "Shard") {
		t.Errorf("with all cells finished: got %q, want no shard", x.Reason)
	}
}

func TestAMergeOfShardsNotesFilesWithoutHashes(t *testing.T) {
	var shards []string
	for i := range 2 {
		d := finished(t, filepath.Join(t.TempDir(), "m"), small, matrix.Shard{Index: i + 1, Of: 2})
		for _, c := range d.Index.Cells {
			run, err := results.Open(d.Path(index.CellsDir, c.Name))
			require.NoError(t, err)
			plan := d.readPlan(c.Name)
			plan.Origin.Withheld = map[string]string{"app.sh": ""}
			require.NoError(t, run.WritePlan(*plan))
		}
		shards = append(shards, d.Path())
	}
	for n, want := range map[int]bool{1: false, 2: true} {
		merged, err := Merge(filepath.Join(t.TempDir(), "m"), shards[:n])
		require.NoError(t, err)
		if notes := strings.Join(merged.Index.Notes, "\n"); strings.Contains(notes, "no hash of app.sh") != want {
			t.Errorf("%d shards: got the notes %q, want one on app.sh: %v", n, notes, want)
		}
	}
}
