package files

import (
	"io/fs"
	"os"
	"path/filepath"
)

// Glob returns the paths below dir that match the pattern, in order. Unlike in filepath.Glob, the name of dir is no
// part of the pattern, so it may be "study [2]". A malformed pattern matches nothing.
func Glob(dir, pattern string) []string {
	paths, _ := fs.Glob(os.DirFS(filepath.Clean(dir)), pattern)
	for i, name := range paths {
		paths[i] = filepath.Join(dir, name)
	}
	return paths
}
