package campaign

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// FuzzIndex opens a matrix whose index is anything: it is refused with an error, or it can be
// drawn, and is valid only where cells were run.
func FuzzIndex(f *testing.F) {
	file, cells := parsed(f, small)
	d, err := Create(filepath.Join(f.TempDir(), "m"), file, cells, matrix.Shard{}, "test")
	require.NoError(f, err)
	b, err := os.ReadFile(d.Path(index.IndexFile))
	require.NoError(f, err)
	f.Add(b)
	for _, cells := range []string{`[null]`, `[{}]`, `[{"name":"x","state":"finished"}]`, `null`} {
		f.Add([]byte(`{"version":1,"sha256":"` + file.Sum() + `","cells":` + cells + `}`))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		require.NoError(t, os.WriteFile(d.Path(index.IndexFile), text, 0o600))
		got, err := Open(d.Path())
		if err != nil {
			return
		}
		if _, err := got.cells(); err != nil {
			return
		}
		got.judgeAgain()
		got.Index.Settle()
		if len(got.Index.Cells) > 0 && got.Index.Verdict == results.StatusValid {
			t.Fatalf("no cell was run, and %q is valid", text)
		}
		for _, file := range report.Files(report.NewTable(got.Index, nil, "")) {
			_, err := file.Render(got.Index)
			require.NoError(t, err)
		}
	})
}
