package repository_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A link in the installed manual leads to an installed file, or to the address of one in the repository.
func TestInstalledManualHasNoDeadLinks(t *testing.T) {
	dir := t.TempDir()
	const install = `cp -R LICENSE README.md CHANGELOG.md docs examples "$1" && scripts/release/link-to-repository "$1"`
	out, err := exec.Command("sh", "-c", install, "sh", dir).CombinedOutput()
	require.NoError(t, err, "%s", out)
	links := regexp.MustCompile(`\]\(([^)# ]+)[#)]`)
	rewritten := 0
	err = filepath.WalkDir(dir, func(page string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(page) != ".md" {
			return err
		}
		text, err := os.ReadFile(page)
		for _, link := range links.FindAllStringSubmatch(string(text), -1) {
			target, isInRepository := strings.CutPrefix(link[1], "https://"+module+"/blob/main/")
			switch {
			case isInRepository:
				rewritten++
			case strings.Contains(target, ":"):
				continue
			default:
				target = filepath.Join(filepath.Dir(page), target)
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s links to %s: %v", strings.TrimPrefix(page, dir), link[1], err)
			}
		}
		return err
	})
	assert.NoError(t, err)
	assert.NotZero(t, rewritten)
}
