package files

import (
	"errors"
	"os"
	"syscall"
)

// nextData returns the first offset from at on that may hold data, or size if only a hole follows.
func nextData(f *os.File, at, size int64) int64 {
	const seekData = 3 // SEEK_DATA; pure packages import this one, so it does without x/sys
	next, err := f.Seek(at, seekData)
	switch {
	case errors.Is(err, syscall.ENXIO):
		return size
	case err != nil: // the file system does not report holes
		return at
	}
	return next
}
