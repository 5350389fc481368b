package simulate

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/study/matrix"
)

// A record goes on after it was cut in the middle of a line, takes other shards' files, and refuses
// another study's.
func TestRecord(t *testing.T) {
	dir := t.TempDir()
	form := StudyForm{Title: "a study", Columns: "run\tseed\tcame to\tof", Run: 2}
	add := func(shard matrix.Shard, runs ...string) {
		t.Helper()
		r, err := OpenStudy(dir, form, shard)
		require.NoError(t, err)
		for _, run := range runs {
			require.NoError(t, r.Add(run+"\t1", "came to\t"+run))
		}
		require.NoError(t, r.Close())
	}
	add(matrix.Shard{}, "a", "b")
	name := filepath.Join(dir, "runs-1-of-1.tsv")
	b, err := os.ReadFile(name)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(name, b[:len(b)-3], 0o666)) // killed in the middle of b's line
	add(matrix.Shard{}, "c")
	add(matrix.Shard{Index: 2, Of: 3}, "d")
	r, err := ReadStudy(dir, form)
	if assert.NoError(t, err) {
		assert.Len(t, r.Done, 3)
		assert.Equal(t, "came to\ta", r.Done["a\t1"])
		assert.NotEmpty(t, r.Done["c\t1"])
		assert.NotEmpty(t, r.Done["d\t1"])
	}
	_, err = ReadStudy(dir, StudyForm{Title: "another", Columns: form.Columns, Run: 2})
	assert.ErrorContains(t, err, "belongs to another study: a study", "another study's record")
	if _, err := ReadStudy(filepath.Join(dir, "none"), form); err != nil {
		t.Error(err)
	}
}

func TestRunsOfEarlierSimulatorsAreSetAside(t *testing.T) {
	defer func(version int) { simulator = version }(simulator)
	dir := t.TempDir()
	form := StudyForm{Title: "a study", Columns: "run\tresult", Run: 1}
	for _, step := range []struct{ version, wantDone, wantAside int }{
		{3, 0, 0}, {3, 1, 0}, {4, 0, 1}, {4, 1, 1}, {6, 0, 2},
	} {
		simulator = step.version
		r, err := ReadStudy(dir, form)
		if assert.NoError(t, err, "%+v: want only the runs of this simulator", step) {
			assert.Len(t, r.Done, step.wantDone, "%+v: want only the runs of this simulator", step)
		}
		r, err = OpenStudy(dir, form, matrix.Shard{})
		require.NoError(t, err)
		aside, err := filepath.Glob(filepath.Join(dir, "aside", "*", "*"))
		assert.Len(t, r.Done, step.wantDone, "%+v", step)
		assert.Len(t, aside, step.wantAside, "%+v", step)
		require.NoError(t, errors.Join(err, r.Add("a", "1"), r.Close()))
	}
}
