package disk

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A mirror shows a directory as a mounted backup does, with what such file systems lack.
type mirror struct {
	noSeek bool                   // lseek finds no holes
	unsaid func(string) bool      // names that no listing has, though they are found
	fails  func(path string) bool // listings that end with an error
	path   string                 // of what is shown
}

type mirrored struct {
	*fusefs.LoopbackNode
	m *mirror
}

func (m *mirrored) WrapChild(_ context.Context, child fusefs.InodeEmbedder) fusefs.InodeEmbedder {
	return &mirrored{child.(*fusefs.LoopbackNode), m.m}
}

func (m *mirrored) Lseek(_ context.Context, f fusefs.FileHandle, off uint64, whence uint32) (uint64, syscall.Errno) {
	if m.m.noSeek {
		return 0, unix.ENOSYS
	}
	return f.(fusefs.FileLseeker).Lseek(context.Background(), off, whence)
}

// OpendirHandle lists the directory.
func (m *mirrored) OpendirHandle(context.Context, uint32) (fusefs.FileHandle, uint32, syscall.Errno) {
	path := m.Path(m.Root())
	entries, err := os.ReadDir(filepath.Join(m.m.path, path))
	if err != nil {
		return nil, 0, fusefs.ToErrno(err)
	}
	l := &listed{}
	for _, e := range entries {
		if m.m.unsaid == nil || !m.m.unsaid(filepath.Join(path, e.Name())) {
			l.entries = append(l.entries, fuse.DirEntry{Name: e.Name(), Off: uint64(len(l.entries) + 1)})
		}
	}
	if m.m.fails != nil && m.m.fails(path) {
		l.entries = l.entries[:len(l.entries)/2]
		l.end = unix.EIO
	}
	return l, 0, 0
}

// A listed directory is open.
type listed struct {
	entries []fuse.DirEntry
	end     syscall.Errno
}

func (l *listed) Readdirent(context.Context) (*fuse.DirEntry, syscall.Errno) {
	if len(l.entries) == 0 {
		return nil, l.end
	}
	e := l.entries[0]
	l.entries = l.entries[1:]
	return &e, 0
}

// show mounts the mirror of the directory.
func (m *mirror) show(t *testing.T, dir string) string {
	t.Helper()
	m.path = dir
	root, err := fusefs.NewLoopbackRoot(dir)
	require.NoError(t, err)
	at := t.TempDir()
	o := &fusefs.Options{DirectMount: true}
	s, err := fusefs.Mount(at, &mirrored{root.(*fusefs.LoopbackNode), m}, o)
	if err != nil {
		testenv.Skip(t, "a mount through /dev/fuse: ", err)
	}
	testenv.UnmountFUSE(t, s)
	return at
}

// A sound tree is sound where the file system cannot say where its holes are, and says that holes were not
// verified. Where it can, holes that were written out are found, be they all.
func TestHolesWhereNoneAreReported(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	const unsaid = "holes (this file system reports none)"
	want := s.v.Totals()
	r := verify(t, (&mirror{noSeek: true}).show(t, s.dir), s.v)
	if assert.True(t, r.OK(), "%d of %d files are right; skipped %q; %v", r.Files, want.Files, r.Skipped, r.Damage) {
		assert.Equal(t, want.Files, r.Files,
			"%d of %d files are right; skipped %q; %v", r.Files, want.Files, r.Skipped, r.Damage)
		assert.Contains(t, r.Skipped, unsaid,
			"%d of %d files are right; skipped %q; %v", r.Files, want.Files, r.Skipped, r.Damage)
	}
	const cached = "contents on the device (the file system's server may have a cache of its own)"
	r = verify(t, (&mirror{}).show(t, s.dir), s.v)
	if assert.True(t, r.OK(), "skipped %q; %v", r.Skipped, r.Damage) {
		assert.True(t, slices.Equal(r.Skipped, append(skippedChecks(s.v.Tree(), options()), cached)),
			"skipped %q; %v", r.Skipped, r.Damage)
	}
	planted := plantHole(s)[0]
	check := func(r *damage.Report) {
		t.Helper()
		if assert.Len(t, r.Damage, 1) {
			assert.True(t, r.Damage[0] == planted,
				"%d of %d files are right; skipped %q; %v, want %v", r.Files, want.Files, r.Skipped, r.Damage, planted)
			assert.Equal(t, want.Files-1, r.Files)
			assert.NotContains(t, r.Skipped, unsaid)
		}
	}
	check(verify(t, s.dir, s.v))
	check(verify(t, (&mirror{}).show(t, s.dir), s.v))
	full := filepath.Join(t.TempDir(), "full")
	out, err := exec.Command("cp", "-a", "--sparse=never", s.dir, full).CombinedOutput()
	require.NoError(t, err, "%s", out)
	r = verify(t, full, s.v)
	other := func(d damage.Damage) bool { return d.Kind != damage.Hole || !strings.Contains(d.What, "zeros") }
	if assert.GreaterOrEqual(t, len(r.Damage), 5, "a copy without holes") {
		assert.False(t, slices.ContainsFunc(r.Damage, other), "a copy without holes: %v", r.Damage)
	}
}

// A name that its directory does not list is found, though it can be opened, and so is a listing that fails.
func TestListingsAreVerified(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	_, file := s.pick(20, s.plain)
	_, broken := s.pick(3, s.plain)
	_, dir := s.pick(2, func(e tree.Entry) bool { return e.Kind == tree.Directory })
	s.silently(broken, func(f *os.File) { s.write(f, []byte("wrong"), 100) })
	gone := []string{file, broken, dir}
	m := &mirror{unsaid: func(path string) bool { return slices.Contains(gone, path) }}
	r := verify(t, m.show(t, s.dir), s.v)
	for _, path := range gone {
		want := damage.Damage{Path: path, Kind: damage.Missing, What: "is there, but its directory does not list it"}
		if !slices.Contains(r.Damage, want) {
			t.Errorf("%s is not listed: %v", path, r.Damage)
		}
	}
	if want := s.v.Totals(); len(r.Damage) != 4 || r.Files != want.Files-2 || r.Directories != want.Directories-1 {
		t.Errorf("%d files and %d directories of %+v are right; %v", r.Files, r.Directories, want, r.Damage)
	}
	s.silently(broken, func(f *os.File) {
		e, _ := s.v.Resolve(broken)
		s.write(f, s.bytes(e, 2, 100, 5), 100)
	})
	m = &mirror{fails: func(path string) bool { return path == dir }}
	r = verify(t, m.show(t, s.dir), s.v)
	want := damage.Damage{Path: dir, Kind: damage.Failed, What: "list: input/output error"}
	if assert.Len(t, r.Damage, 1, "the listing of %s fails", dir) {
		assert.True(t, r.Damage[0] == want, "the listing of %s fails: %v", dir, r.Damage)
	}
}
