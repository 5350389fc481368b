package site

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// exportedSite returns the directory of a site with the run 00-leader.
func exportedSite(t *testing.T) string {
	s, err := New(nights(t, 1))
	require.NoError(t, err)
	out := filepath.Join(t.TempDir(), "public")
	require.NoError(t, s.Export(out, false))
	return out
}

func copyOf(t *testing.T, site string) string {
	out := filepath.Join(t.TempDir(), "public")
	require.NoError(t, os.CopyFS(out, os.DirFS(site)))
	return out
}

// countEntries counts everything below the directory.
func countEntries(t *testing.T, dir string) (n int) {
	require.NoError(t, filepath.WalkDir(dir, func(_ string, _ fs.DirEntry, err error) error {
		n++
		return err
	}))
	return n - 1
}

func TestClearLeavesADirectoryWithOtherFilesAlone(t *testing.T) {
	site := exportedSite(t)
	file := func(path string) error { return os.WriteFile(path, []byte("mine"), 0o666) }
	dir := func(path string) error { return os.Mkdir(path, 0o777) }
	link := func(path string) error { return os.Symlink(site, path) }
	for _, tc := range []struct {
		path   string
		create func(path string) error
	}{
		{"CNAME", file}, {".git", dir}, {"junit.xml", link}, {"trends-mine.html", file}, {draftPrefix + "mine", dir},
		{"run/notes.txt", file}, {"run/mine", dir}, {"run/link", link}, {"run/" + draftPrefix + "1", dir},
		{"run/00-leader/notes.txt", file}, {"run/00-leader/summary.json", dir}, {"run/00-leader/plan.json", link},
		{manifestFile, file}, {manifestFile, os.RemoveAll},
	} {
		out := copyOf(t, site)
		require.NoError(t, os.RemoveAll(filepath.Join(out, tc.path)))
		require.NoError(t, tc.create(filepath.Join(out, tc.path)))
		want := countEntries(t, out)
		if err := Clear(out); err == nil {
			t.Errorf("%s: got no error, want a refusal", tc.path)
		}
		if got := countEntries(t, out); got != want {
			t.Errorf("%s: got %d entries, want all %d", tc.path, got, want)
		}
	}
}

// A process that is killed leaves the first few entries, whether it publishes or clears them.
func TestEveryPartOfASiteCanBeCleared(t *testing.T) {
	out := exportedSite(t)
	require.NoError(t, os.Mkdir(filepath.Join(out, draftPrefix+"1"), 0o777))
	names, err := siteEntries(out)
	require.NoError(t, err)
	if got, want := names[len(names)-1], "index.html"; got != want {
		t.Errorf("got %s as the last entry, want %s", got, want)
	}
	for i, name := range slices.Backward(names) {
		require.NoError(t, os.RemoveAll(filepath.Join(out, name)))
		if err := CheckReplaceable(out); err != nil {
			t.Errorf("without %q: got %v, want no error", names[i:], err)
		}
	}
}

func TestClearKeepsTheDirectoryAndALinkToIt(t *testing.T) {
	out := exportedSite(t)
	link := filepath.Join(t.TempDir(), "link")
	require.NoError(t, os.Symlink(out, link))
	require.NoError(t, Clear(link))
	if got := countEntries(t, out); got != 0 {
		t.Errorf("got %d entries, want none", got)
	}
	_, err := os.Stat(link)
	require.NoError(t, err)
}
