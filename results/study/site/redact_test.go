package site

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"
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
		files["copy/"+name] = files["matrix/"+name]
	}
	t.Chdir(t.TempDir())
	if err := os.CopyFS(".", files); err != nil {
		t.Fatal(err)
	}
	if err := redactVersions("copy", "matrix", append(slices.Sorted(maps.Keys(published)), "junit.xml")); err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	figures, _ := filepath.Glob("copy/plots/*")
	for _, path := range append(figures, "copy/index.html") {
		text, _ := os.ReadFile(path)
		got[filepath.Base(path)] = string(text)
	}
	want := map[string]string{
		"index.html": "plots/p50-v2.svg", "p50-v2.svg": "p50", "a.svg": "values.yaml (v2)", "b.svg": "other",
		"b.pdf": "drawn",
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
