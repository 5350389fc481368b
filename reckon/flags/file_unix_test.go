//go:build unix

package flags

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A FIFO into which nobody writes is empty, and a device without an end is too long: neither keeps
// anybody waiting. A pipe with a writer is read to its end.
func TestReadFile(t *testing.T) {
	dir := t.TempDir()
	fifo := filepath.Join(dir, "fifo")
	plain := filepath.Join(dir, "plain")
	require.NoError(t, syscall.Mkfifo(fifo, 0o600))
	require.NoError(t, os.WriteFile(plain, []byte("0123456789"), 0o600))
	for _, c := range []struct {
		path, want, err string
	}{
		{fifo, "", ""}, {plain, "0123456789", ""}, {"/dev/zero", "", "longer than 10 bytes"}, {dir, "", "is a directory"},
		{filepath.Join(dir, "none"), "", "no such file or directory"},
	} {
		got, err := ReadFile(c.path, 10)
		assert.Equal(t, c.want, string(got), c.path)
		if assert.Equal(t, c.err == "", err == nil, c.path) {
			assert.False(t, err != nil && !strings.Contains(err.Error(), c.err),
				"%s: %q, %v; want %q, %q", c.path, got, err, c.want, c.err)
		}
	}
	r, w, err := os.Pipe()
	require.NoError(t, err)
	defer r.Close()
	go func() { w.WriteString("01234"); w.WriteString("56789"); w.Close() }()
	got, err := ReadFile(fmt.Sprintf("/dev/fd/%d", r.Fd()), 10)
	assert.Equal(t, "0123456789", string(got), "a pipe")
	assert.NoError(t, err, "a pipe")
}
