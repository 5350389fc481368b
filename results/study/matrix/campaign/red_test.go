package campaign

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// recordWithoutReport writes the run of a process that died while it drew its report.
func recordWithoutReport(t *testing.T, d *Dir, c *index.Cell, s results.Summary) {
	record(t, d, c, s)
	require.NoError(t, os.Remove(d.Path(index.CellsDir, c.Name, results.ReportFile)))
	for _, name := range []string{results.OpsFile, results.EventsFile} { // a pruned run needs no report
		lines := bytes.Repeat([]byte("{}\n"), s.Ops.Offered)
		require.NoError(t, os.WriteFile(d.Path(index.CellsDir, c.Name, name), lines, 0o666))
	}
}

func TestAFailedRunCountsWithoutItsReport(t *testing.T) {
	for _, tc := range []struct {
		name   string
		edit   func(*results.Summary)
		counts bool
	}{
		{"valid", func(*results.Summary) {}, false},
		{"unknown", func(s *results.Summary) { s.Verdict = results.StatusUnknown }, false},
		{"invalid", func(s *results.Summary) { s.Verdict = results.StatusInvalid }, true},
		{"a missed threshold", func(s *results.Summary) {
			s.Thresholds = []check.Result{{Verdict: check.Invalid}}
		}, true},
		{"a finding", func(s *results.Summary) {
			s.Verdict = results.StatusUnknown
			s.StoreFindings = []string{"no leader"}
		}, true},
	} {
		f, cells := parsed(t, "{system: etcd, topology: simple, workload: uniform, fault: leader}")
		d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
		require.NoError(t, err)
		c := d.Index.Cells[0]
		attempts := 0
		start := func(context.Context, *index.Cell, string, string) Exit {
			attempts++
			s := invented(c)
			s.Verdict = results.StatusValid
			tc.edit(&s)
			recordWithoutReport(t, d, c, s)
			return Exit{Status: -1, Why: "signal: killed"}
		}
		require.NoError(t, d.Run(t.Context(), Options{Jobs: 1, RetryInconclusive: 1, Start: start}))
		counts := attempts == 1 && c.Outcome.Metrics != nil
		assert.Equal(t, tc.counts, counts, "%s: %d; want that it counts: %t", tc.name, attempts, tc.counts)
		assert.False(t, c.Outcome.Report, "%s: %d; want that it counts: %t", tc.name, attempts, tc.counts)
		c.State = index.Waiting
		c.Outcome = nil // as if the matrix was killed too
		if _, isAdopted := d.adopt(c); isAdopted != tc.counts {
			t.Errorf("%s: a resume adopts it: got %t, want %t", tc.name, isAdopted, tc.counts)
		}
	}
}

func TestARevisionLeavesNoReportOfTheFormerFile(t *testing.T) {
	d := finished(t, filepath.Join(t.TempDir(), "m"), small, matrix.Shard{})
	f, cells := parsed(t, small+"\n# edited\n")
	r, err := d.Revise(f, cells)
	require.NoError(t, err)
	require.NoError(t, r.Apply())
	for _, name := range []string{index.JUnitFile, index.SummaryFile, index.PageFile, index.CSVFile} {
		if _, err := os.Stat(d.Path(name)); err == nil {
			t.Errorf("%s is still there", name)
		}
	}
}
