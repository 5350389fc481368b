package matrix

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results/matrix/index"
)

// abortedStart returns what a matrix left that was killed before it wrote its first index: the entries of dir, and
// then dir itself. It returns nil if dir holds anything else, or cannot be read.
func abortedStart(dir string) (paths []string) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil
	}
	for _, e := range slices.Backward(entries) { // the file goes first, so that a second kill leaves such a start too
		path := filepath.Join(dir, e.Name())
		switch name := e.Name(); {
		case name == index.CellsDir || name == index.LogsDir:
			if inside, err := os.ReadDir(path); err != nil || len(inside) > 0 {
				return nil
			}
		case name == index.MatrixFile:
			if !isDirectory(filepath.Join(dir, index.LogsDir)) { // a matrix makes that first, so the file is the user's
				return nil
			}
		case !strings.HasPrefix(name, ".new-"): // a file that was being written
			return nil
		}
		paths = append(paths, path)
	}
	return append(paths, dir)
}
