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

// ReadFile reads a file that a user named. It may be a pipe, such as the shell's <(command). A FIFO without a writer
// does not block. Reading more than limit bytes, as from /dev/zero, is an error. Errors omit the path, because the
// flag's error has it. The error for a missing example says where the examples are.
func ReadFile(path string, limit int64) ([]byte, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0) // a FIFO without a writer is empty
	if errors.Is(err, os.ErrNotExist) && strings.HasPrefix(filepath.ToSlash(filepath.Clean(path)), "examples/") {
		return nil, fmt.Errorf("%w; the examples are at %s", withoutPath(err), human.ExamplesPage)
	}
	if err != nil {
		return nil, withoutPath(err)
	}
	defer f.Close()
	NoteOpened(path)
	text, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err != nil {
		return nil, withoutPath(err)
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
