package campaign

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestMergeMovesOldHashesOfSecretsToPrivateFiles(t *testing.T) {
	const secret = "5ec5ec0"
	shard := finished(t, filepath.Join(t.TempDir(), "shard"), small, matrix.Shard{})
	for i, c := range shard.Index.Cells {
		dir, err := results.Open(shard.Path(index.CellsDir, c.Name))
		require.NoError(t, err)
		run := shard.readPlan(c.Name)
		run.Import = &plan.Import{File: "compose.yaml"}
		run.Origin.Inputs = map[string]string{".env": fmt.Sprint(secret, i%2)} // as 11a30fc6 wrote it
		require.NoError(t, dir.WritePlan(*run))
		require.NoError(t, os.CopyFS(shard.Path(index.AsideDir, c.Name, "1"), os.DirFS(dir.Path())))
	}
	shard.Index.Note("The runs had different versions of .env: 1 with SHA-256 %s0.", secret)
	require.NoError(t, shard.writeIndex())

	merged, err := Merge(filepath.Join(t.TempDir(), "merged"), []string{shard.Path()})
	require.NoError(t, err)
	if got := strings.Join(merged.Index.Notes, " "); !strings.Contains(got, "different versions of .env.") {
		t.Errorf("got the notes %q, want one on .env", got)
	}
	require.NoError(t, filepath.WalkDir(merged.Path(), func(path string, entry fs.DirEntry, err error) error {
		text, _ := os.ReadFile(path) // a directory has none
		if got, want := strings.Contains(string(text), secret), entry.Name() == plan.PrivateFile; got != want {
			t.Errorf("%s has the hash: got %t, want %t", path, got, want)
		}
		return err
	}))
}
