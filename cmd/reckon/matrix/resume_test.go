package matrix

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/app"
	_ "github.com/reckon-bench/reckon/workloads/data/filetree"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

// Wherever a matrix is resumed from, relative paths in its file are of the directory in which it
// was begun.
func TestResumeFromElsewhere(t *testing.T) {
	began := t.TempDir()
	t.Chdir(began)
	require.NoError(t, os.WriteFile("regions.csv", []byte(",a,b\na,0,20\nb,20,0\n"), 0o666))
	f, err := matrix.Parse("m.yaml", []byte("{system: memory, topology: wan, workload: uniform, fault: none, flags: {number-nodes: 2, wan-matrix: regions.csv}}"))
	require.NoError(t, err)
	cells, err := planCells(f, simulate.Plans{})
	require.NoError(t, err)
	_, err = campaign.Create("m", f, cells, matrix.Shard{}, "test")
	require.NoError(t, err)
	t.Chdir("m") // as its page says
	resume := func() error {
		return (&matrixCall{resume: ".", dryRun: true, Jobs: 1}).run(nil)
	}
	if err := resume(); err != nil {
		t.Error(err)
	}
	at, err := os.Getwd()
	assert.NoError(t, err, "it goes on in %s, %v", at, err)
	assert.Equal(t, began, at, "it goes on in %s, %v", at, err)
	// Where that directory is gone, the file that lacks is named.
	moved := filepath.Join(t.TempDir(), "moved")
	require.NoError(t, os.Rename(filepath.Join(began, "m"), moved))
	t.Chdir(moved)
	require.NoError(t, os.RemoveAll(began))
	err = resume()
	assert.ErrorContains(t, err, "regions.csv", "without its file")
}
