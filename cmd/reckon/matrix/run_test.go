package matrix

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestAResumeReplacesGreenReportsBeforeItsFirstCell(t *testing.T) {
	path := filepath.Join(t.TempDir(), "m")
	plantShard(t, path, matrix.Shard{}, 4, "")
	d, err := campaign.Resume(path)
	require.NoError(t, err)
	require.NoError(t, d.Write())
	require.NoError(t, os.RemoveAll(d.Path(index.CellsDir, d.Index.Cells[0].Name)))
	d, err = campaign.Resume(path)
	require.NoError(t, err)
	// The session ends before its first cell, as if it was killed: it cannot set a crashed run aside.
	require.NoError(t, os.WriteFile(d.Path(index.AsideDir), nil, 0o666))
	d.Index.Cells[1].Outcome = index.Crashed("It was killed.", nil)
	if err := runMatrix(d, campaign.Options{Jobs: 1, RetryInconclusive: 1}, Runner{}, nightly{}); err == nil {
		t.Fatal("the session did not end early")
	}
	summary, err := os.ReadFile(d.Path(index.SummaryFile))
	require.NoError(t, err)
	if strings.Contains(string(summary), "reckon matrix: VALID") {
		t.Errorf("the summary is still green:\n%s", summary)
	}
}
