package directory

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// nextData returns the first offset from at on that may hold data, or size if only a hole follows.
func nextData(f *os.File, at, size int64) int64 {
	next, err := f.Seek(at, unix.SEEK_DATA)
	switch {
	case errors.Is(err, unix.ENXIO):
		return size
	case err != nil: // the file system does not report holes
		return at
	}
	return next
}
