package site

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/study/archive"
)

func TestOldFiguresLoseTheShortHashesOfAConfiguration(t *testing.T) {
	const plan = `{"origin": {"files": {"etcd-config": {"name": "values.yaml", "sha256": %q}}}}`
	short := fmt.Sprintf("%.3x", sha256.Sum256([]byte("second")))
	published := map[string]string{
		"index.html": "plots/p50-" + short + ".svg", "plots/p50-" + short + ".svg": "p50",
		"plots/a.svg": "values.yaml (" + short + ")", "plots/a.pdf": "drawn", "plots/a.png": "drawn",
		"plots/b.svg": "other", "plots/b.pdf": "drawn",
	}
	files := fstest.MapFS{
		"matrix/cells/1/plan.json": {Data: fmt.Appendf(nil, plan, "first")},
		"matrix/cells/2/plan.json": {Data: fmt.Appendf(nil, plan, "second")},
	}
	for name, text := range published {
		files["matrix/"+name] = &fstest.MapFile{Data: []byte(text)}
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.CopyFS(".", files))
	x := &archive.Index{Root: "matrix", Matrices: []*archive.Matrix{{Path: "."}}}
	got := publishAll(t, x, slices.Collect(maps.Keys(published))...)
	want := map[string]string{
		"index.html": "plots/p50-v2.svg", "plots/p50-v2.svg": "p50", "plots/a.svg": "values.yaml (v2)",
		"plots/b.svg": "other", "plots/b.pdf": "drawn",
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
