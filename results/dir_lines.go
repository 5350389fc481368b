package results

import (
	"bytes"
	"errors"
	"io"
	"io/fs"

	"github.com/reckon-bench/reckon/reckon/check/answers"
)

// recordFiles are the files whose lines a summary counts.
var recordFiles = []string{
	EventsFile, OpsFile, PassesFile, ChangesFile, WatchesFile, answers.File, APIFile,
}

// CountLines returns the number of lines of each file of the run's record. It omits a file that cannot be read,
// and APIFile from the runs that have none.
func CountLines(dir *Dir) map[string]int {
	lines := map[string]int{}
	for _, name := range recordFiles {
		if n, ok := countLines(dir.Path(name)); ok && (n > 0 || name != APIFile) {
			lines[name] = n
		}
	}
	return lines
}

// countLines returns the number of whole lines in the file, and whether it could be read. A missing file has none.
func countLines(path string) (n int, ok bool) {
	f, err := OpenRegular(path)
	if err != nil {
		return 0, errors.Is(err, fs.ErrNotExist)
	}
	defer f.Close()
	for block := make([]byte, 64<<10); err == nil; {
		var size int
		size, err = f.Read(block)
		n += bytes.Count(block[:size], []byte{'\n'})
	}
	return n, err == io.EOF
}
