package repository_test

import (
	"io"
	"os"
	"os/exec"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/mod/modfile"
	"golang.org/x/mod/zip"
)

// A file is one of the module's, by its path from the root.
type file string

func (f file) Path() string                 { return string(f) }
func (f file) Lstat() (os.FileInfo, error)  { return os.Lstat(string(f)) }
func (f file) Open() (io.ReadCloser, error) { return os.Open(string(f)) }

// go install MODULE/cmd/reckon@VERSION refuses a module that replaces or excludes others, and one
// with files that cannot be in a module: names that differ only in case, or odd characters.
func TestGoInstallTakesTheModule(t *testing.T) {
	text, err := os.ReadFile("go.mod")
	require.NoError(t, err)
	mod, err := modfile.Parse("go.mod", text, nil)
	require.NoError(t, err)
	if len(mod.Replace)+len(mod.Exclude) > 0 {
		t.Error("go.mod has replace or exclude directives")
	}
	var files []zip.File
	for _, path := range tracked(t) {
		if _, err := os.Lstat(path); err == nil { // else deleted, and not committed yet
			files = append(files, file(path))
		}
	}
	if checked, err := zip.CheckFiles(files); err != nil {
		t.Errorf("%v; of %d files %d are valid", err, len(files), len(checked.Valid))
	}
}

// The path of sudo may lack Go, and git would leave an index that belongs to root.
func TestMakeInstallNeedsNeitherGoNorGit(t *testing.T) {
	tools := stubs(t, map[string]string{"git": "echo unwanted git >&2"})
	cmd := exec.Command("make", "--dry-run", "install", "GO=unwanted-go")
	cmd.Env = []string{"PATH=" + tools + ":" + os.Getenv("PATH")}
	out, err := cmd.CombinedOutput()
	assert.NoError(t, err)
	assert.NotContains(t, string(out), "unwanted")
	assert.Contains(t, string(out), "scripts/install")
}

// TestDocsInstallReckonToRunIt: go run turns the exit statuses 3 and 4 into 1, so no page has people use it; the README
// says how to install reckon from a clone, and where that puts it. Nothing is published at the module's address.
func TestDocsInstallReckonToRunIt(t *testing.T) {
	wrong := regexp.MustCompile("go run (?:-\\S+ )*(?:\\./|" + regexp.QuoteMeta(module) + "/)cmd/reckon\\b|go (?:run|install) (?:-\\S+ )*" + regexp.QuoteMeta(module) + "/cmd/reckon@")
	for _, name := range tracked(t) {
		if path.Ext(name) != ".md" {
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			continue // deleted, and not committed yet
		}
		if found := wrong.FindString(string(text)); found != "" {
			t.Errorf("%s: %s, want go install ./cmd/reckon in a clone", name, found)
		}
		if name != "README.md" {
			continue
		}
		_, after, _ := strings.Cut(string(text), "`CGO_ENABLED=0 go install ./cmd/reckon`")
		if line, _, _ := strings.Cut(after, "\n"); !strings.Contains(line, "$(go env GOPATH)/bin") {
			t.Errorf("%s does not say where go install puts the program", name)
		}
	}
}
