package disk

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// overwrite writes the bytes from the file's start, and leaves its size and its holes.
func (s *scene) overwrite(f *os.File, e tree.Entry, b []byte) {
	s.t.Helper()
	v, err := s.v.File(e)
	require.NoError(s.t, err)
	v.Segments(func(off, n int64, hole bool) bool {
		if end := min(off+n, int64(len(b))); !hole && off < end {
			s.write(f, b[off:end], off)
		}
		return true
	})
}

// loseBytes makes of a complete tree one whose generation was being written when the power failed: each file
// that it wrote has its size and time, and other bytes.
func loseBytes(t *testing.T, dir string, v *tree.View, old int, lost func(e tree.Entry) []byte) {
	t.Helper()
	files := 0
	s := &scene{t: t, dir: dir, v: v}
	err := fs.WalkDir(v.FS(), ".", func(path string, _ fs.DirEntry, err error) error {
		e, ok := v.Resolve(path)
		if err != nil || !ok || e.Kind != tree.File || !v.First(e) || !v.Changed(e) || v.Size(e) == 0 {
			return err
		}
		if b := lost(e); b != nil {
			files++
			s.silently(path, func(f *os.File) { s.overwrite(f, e, b) })
		}
		return nil
	})
	l, read := ReadLabel(dir)
	l.Generation, l.Writing = old, v.Generation()
	require.NoError(t, errors.Join(err, read, l.write(dir)))
	require.GreaterOrEqual(t, files, 5, "%d files have lost bytes", files)
	require.False(t, verify(t, dir, v).OK(), "%d files have lost bytes", files)
}

// What a call wrote before the power failed may have lost its bytes and kept its time; the repeated call writes
// it again, and does not call that complete.
func TestCallsGoOnAfterPowerFailures(t *testing.T) {
	t.Parallel()
	s := spec()
	first := view(t, s, 0)
	next := view(t, s, 1)
	dir := generate(t, first)
	loseBytes(t, dir, first, noGeneration, func(e tree.Entry) []byte { return make([]byte, first.Size(e)) })
	require.NoError(t, Generate(context.Background(), dir, first, options()))
	right(t, dir, first)
	_, err := Advance(context.Background(), dir, options())
	require.NoError(t, err)
	loseBytes(t, dir, next, 0, func(e tree.Entry) []byte {
		if !first.Has(e) {
			return nil
		}
		f, err := first.File(e)
		require.NoError(t, err)
		b := make([]byte, f.Size())
		_, err = f.ReadAt(b, 0)
		require.NoError(t, err)
		return b
	})
	_, err = Advance(context.Background(), dir, options())
	require.NoError(t, err)
	right(t, dir, next)
}

// A tree that was reported as complete is complete when the power fails right then. The copy of the device
// has what a power cut leaves: everything that was flushed.
func TestCompleteTreesOutlastPowerFailures(t *testing.T) {
	dir := t.TempDir()
	run := func(args ...string) error {
		cmd := exec.Command(args[0], args[1:]...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if err != nil {
			return errors.Join(err, errors.New(string(out)))
		}
		return nil
	}
	t.Cleanup(func() {
		for _, at := range []string{"left", "mnt"} { // one may not have been mounted
			_ = unix.Unmount(filepath.Join(dir, at), 0)
		}
	})
	for _, args := range [][]string{
		{"truncate", "-s", "64M", "disk"}, {"mkfs.ext4", "-q", "disk"}, {"mkdir", "mnt", "left"},
		{"mount", "-o", "loop,commit=300", "disk", "mnt"},
	} {
		if err := run(args...); err != nil {
			testenv.Skip(t, "root, loop devices or ext4: ", err)
		}
	}
	live := filepath.Join(dir, "mnt/tree")
	left := filepath.Join(dir, "left")
	s := spec()
	for g := range 2 {
		var err error
		if g == 0 {
			err = Generate(t.Context(), live, view(t, s, 0), options())
		} else {
			_, err = Advance(t.Context(), live, options())
		}
		require.NoError(t, err)
		// Each copy is a new file. A mount namespace that another test has created may keep the previous copy mounted,
		// and mount would then reuse its loop device and its cached inodes.
		image := "copy" + strconv.Itoa(g)
		err = errors.Join(run("cp", "--sparse=always", "disk", image), run("mount", "-o", "loop", image, "left"))
		require.NoError(t, err)
		l, err := ReadLabel(filepath.Join(left, "tree"))
		assert.NoError(t, err, "generation %d was complete before the power failed; its label", g)
		assert.Equal(t, g, l.Generation, "generation %d was complete before the power failed; its label", g)
		assert.Equal(t, noGeneration, l.Writing, "generation %d was complete before the power failed; its label", g)
		if r, err := Verify(t.Context(), filepath.Join(left, "tree"), view(t, s, g), options()); err != nil || !r.OK() {
			t.Errorf("generation %d: %v, %v", g, r.Damage[:min(3, len(r.Damage))], err)
		}
		require.NoError(t, unix.Unmount(left, 0))
	}
}
