package matrix

import (
	"path/filepath"
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestLockOutlastsAnEditor(t *testing.T) {
	dir := t.TempDir()
	save := func() { // as editors do, by a rename
		if err := results.WriteFile(filepath.Join(dir, index.MatrixFile), nil); err != nil {
			t.Fatal(err)
		}
	}
	save()
	for range 2 {
		unlock, err := Lock(dir)
		if err != nil {
			t.Fatal(err)
		}
		save()
		if _, err := Lock(dir); err == nil {
			t.Fatal("a second session got the lock")
		}
		unlock()
	}
}
