package repository_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// climb matches a string that begins with "..", and captures the steps up and the name after them.
var climb = regexp.MustCompile(`"(\.\.(?:/\.\.)*)(?:/([\w.]*)[^"]*)?"`)

// A path that counts its way up to the root breaks when its package moves.
func TestTestsFindTheRootInOneWay(t *testing.T) {
	t.Parallel()
	for _, file := range tracked(t) {
		_, notAModule := os.Stat(filepath.Join(filepath.Dir(file), "go.mod")) // which cannot import testenv
		if !strings.HasSuffix(file, "_test.go") || notAModule == nil {
			continue
		}
		text, _ := os.ReadFile(file) // it may be deleted, and not committed yet
		for _, m := range climb.FindAllStringSubmatch(string(text), -1) {
			steps := strings.Count(m[1], "..")
			_, err := os.Stat(m[2])
			namesTheRoot := err == nil || (m[2] == "" && steps > 1)
			if steps == strings.Count(file, "/") && namesTheRoot {
				t.Errorf("%s: got %s, want testenv.Path", file, m[0])
			}
		}
	}
}
