package repository_test

import (
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

// archives matches the host names of package archives and registries. A machine's own package
// manager knows which archive it is to use, often a mirror, so the repository names none. The names
// stand here in parts, because this file is searched too.
var archives = func() *regexp.Regexp {
	var names []string
	for _, labels := range [][]string{
		{"debian", "org"},
		{"ubuntu", "com"},
		{"alpinelinux", "org"},
		{"archlinux", "org"},
		{"fedoraproject", "org"},
		{"proxy", "golang", "org"},
		{"sum", "golang", "org"},
		{"pypi", "org"},
		{"pythonhosted", "org"},
		{"npmjs", "(?:com|org)"},
		{"rubygems", "org"},
		{"crates", "io"},
	} {
		names = append(names, strings.Join(labels, `\.`))
	}
	return regexp.MustCompile(`(?i)\b(?:[a-z0-9-]+\.)*(?:` + strings.Join(names, "|") + `)\b`)
}()

// archiveDomains has the last label of each of those names. It lets a search pass over most lines quickly.
var archiveDomains = regexp.MustCompile(`\.(?i:org|com|io)\b`)

// tracked returns the files that git tracks, as paths from the module's root. In a source archive, they are the
// files that it would not ignore.
func tracked(t *testing.T) []string {
	t.Helper()
	if _, err := os.Stat(".git"); err != nil {
		return filesNotIgnored(t, os.DirFS("."))
	}
	// A checkout may belong to somebody else than who tests it, as under sudo.
	out, err := exec.Command("git", "-c", "safe.directory=*", "ls-files", "-z").Output()
	require.NoError(t, err, "list the tracked files")
	files := strings.FieldsFunc(string(out), func(r rune) bool { return r == 0 })
	if len(files) == 0 {
		t.Fatal("git tracks no file here")
	}
	return files
}

// filesNotIgnored understands the patterns of the root's .gitignore: names, and paths from the root.
func filesNotIgnored(t *testing.T, tree fs.FS) (files []string) {
	t.Helper()
	patterns, err := fs.ReadFile(tree, ".gitignore")
	require.NoError(t, err)
	err = fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		isIgnored := slices.ContainsFunc(strings.Fields(string(patterns)), func(pattern string) bool {
			matchesName, _ := path.Match(pattern, path.Base(name))
			return matchesName || strings.TrimSuffix(pattern, "/") == "/"+name
		})
		switch {
		case err != nil:
			return err
		case isIgnored && d.IsDir():
			return fs.SkipDir
		case !isIgnored && !d.IsDir():
			files = append(files, name)
		}
		return nil
	})
	require.NoError(t, err)
	return files
}

func TestFilesOfASourceArchive(t *testing.T) {
	got := filesNotIgnored(t, fstest.MapFS{
		".gitignore": {Data: []byte("/runs/\n*.test\n")}, "runs/a": {}, "x/runs/a": {}, "x/a.test": {},
	})
	if want := []string{".gitignore", "x/runs/a"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNoArchiveIsNamed(t *testing.T) {
	for _, name := range tracked(t) {
		content, err := os.ReadFile(name)
		if os.IsNotExist(err) {
			continue // deleted, and not committed yet
		}
		if err != nil {
			t.Error(err)
		}
		for i, line := range bytes.Split(content, []byte("\n")) {
			if !archiveDomains.Match(line) {
				continue
			}
			if host := archives.Find(line); host != nil {
				t.Errorf("%s:%d names the package archive %s: let the package manager say which it uses", name, i+1, host)
			}
		}
	}
}

func TestArchivesAreRecognised(t *testing.T) {
	dot := func(labels ...string) string { return strings.Join(labels, ".") }
	for text, want := range map[string]string{
		"http://" + dot("deb", "debian", "org") + "/debian":                dot("deb", "debian", "org"),
		"deb http://" + dot("Archive", "Ubuntu", "com") + " noble":         dot("Archive", "Ubuntu", "com"),
		"GOPROXY=https://" + dot("proxy", "golang", "org") + ",direct":     dot("proxy", "golang", "org"),
		"registry=https://" + dot("registry", "npmjs", "org") + "/package": dot("registry", "npmjs", "org"),
		dot("golang", "org") + "/x/sys":                                    "",
		"container: debian:trixie":                                         "",
		dot("notdebian", "org"):                                            "",
	} {
		if got := archives.FindString(text); got != want {
			t.Errorf("in %q found %q, want %q", text, got, want)
		}
	}
}
