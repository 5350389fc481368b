package disk

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// hole returns the blocks of a hole of the entry.
func (s *scene) hole(e tree.Entry) (lo, n int64) {
	f, err := s.v.File(e)
	require.NoError(s.t, err)
	f.Segments(func(off, size int64, hole bool) bool {
		if start, end := (off+4095)/4096*4096, (off+size)/4096*4096; hole && end > start {
			lo = start
			n = end - start
		}
		return n == 0
	})
	return lo, n
}

func plantHole(s *scene) []damage.Damage {
	if ok, err := reportsHoles(s.t.TempDir()); err != nil {
		s.t.Fatal(err)
	} else if !ok {
		s.t.Skip("this file system reports no holes")
	}
	e, path := s.pick(0, func(e tree.Entry) bool {
		if !s.plain(e) {
			return false
		}
		_, n := s.hole(e)
		return n > 20000
	})
	lo, _ := s.hole(e)
	s.silently(path, func(f *os.File) { s.write(f, make([]byte, 8192), lo+4096) })
	return []damage.Damage{{Path: path, Kind: damage.Hole, Off: lo + 4096, Len: 8192, What: "zeros are written out, want a hole"}}
}

func plantPunch(s *scene) []damage.Damage {
	e, path := s.pick(2, s.solid(20000))
	at := (s.data(e, 20000) + 4095) / 4096 * 4096
	b := s.bytes(e, 2, at, 8192)
	s.silently(path, func(f *os.File) {
		if err := unix.Fallocate(int(f.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, at, 8192); err != nil {
			s.t.Skipf("this file system punches no holes: %v", err)
		}
	})
	off, n := differing(make([]byte, 8192), b, at)
	return content(path, off, n, "zeros where data should be")
}

// second is a further name of a file that has several.
func (s *scene) second(e tree.Entry) bool { return e.Kind == tree.File && !s.v.First(e) }

// replace puts something else in place of a name.
func (s *scene) replace(path string, with func(full string) error) {
	s.t.Helper()
	require.NoError(s.t, os.Remove(s.full(path)))
	require.NoError(s.t, with(s.full(path)))
}

// plantLink makes a file of its own of a further name; it is right in all else.
func plantLink(s *scene) []damage.Damage {
	e, path := s.pick(0, s.second)
	var st unix.Stat_t
	require.NoError(s.t, unix.Stat(s.full(path), &st))
	firstPath := ""
	for f := range s.v.Names(uint32(e.Number)) {
		firstPath = s.v.Path(f)
		break
	}
	s.replace(path, func(full string) error { return os.Link(s.full(firstPath), full+".keep") })
	require.NoError(s.t, os.Remove(s.full(path)+".keep"))
	in := &sharedDir{fd: unix.AT_FDCWD, path: "."}
	w := &writer{label: Label{Owners: !options().NoOwners, Xattrs: true, Holes: true}, new: s.v}
	f, err := s.v.File(e)
	require.NoError(s.t, err)
	at := e
	at.Name = s.full(path)
	require.NoError(s.t, w.rewrite(make([]byte, bufferSize), in, at, f, s.v.Attributes(e)))
	return []damage.Damage{
		{Path: path, Kind: damage.Link, What: fmt.Sprintf("is a file of its own, want another name of %q", firstPath)},
		{Path: firstPath, Kind: damage.Link, What: fmt.Sprintf("has %d names, want %d", s.v.Links(e)-1, s.v.Links(e))},
	}
}

// plantRelink gives a file a name too many.
func plantRelink(s *scene) []damage.Damage {
	_, path := s.pick(2, s.plain)
	require.NoError(s.t, os.Link(s.full(path), s.full("more")))
	return []damage.Damage{
		{Path: "more", Kind: damage.Extra, What: "should not be there"},
		{Path: path, Kind: damage.Link, What: fmt.Sprintf("has 2 names, want 1: %q", path)},
	}
}

func plantTruncated(s *scene) []damage.Damage {
	e, path := s.pick(1, s.plain)
	s.silently(path, func(f *os.File) {
		require.NoError(s.t, f.Truncate(s.v.Size(e)-777))
	})
	return []damage.Damage{{Path: path, Kind: damage.Size, What: fmt.Sprintf("truncated: has %d bytes, want %d", s.v.Size(e)-777, s.v.Size(e))}}
}

func plantLong(s *scene) []damage.Damage {
	e, path := s.pick(1, s.plain)
	s.silently(path, func(f *os.File) { s.write(f, []byte("more"), s.v.Size(e)) })
	return []damage.Damage{{Path: path, Kind: damage.Size, What: fmt.Sprintf("too long: has %d bytes, want %d", s.v.Size(e)+4, s.v.Size(e))}}
}

func plantAttributes(s *scene) []damage.Damage {
	e, path := s.pick(1, s.plain)
	a := s.v.Attributes(e)
	require.NoError(s.t, os.Chmod(s.full(path), os.FileMode(a.Mode^0o001)))
	want := []damage.Damage{{Path: path, Kind: damage.Mode, What: fmt.Sprintf("is %04o, want %04o", a.Mode^0o001, a.Mode)}}
	_, path = s.pick(2, s.plain)
	info, err := os.Stat(s.full(path))
	require.NoError(s.t, err)
	require.NoError(s.t, os.Chtimes(s.full(path), info.ModTime(), info.ModTime().Add(1)))
	want = append(want, damage.Damage{Path: path, Kind: damage.Time, What: info.ModTime().UTC().Format("is 2006-01-02T15:04:05") + ".000000001Z, want "})
	if os.Geteuid() == 0 {
		e, path := s.pick(3, s.plain)
		a := s.v.Attributes(e)
		require.NoError(s.t, os.Chown(s.full(path), int(a.UID)+1, int(a.GID)))
		want = append(want, damage.Damage{Path: path, Kind: damage.Owner, What: fmt.Sprintf("is %d:%d, want %d:%d", a.UID+1, a.GID, a.UID, a.GID)})
	}
	return want
}

func plantXattr(s *scene) []damage.Damage {
	_, path := s.pick(0, func(e tree.Entry) bool {
		return s.plain(e) && len(s.v.Attributes(e).Xattrs) > 0
	})
	require.NoError(s.t, unix.Setxattr(s.full(path), "user.reckon.serial", []byte("another"), 0))
	require.NoError(s.t, unix.Removexattr(s.full(path), "user.reckon.kind"))
	return []damage.Damage{{Path: path, Kind: damage.Xattr, What: `user.reckon.serial is "another", want`}, {Path: path, Kind: damage.Xattr, What: "user.reckon.kind: no data available"}}
}

func plantMissing(s *scene) []damage.Damage {
	_, path := s.pick(4, s.plain)
	require.NoError(s.t, os.Remove(s.full(path)))
	return []damage.Damage{{Path: path, Kind: damage.Missing, What: "is not there"}}
}

// names returns the paths of a file that has at least three names.
func (s *scene) names() (e tree.Entry, all []string) {
	e, _ = s.pick(0, func(e tree.Entry) bool { return s.v.First(e) && s.v.Links(e) >= 3 && s.v.Size(e) > 1000 })
	for n := range s.v.Names(uint32(e.Number)) {
		all = append(all, s.v.Path(n))
	}
	return e, all
}

// plantMissingName removes a name of a file that has others, and changes a byte: both are found once.
func plantMissingName(first bool) func(*scene) []damage.Damage {
	return func(s *scene) []damage.Damage {
		e, names := s.names()
		at := s.data(e, 10)
		b := s.bytes(e, 2, at, 1)
		s.silently(names[0], func(f *os.File) { s.write(f, []byte{b[0] ^ 1}, at) })
		gone := names[1]
		through := names[0]
		if first {
			gone = names[0]
			through = names[1]
		}
		require.NoError(s.t, os.Remove(s.full(gone)))
		return append(content(through, at, 1, "1 bit flipped"), damage.Damage{Path: gone, Kind: damage.Missing, What: "is not there"})
	}
}

// plantOtherFirst puts a copy in place of a file's first name: the others are still one file.
func plantOtherFirst(s *scene) (want []damage.Damage) {
	e, names := s.names()
	full := s.full(names[0])
	out, err := exec.Command("cp", "-a", "--sparse=always", full, full+".copy").CombinedOutput()
	require.NoError(s.t, err, "%s", out)
	require.NoError(s.t, os.Rename(full+".copy", full))
	for _, name := range names[1:] {
		want = append(want, damage.Damage{Path: name, Kind: damage.Link, What: fmt.Sprintf("is another file, want another name of %q", names[0])})
	}
	return append(want, damage.Damage{Path: names[0], Kind: damage.Link, What: fmt.Sprintf("has 1 names, want %d", s.v.Links(e))})
}

func plantExtra(s *scene) []damage.Damage {
	for _, name := range []string{"notes", "two\nlines"} {
		require.NoError(s.t, os.WriteFile(s.full(name), nil, 0o644))
	}
	if d := (damage.Damage{Path: "two\nlines", Kind: damage.Extra, What: "x"}); strings.Contains(d.String(), "\n") {
		s.t.Errorf("%q is two lines", d.String())
	}
	return []damage.Damage{{Path: "notes", Kind: damage.Extra, What: "should not be there"}, {Path: "two\nlines", Kind: damage.Extra, What: "should not be there"}}
}

// plantSurvivor leaves a name that a generation has removed.
func plantSurvivor(s *scene) []damage.Damage {
	old, err := s.v.Tree().At(0)
	require.NoError(s.t, err)
	for d := range uint64(old.Totals().Directories + 1) {
		for e := range old.Entries(d) {
			if s.v.Has(e) {
				continue
			}
			require.NoError(s.t, os.WriteFile(s.full(old.Path(e)), nil, 0o644))
			last := 0
			if v, _ := s.v.Tree().At(1); v.Has(e) {
				last = 1
			}
			return []damage.Damage{{Path: old.Path(e), Kind: damage.Extra, What: fmt.Sprintf("it belongs to generation %d", last)}}
		}
	}
	s.t.Fatal("no name has gone by generation 2")
	return nil
}

func plantTarget(s *scene) []damage.Damage {
	e, path := s.pick(0, func(e tree.Entry) bool { return e.Kind == tree.Symlink })
	var st unix.Stat_t
	require.NoError(s.t, unix.Lstat(s.full(path), &st))
	s.replace(path, func(full string) error { return os.Symlink("/nowhere", full) })
	require.NoError(s.t, unix.Lchown(s.full(path), int(st.Uid), int(st.Gid)))
	require.NoError(s.t, setTime(unix.AT_FDCWD, s.full(path), s.v.Attributes(e).Time))
	return []damage.Damage{{Path: path, Kind: damage.Target, What: fmt.Sprintf(`leads to "/nowhere", want %q`, s.v.Target(e))}}
}

func plantTypes(s *scene) []damage.Damage {
	_, fifo := s.pick(1, s.plain)
	s.replace(fifo, func(full string) error { return unix.Mkfifo(full, 0o644) })
	_, dir := s.pick(1, s.plain)
	if dir == fifo {
		_, dir = s.pick(2, s.plain)
	}
	s.replace(dir, func(full string) error { return os.Mkdir(full, 0o755) })
	_, link := s.pick(0, func(e tree.Entry) bool { return e.Kind == tree.Symlink })
	s.replace(link, func(full string) error { return os.WriteFile(full, nil, 0o644) })
	return []damage.Damage{
		{Path: fifo, Kind: damage.Type, What: "is a FIFO, want a file"},
		{Path: dir, Kind: damage.Type, What: "is a directory, want a file"},
		{Path: link, Kind: damage.Type, What: "is a file, want a symbolic link"},
	}
}

func plantDirectory(s *scene) []damage.Damage {
	var gone, wrong tree.Entry
	for e := range s.v.Entries(0) {
		if e.Kind == tree.Directory {
			gone = wrong
			wrong = e
		}
	}
	require.NoError(s.t, os.RemoveAll(s.full(gone.Name)))
	mode := s.v.Attributes(wrong).Mode ^ 0o002
	require.NoError(s.t, os.Chmod(s.full(wrong.Name), os.FileMode(mode)))
	return []damage.Damage{
		{Path: gone.Name, Kind: damage.Missing, What: "is not there, nor anything below it"},
		{Path: wrong.Name, Kind: damage.Mode, What: fmt.Sprintf("is %04o", mode)},
	}
}

// Bytes of another tree are named as that tree's, if verify is told of it.
func TestBytesOfAnotherTreeAreNamed(t *testing.T) {
	s := newScene(t)
	other := s.v.Tree().Spec
	other.Seed = 99
	foreign := view(t, other, 2)
	e, path := s.pick(0, s.solid(9000))
	at := s.data(e, 9000)
	o := &scene{t: t, v: foreign}
	from, fromPath := o.pick(0, o.solid(9000))
	b := o.bytes(from, 2, o.data(from, 9000), 9000)
	s.silently(path, func(f *os.File) { s.write(f, b, at) })
	r, err := Verify(context.Background(), s.dir, s.v, options(), foreign.Tree())
	if assert.NoError(t, err) {
		if assert.Len(t, r.Damage, 1) {
			assert.Contains(t, r.Damage[0].What, fmt.Sprintf("bytes of another tree (number 1), %q", fromPath))
		}
	}
}

// TestExtraNamesAreAllowed: of names that should not be there, --allow-extra accepts strangers, and not
// what the tree itself has deleted.
func TestExtraNamesAreAllowed(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	plantExtra(s)
	want := plantSurvivor(s)
	o := options()
	o.AllowExtra = true
	r, err := Verify(t.Context(), s.dir, s.v, o)
	require.NoError(t, err)
	if assert.Len(t, r.Damage, 1) {
		assert.Equal(t, want[0].Path, r.Damage[0].Path)
		assert.Contains(t, r.Skipped, "extra names")
	}
}
