//go:build unix

package results

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

func TestGiveBackGivesRootsFilesToTheOwner(t *testing.T) {
	d, err := Create(filepath.Join(testenv.ForeignHome(t), "runs", "one"))
	require.NoError(t, err)
	require.NoError(t, d.WritePlan(PlanFile{}))
	require.NoError(t, d.Op(op(1)))
	_, err = d.Scratch("n1")
	require.NoError(t, err)
	require.NoError(t, d.Close())
	require.NoError(t, PointLatest(d.Path()))
	require.NoError(t, d.ReturnToOwner())
}
