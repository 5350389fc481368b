package site

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// exportedSite returns the directory of a site without runs.
func exportedSite(t *testing.T) string {
	s, err := New(t.TempDir())
	require.NoError(t, err)
	out := filepath.Join(t.TempDir(), "public")
	require.NoError(t, s.Export(out, false))
	require.NoError(t, os.MkdirAll(filepath.Join(out, runsDir, "night"), 0o777))
	return out
}

func countEntries(t *testing.T, dir string) int {
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	return len(entries)
}

func TestClearLeavesADirectoryWithOtherFilesAlone(t *testing.T) {
	for name, change := range map[string]func(out string) error{
		"a file":      func(out string) error { return os.WriteFile(filepath.Join(out, "CNAME"), nil, 0o666) },
		"a directory": func(out string) error { return os.Mkdir(filepath.Join(out, ".git"), 0o777) },
		"a link":      func(out string) error { return os.Symlink(runsDir, filepath.Join(out, "junit.xml")) },
		"no list":     func(out string) error { return os.Remove(filepath.Join(out, "matrices.html")) },
		"another list": func(out string) error {
			return os.WriteFile(filepath.Join(out, "matrices.html"), []byte("<title>Mine</title>"), 0o666)
		},
	} {
		out := exportedSite(t)
		require.NoError(t, change(out))
		want := countEntries(t, out)
		if err := Clear(out); err == nil {
			t.Errorf("%s: got no error, want a refusal", name)
		}
		if got := countEntries(t, out); got != want {
			t.Errorf("%s: got %d entries, want all %d", name, got, want)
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

func TestClearKeepsTheDirectoryAndFollowsNoLinkInIt(t *testing.T) {
	out := exportedSite(t)
	other := exportedSite(t)
	want := countEntries(t, other)
	require.NoError(t, os.Symlink(other, filepath.Join(out, runsDir, "link")))
	require.NoError(t, Clear(out))
	if got := countEntries(t, out); got != 0 {
		t.Errorf("got %d entries, want none", got)
	}
	if got := countEntries(t, other); got != want {
		t.Errorf("got %d entries behind the link, want %d", got, want)
	}
}
