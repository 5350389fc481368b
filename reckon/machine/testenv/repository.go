package testenv

import (
	"os"
	"path/filepath"
	"sync"
)

// startDir is the directory of the package under test. A test may leave it.
var startDir, _ = os.Getwd() // without it, no root is found

var root = sync.OnceValue(func() string {
	for dir := startDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return ""
})

// Path returns the absolute path of a file of the repository, given its path from the root. A test binary that runs
// outside the repository gets the path as it was given.
func Path(fromRoot ...string) string {
	return filepath.Join(append([]string{root()}, fromRoot...)...)
}
