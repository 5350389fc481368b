package matrix

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A merged matrix has figures of the runs of all shards, and links to no others.
func TestMergeDrawsTheWhole(t *testing.T) {
	root := t.TempDir()
	var args []string
	for i := 1; i <= 2; i++ {
		f, err := matrix.Parse("m.yaml", []byte("{system: [memory, memory-liar], topology: simple, workload: uniform, fault: leader, repeats: 4}"))
		require.NoError(t, err)
		cells, err := planCells(f, simulate.Plans{})
		require.NoError(t, err)
		d, err := campaign.Create(filepath.Join(root, string(rune('0'+i))), f, cells, matrix.Shard{Index: i, Of: 2}, "test")
		require.NoError(t, err)
		for _, c := range d.Index.Cells {
			run := resultstest.ComparedRun{System: c.Args.System, TTR: []float64{1000 + float64(c.Number)}, Gap: 1000, Edit: func(s *results.Summary) {
				s.Args = c.Args.List()
				s.Seed = c.Seed
			}}
			run.Write(t, d.Path(index.CellsDir, c.Name))
			require.NoError(t, os.WriteFile(d.Path(index.CellsDir, c.Name, results.ReportFile), []byte("a report"), 0o666))
		}
		d, err = campaign.Resume(d.Path())
		require.NoError(t, err)
		d.Index.Figures = []string{results.PlotsDir + "/of-this-shard.svg"}
		require.NoError(t, d.Write())
		args = append(args, d.Path())
	}
	merge := NewMerge("", simulate.Plans{})
	merge.SetArgs(append(args, "--output", filepath.Join(root, "whole")))
	require.NoError(t, merge.Execute())
	whole, err := campaign.Open(filepath.Join(root, "whole"))
	require.NoError(t, err)
	page, err := os.ReadFile(whole.Report())
	require.NoError(t, err)
	for _, name := range whole.Index.Figures {
		if _, err := os.Stat(whole.Path(name)); err != nil || !strings.Contains(string(page), `href="`+name+`"`) {
			t.Errorf("figure %s: %v; on the page: %v", name, err, strings.Contains(string(page), name))
		}
	}
	table, err := os.ReadFile(whole.Path(results.PlotsDir, "ttr-by-system.csv"))
	assert.Contains(t, whole.Index.Figures, results.PlotsDir+"/ttr-by-system.svg",
		"figures %v, of which one has the numbers %s (%v)", whole.Index.Figures, table, err)
	assert.Equal(t, 2, strings.Count(string(table), ",4,0,"),
		"figures %v, of which one has the numbers %s (%v)", whole.Index.Figures, table, err)
}
