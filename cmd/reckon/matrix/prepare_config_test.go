package matrix

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestConfigurationFileChangesOnlyItsOwnCells(t *testing.T) {
	if err := launch.Possible(); err != nil {
		testenv.Skip(t, err)
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("a.yaml", []byte("pre-vote: false"), 0o666))
	require.NoError(t, os.WriteFile("b.yaml", []byte("snapshot-count: 5000"), 0o666))
	f, err := matrix.Parse("m.yaml", []byte("{system: etcd, topology: simple, workload: uniform, fault: none, "+
		"flags: {etcd-config: [a.yaml, b.yaml]}}"))
	require.NoError(t, err)
	cells, err := planCells(f, simulate.Plans{})
	require.NoError(t, err)
	require.NoError(t, Prepare(index.Cells(cells), 1))
	a := cells[0].Plan().Args.System
	b := cells[1].Plan().Args.System
	assert.Equal(t, "etcd-no-pre-vote", a)
	assert.Equal(t, "etcd", b)
}
