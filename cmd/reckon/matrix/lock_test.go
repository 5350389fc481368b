package matrix

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestLockOutlastsAnEditor(t *testing.T) {
	dir := t.TempDir()
	save := func() { // as editors do, by a rename
		require.NoError(t, results.WriteFile(filepath.Join(dir, index.MatrixFile), nil))
	}
	save()
	for range 2 {
		unlock, err := Lock(dir)
		require.NoError(t, err)
		save()
		if _, err := Lock(dir); err == nil {
			t.Fatal("a second session got the lock")
		}
		unlock()
	}
}
