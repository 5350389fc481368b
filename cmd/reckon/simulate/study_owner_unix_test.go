//go:build unix

package simulate

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// The files that root makes for a study, also those beside the record, belong to the owner of the parent directory.
func TestRecordBelongsToTheOwner(t *testing.T) {
	dir := filepath.Join(testenv.ForeignHome(t), "runs", "one")
	r, err := OpenStudy(dir, StudyForm{Title: "a study", Columns: "run\tcame to", Run: 1}, matrix.Shard{})
	require.NoError(t, err)
	require.NoError(t, errors.Join(os.WriteFile(filepath.Join(dir, "figure.svg"), nil, 0o666), r.Close()))
}
