package flags

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// OpenFile opens a file that a user named. It may be a pipe, such as the shell's <(command). A FIFO without a writer
// does not block. Errors omit the path, also those of reading, because the flag's error has it. The error for a missing
// example says where the examples are.
func OpenFile(path string) (io.ReadCloser, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0) // a FIFO without a writer is empty
	if errors.Is(err, os.ErrNotExist) && strings.HasPrefix(filepath.ToSlash(filepath.Clean(path)), "examples/") {
		return nil, fmt.Errorf("%w; the examples are at %s", withoutPath(err), human.ExamplesPage)
	}
	if err != nil {
		return nil, withoutPath(err)
	}
	NoteOpened(path)
	return pathlessFile{f}, nil
}

// A pathlessFile leaves its path out of the errors of Read.
type pathlessFile struct{ io.ReadCloser }

func (f pathlessFile) Read(b []byte) (int, error) {
	n, err := f.ReadCloser.Read(b)
	return n, withoutPath(err)
}

// ReadFile reads a file as OpenFile opens it. Reading more than limit bytes, as from /dev/zero, is an error.
func ReadFile(path string, limit int64) ([]byte, error) {
	f, err := OpenFile(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err != nil {
		return nil, err
	}
	if int64(len(text)) > limit {
		return nil, fmt.Errorf("longer than %d bytes", limit)
	}
	return text, nil
}

func withoutPath(err error) error {
	if p, ok := errors.AsType[*os.PathError](err); ok {
		return p.Err
	}
	return err
}
