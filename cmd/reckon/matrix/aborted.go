package matrix

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// isAbortedStart reports whether dir is a directory with nothing but what a matrix writes before its first index.
func isAbortedStart(dir string) bool {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return false
	}
	for _, e := range entries {
		switch name := e.Name(); {
		case name == index.CellsDir || name == index.LogsDir:
			if inside, err := os.ReadDir(filepath.Join(dir, name)); err != nil || len(inside) > 0 {
				return false
			}
		case name == index.MatrixFile:
			if !isDirectory(filepath.Join(dir, index.LogsDir)) { // a matrix makes that first, so the file is the user's
				return false
			}
		case !strings.HasPrefix(name, ".new-"): // a file that was being written
			return false
		}
	}
	return true
}
