package simulate

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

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
	if err != nil || len(r.Done) != 3 || r.Done["a\t1"] != "came to\ta" || r.Done["c\t1"] == "" || r.Done["d\t1"] == "" {
		t.Errorf("%v, %v", r, err)
	}
	if _, err := ReadStudy(dir, StudyForm{Title: "another", Columns: form.Columns, Run: 2}); err == nil || !strings.Contains(err.Error(), "belongs to another study: a study") {
		t.Errorf("another study's record: %v", err)
	}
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
		if r, err := ReadStudy(dir, form); err != nil || len(r.Done) != step.wantDone {
			t.Errorf("%+v: read %v and %v, want only the runs of this simulator", step, r, err)
		}
		r, err := OpenStudy(dir, form, matrix.Shard{})
		require.NoError(t, err)
		aside, err := filepath.Glob(filepath.Join(dir, "aside", "*", "*"))
		if len(r.Done) != step.wantDone || len(aside) != step.wantAside {
			t.Errorf("got the runs %v, and %q aside; want %+v", r.Done, aside, step)
		}
		require.NoError(t, errors.Join(err, r.Add("a", "1"), r.Close()))
	}
}
