package archive

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A cell has the same status in the list as in its matrix, whichever of their files was written last.
func TestCellsAgreeWithTheirMatrix(t *testing.T) {
	for thresholds, want := range map[index.Thresholds]string{
		index.ThresholdsKept:    "valid",
		index.ThresholdMissed:   "failed",
		index.ThresholdsUnknown: "unknown",
	} {
		t.Run(string(thresholds), func(t *testing.T) {
			t.Setenv("XDG_CACHE_HOME", t.TempDir())
			root := t.TempDir()
			dir := filepath.Join(root, "m")
			cell := &index.Cell{Cell: &matrix.Cell{Name: "a"}, State: index.Waiting}
			writeRun := func(ttr float64) {
				resultstest.ComparedRun{Started: day0, TTR: []float64{ttr}}.Write(t, filepath.Join(dir, index.CellsDir, "a"))
			}
			writeIndex := func() {
				x := &index.Index{Version: index.Version, Cells: []*index.Cell{cell}}
				x.Settle()
				text, err := json.Marshal(x)
				require.NoError(t, err)
				require.NoError(t, os.WriteFile(filepath.Join(dir, index.IndexFile), text, 0o666))
			}
			expect := func(when string, x *Index) {
				t.Helper()
				r := x.Runs[0]
				assert.Equal(t, want, r.Status(), when)
				assert.Equal(t, want, cell.StatusLabel(), when)
				assert.Equal(t, want, x.Matrices[0].Status(), when)
				if found := r.Shown().Found; strings.HasPrefix(found, "missed") != (want == "failed") {
					t.Errorf("%s: found %q", when, found)
				}
				assert.Equal(t, results.StatusValid, r.Verdict,
					"%s: the run's own results changed to %s, %q", when, r.Verdict, r.Found)
				assert.Empty(t, r.Found, "%s: the run's own results changed to %s, %q", when, r.Verdict, r.Found)
			}

			writeRun(10)
			require.NoError(t, os.WriteFile(filepath.Join(dir, index.MatrixFile), nil, 0o666))
			writeIndex()
			before := open(t, root)

			cell.State = index.Finished
			cell.Outcome = &index.Outcome{Run: results.StatusValid, Verdict: results.StatusValid, Thresholds: thresholds}
			writeIndex()
			after, err := before.Refresh()
			require.NoError(t, err)
			expect("after the index changed", after)
			if got := before.Runs[0].Status(); got != "valid" {
				t.Errorf("Refresh changed the earlier list to %s", got)
			}
			open(t, root)
			expect("from the cache", open(t, root))
			writeRun(12345)
			expect("after the run changed", open(t, root))
		})
	}
}
