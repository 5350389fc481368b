package campaign

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/study/matrix"
)

func TestAMergeNamesTheShardOfANoteThatOthersLack(t *testing.T) {
	root := t.TempDir()
	var parts []string
	for i := 1; i <= 2; i++ {
		part := finished(t, filepath.Join(root, fmt.Sprint("shard", i)), small, matrix.Shard{Index: i, Of: 2})
		part.Index.Note("of all")
		if i == 2 {
			part.Index.Note("of one")
		}
		require.NoError(t, part.Write())
		parts = append(parts, part.Path())
	}
	joined, err := Merge(filepath.Join(root, "joined"), parts)
	require.NoError(t, err)
	if got, want := joined.Index.Notes, []string{"of all", "shard2: of one"}; !slices.Equal(got, want) {
		t.Errorf("got the notes %q, want %q", got, want)
	}
}
