package mount

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A handle is how a server of NFS names a file.
type handle struct {
	path string
	h    unix.FileHandle
	want []byte // of a file
}

func handleOf(t *testing.T, path string) handle {
	t.Helper()
	h, _, err := unix.NameToHandleAt(unix.AT_FDCWD, path, 0)
	require.NoError(t, err, path)
	x := handle{path: path, h: h}
	if info, err := os.Lstat(path); err != nil {
		t.Fatal(err)
	} else if info.Mode().IsRegular() {
		x.want, err = os.ReadFile(path)
		require.NoError(t, err)
	}
	return x
}

// open opens what the handle names in the file system at dir.
func (h handle) open(t *testing.T, dir string) (int, error) {
	t.Helper()
	at, err := unix.Open(dir, unix.O_RDONLY|unix.O_DIRECTORY, 0)
	require.NoError(t, err)
	defer unix.Close(at)
	fd, err := unix.OpenByHandleAt(at, h.h, unix.O_RDONLY)
	if errors.Is(err, unix.EPERM) {
		t.Skip("to open files by handles wants root outside of user namespaces")
	}
	return fd, err
}

// opens wants the handle to name what it did.
func (h handle) opens(t *testing.T, dir string) {
	t.Helper()
	fd, err := h.open(t, dir)
	if err != nil {
		t.Errorf("%s: %v", h.path, err)
		return
	}
	f := os.NewFile(uintptr(fd), h.path)
	defer f.Close()
	if h.want == nil {
		names, err := f.Readdirnames(-1)
		assert.NoError(t, err, "%s has %d names, %v", h.path, len(names), err)
		assert.NotEmpty(t, names, "%s has %d names, %v", h.path, len(names), err)
		return
	}
	got, err := io.ReadAll(f)
	assert.NoError(t, err, "%s: %d bytes, which are others than the %d before; %v", h.path, len(got), len(h.want), err)
	assert.True(t, bytes.Equal(got, h.want),
		"%s: %d bytes, which are others than the %d before; %v", h.path, len(got), len(h.want), err)
}

// A server of NFS keeps handles when the kernel has forgotten what they name, and when it is mounted
// again; only what was restored is gone then.
func TestHandlesStayValid(t *testing.T) {
	s := newScene(t, expect.Options{RecordOnly: true})
	var all []handle
	deep := tree.Root // the directory in which the last file is
	for d := range uint64(s.views[1].Totals().Directories + 1) {
		for e := range s.views[1].Entries(d) {
			if e.Kind == tree.File {
				deep = e
			}
		}
	}
	path := s.at("gen1", s.views[1].Path(deep))
	all = append(all, handleOf(t, path), handleOf(t, filepath.Dir(path)), handleOf(t, s.at("gen1")), handleOf(t, s.dir))
	restored := restoreOne(t, s)
	gone := []handle{handleOf(t, restored), handleOf(t, filepath.Dir(restored))}
	// To mount it again with the same options has the kernel forget all names, and so the nodes.
	require.NoError(t, unix.Mount("", s.dir, "", unix.MS_REMOUNT|unix.MS_NOSUID|unix.MS_NODEV, ""))
	for _, h := range append(all, gone...) {
		h.opens(t, s.dir)
	}
	again := newScene(t, expect.Options{})
	for _, h := range all {
		h.opens(t, again.dir)
	}
	restoreOne(t, again) // with the same numbers, but it is not what the handles name
	for _, h := range gone {
		if _, err := h.open(t, again.dir); !errors.Is(err, unix.ESTALE) {
			t.Errorf("%s, restored in another mount: %v", h.path, err)
		}
	}
}

// restoreOne makes a directory and a file in it.
func restoreOne(t *testing.T, s *scene) (path string) {
	t.Helper()
	path = s.at("restore1", "a", "b")
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	require.NoError(t, os.WriteFile(path, []byte("restored"), 0o644))
	return path
}
