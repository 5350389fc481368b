package campaign

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestOnlyAFinishedMatrixKeepsFormerRulesOfThresholds(t *testing.T) {
	const text = "{system: etcd, topology: simple, workload: uniform, fault: leader, repeats: 2, thresholds: [ttr < 9s]}"
	for name, tc := range map[string]struct {
		open func(d *Dir) (*Dir, error)
		want string
	}{
		"finished": {func(d *Dir) (*Dir, error) { return Resume(d.Path()) }, "ttr < 9s" + results.ValueOnly},
		"unfinished": {func(d *Dir) (*Dir, error) {
			require.NoError(t, os.RemoveAll(d.Path(index.CellsDir, d.Index.Cells[1].Name)))
			return Resume(d.Path())
		}, "ttr < 9s"},
		"planned for a retry": {func(d *Dir) (*Dir, error) {
			d, err := Resume(d.Path())
			require.NoError(t, err)
			return d, d.Plan()
		}, "ttr < 9s"},
		"edited": {func(d *Dir) (*Dir, error) {
			f, _ := parsed(t, text+" # a comment")
			d.Adapt(f)
			cells, err := f.Cells()
			d.Index.Cells = index.Cells(cells)
			return d, err
		}, "ttr < 9s"},
	} {
		d := finished(t, filepath.Join(t.TempDir(), "m"), text, matrix.Shard{})
		d.Index.Basis = nil
		require.NoError(t, d.Write())
		d, err := tc.open(d)
		require.NoError(t, err)
		if got := d.Index.Cells[1].ThresholdArguments(); !slices.Equal(got, []string{"--threshold=" + tc.want}) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestOnlyAFinishedMatrixKeepsADroppedLimit(t *testing.T) {
	const text = `{system: etcd, topology: simple, workload: uniform, fault: leader, repeats: 8, thresholds: [
		{where: {fault: leader}, limits: outage < 1ms}, {where: {topology: simple}, limits: outage < 1m}]}`
	root := t.TempDir()
	begin := func(name string, shard int, isOlder bool) *Dir {
		d := finished(t, filepath.Join(root, name), text, matrix.Shard{Index: shard, Of: 2})
		if isOlder {
			d.Index.Basis.OverlapsApply = false
		}
		require.NoError(t, d.Write())
		return d
	}
	expect := func(what string, want index.Thresholds, d *Dir, err error) {
		t.Helper()
		require.NoError(t, err)
		isValid := func(c *index.Cell) bool { return c.Outcome != nil && c.Outcome.Verdict == results.StatusValid }
		if got := d.Index.Cells[slices.IndexFunc(d.Index.Cells, isValid)].Outcome.Thresholds; got != want {
			t.Errorf("%s: got the thresholds %s, want %s", what, got, want)
		}
	}
	older := begin("1", 1, true)
	olderToo := begin("2", 2, true)
	newer := begin("new", 2, false)
	d, err := Resume(newer.Path())
	expect("a matrix of this release", index.ThresholdMissed, d, err)
	d, err = Resume(older.Path())
	expect("a finished older one", index.ThresholdsKept, d, err)
	d, err = Merge(filepath.Join(root, "old"), []string{older.Path(), olderToo.Path()})
	expect("merged older shards", index.ThresholdsKept, d, err)
	d, err = Merge(filepath.Join(root, "mixed"), []string{older.Path(), newer.Path()})
	expect("an older shard beside a newer one", index.ThresholdMissed, d, err)
	edited, _ := parsed(t, text+" # a comment")
	olderToo.Adapt(edited)
	if !edited.Basis().OverlapsApply {
		t.Error("an edited older one: got only the later limit, want both")
	}
	require.NoError(t, os.RemoveAll(older.Path(index.CellsDir, older.Index.Cells[1].Name)))
	d, err = Resume(older.Path())
	expect("an unfinished older one", index.ThresholdMissed, d, err)
}
