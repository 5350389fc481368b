package disk

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A scene is a tree at generation 2 to be damaged.
type scene struct {
	t   *testing.T
	dir string
	v   *tree.View
}

func newScene(t *testing.T) *scene {
	s := spec()
	s.Size = 8 << 20
	v := view(t, s, 2)
	return &scene{t, generate(t, v), v}
}

// pick returns the n-th entry for which ok.
func (s *scene) pick(n int, ok func(tree.Entry) bool) (e tree.Entry, path string) {
	s.t.Helper()
	for d := range uint64(s.v.Totals().Directories + 1) {
		for e := range s.v.Entries(d) {
			if !ok(e) {
				continue
			}
			if n--; n < 0 {
				return e, s.v.Path(e)
			}
		}
	}
	s.t.Fatal("no such file in the tree")
	return e, ""
}

// plain is a file of one name and some size.
func (s *scene) plain(e tree.Entry) bool {
	return e.Kind == tree.File && s.v.Links(e) == 1 && s.v.Size(e) > 60_000
}

func (s *scene) full(path string) string { return filepath.Join(s.dir, path) }

// silently does something to a file and puts its times back: as what damages files does.
func (s *scene) silently(path string, do func(f *os.File)) {
	s.t.Helper()
	info, err := os.Stat(s.full(path))
	require.NoError(s.t, err)
	require.NoError(s.t, os.Chmod(s.full(path), 0o600))
	f, err := os.OpenFile(s.full(path), os.O_RDWR, 0)
	require.NoError(s.t, err)
	do(f)
	for _, err := range []error{f.Close(), os.Chmod(s.full(path), info.Mode()), os.Chtimes(s.full(path), info.ModTime(), info.ModTime())} {
		require.NoError(s.t, err)
	}
}

// bytes are what the entry holds at a generation.
func (s *scene) bytes(e tree.Entry, g int, off, n int64) []byte {
	s.t.Helper()
	f, err := s.v.Tree().Stream(uint32(e.Number))
	require.NoError(s.t, err)
	b := make([]byte, n)
	_, err = f.At(uint16(g)).ReadAt(b, off)
	require.NoError(s.t, err)
	return b
}

// differing is the smallest range of wrong bytes.
func differing(got, want []byte, at int64) (off, n int64) {
	lo := -1
	hi := 0
	for i := range got {
		if got[i] != want[i] {
			if lo < 0 {
				lo = i
			}
			hi = i + 1
		}
	}
	return at + int64(lo), int64(hi - lo)
}

func (s *scene) write(f *os.File, b []byte, off int64) {
	s.t.Helper()
	_, err := f.WriteAt(b, off)
	require.NoError(s.t, err)
}

// want is a damage, with a part of its words and of its origin.
func content(path string, off, n int64, what string) []damage.Damage {
	return []damage.Damage{{Path: path, Kind: damage.Content, Off: off, Len: n, What: what}}
}

// Each is planted alone, and must be all that verify finds, named exactly.
func TestPlantedDamageIsNamed(t *testing.T) {
	for name, plant := range map[string]func(s *scene) []damage.Damage{
		"flip":                          plantFlip,
		"flips around right bytes":      plantFlips(2, 17),
		"more flips than are named":     plantFlips(300, 80),
		"flips around a hole":           plantFlipsAroundHole,
		"zeros":                         plantZeros,
		"foreign bytes":                 plantForeign,
		"stale block":                   plantStale,
		"block of another file":         plantOther,
		"swapped files":                 plantSwap,
		"renamed to each other":         plantRename,
		"shifted within the file":       plantShift,
		"lost hole":                     plantHole,
		"hole in the data":              plantPunch,
		"broken link":                   plantLink,
		"link to another":               plantRelink,
		"truncated":                     plantTruncated,
		"too long":                      plantLong,
		"wrong mode, owner, time":       plantAttributes,
		"extended attribute":            plantXattr,
		"missing":                       plantMissing,
		"missing first name of several": plantMissingName(true),
		"missing other name of several": plantMissingName(false),
		"other file under a first name": plantOtherFirst,
		"extra":                         plantExtra,
		"symbolic link":                 plantTarget,
		"types":                         plantTypes,
		"directory":                     plantDirectory,
		"name of an earlier generation": plantSurvivor,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newScene(t)
			want := plant(s)
			r := verify(t, s.dir, s.v)
			for _, d := range r.Damage {
				t.Log(d)
				i := slices.IndexFunc(want, func(w damage.Damage) bool {
					return d.Path == w.Path && d.Kind == w.Kind && d.Off == w.Off && d.Len == w.Len && strings.Contains(d.What, w.What)
				})
				if i < 0 {
					t.Errorf("%+v was not planted", d)
					continue
				}
				want = slices.Delete(want, i, i+1)
			}
			for _, w := range want {
				t.Errorf("%+v was not found", w)
			}
		})
	}
}

func plantFlip(s *scene) []damage.Damage {
	e, path := s.pick(3, s.plain)
	b := s.bytes(e, 2, 0, 60_000)
	at := int64(slices.IndexFunc(b, func(x byte) bool { return x != 0 })) + 40_000
	s.silently(path, func(f *os.File) { s.write(f, []byte{b[at] ^ 0x10}, at) })
	return content(path, at, 1, fmt.Sprintf("1 bit flipped: %02x, want %02x", b[at]^0x10, b[at]))
}

// plantFlips changes n bytes of a file that no generation has changed, of which the first is the last of a block.
func plantFlips(n, apart int64) func(*scene) []damage.Damage {
	return func(s *scene) (want []damage.Damage) {
		first := int64(-1)
		e, path := s.pick(0, func(e tree.Entry) bool {
			if first = -1; s.solid(n*apart + 40)(e) {
				first = s.together(e, s.data(e, n*apart+40), n*apart+40) + 15
			}
			return first >= 15
		})
		b := s.bytes(e, 2, first, n*apart)
		s.silently(path, func(f *os.File) {
			for i := range n {
				s.write(f, []byte{b[i*apart] ^ 1}, first+i*apart)
			}
		})
		for i := range min(n, damage.MaxExtents) {
			want = append(want, content(path, first+i*apart, 1, "1 bit flipped")...)
		}
		if n > damage.MaxExtents {
			last := &want[damage.MaxExtents-1]
			last.Len = (n-damage.MaxExtents)*apart + 1
			last.What = "some of these bytes are changed"
		}
		return want
	}
}

// plantFlipsAroundHole changes so many bytes before a hole that the last place has the hole, and a byte behind it.
func plantFlipsAroundHole(s *scene) []damage.Damage {
	const apart = 20
	first := int64(-1)
	last := int64(-1)
	e, path := s.pick(0, func(e tree.Entry) bool {
		if !s.plain(e) {
			return false
		}
		v, err := s.v.File(e)
		require.NoError(s.t, err)
		first = -1
		last = -1
		v.Segments(func(off, n int64, hole bool) bool {
			switch {
			case first >= 0 && !hole:
				last = off
			case first < 0 && !hole && n > apart*damage.MaxExtents:
				first = off + n - apart*damage.MaxExtents
			}
			return last < 0
		})
		return last >= 0
	})
	var want []damage.Damage
	s.silently(path, func(f *os.File) {
		flip := func(at int64) { s.write(f, []byte{s.bytes(e, 2, at, 1)[0] ^ 1}, at) }
		for i := range int64(damage.MaxExtents) {
			flip(first + i*apart)
			want = append(want, content(path, first+i*apart, 1, "1 bit flipped")...)
		}
		flip(last)
	})
	rest := &want[len(want)-1]
	rest.Len = last + 1 - rest.Off
	rest.What = "some of these bytes are changed"
	return want
}

// together returns the start of the first block from at, -1 if the n bytes there were not written at once.
func (s *scene) together(e tree.Entry, at, n int64) int64 {
	f, err := s.v.File(e)
	require.NoError(s.t, err)
	start := int64(-1)
	f.File.History.Pieces(2, at, n, func(p stream.Piece) bool {
		if p.Len >= n {
			start = at + (16-p.From%16)%16
		}
		return false
	})
	return start
}

// data finds n bytes of the file without holes.
func (s *scene) data(e tree.Entry, n int64) int64 {
	s.t.Helper()
	f, err := s.v.File(e)
	require.NoError(s.t, err)
	at := int64(-1)
	f.Segments(func(off, size int64, hole bool) bool {
		if !hole && size >= n+2 {
			at = off + 1
		}
		return at < 0
	})
	return at
}

func (s *scene) solid(n int64) func(tree.Entry) bool {
	return func(e tree.Entry) bool { return s.plain(e) && s.data(e, n) >= 0 }
}

func plantZeros(s *scene) []damage.Damage {
	e, path := s.pick(1, s.solid(5000))
	at := s.data(e, 5000)
	b := s.bytes(e, 2, at, 5000)
	s.silently(path, func(f *os.File) { s.write(f, make([]byte, 5000), at) })
	off, n := differing(make([]byte, 5000), b, at)
	return content(path, off, n, "zeros where data should be")
}

func plantForeign(s *scene) []damage.Damage {
	e, path := s.pick(2, s.solid(5000))
	at := s.data(e, 5000)
	foreign := make([]byte, 700)
	for i := range foreign {
		foreign[i] = byte(stream.DrawKey(3).At(uint64(i)))
	}
	s.silently(path, func(f *os.File) { s.write(f, foreign, at) })
	off, n := differing(foreign, s.bytes(e, 2, at, 700), at)
	return content(path, off, n, "bytes that no generation of this tree has")
}

func plantStale(s *scene) []damage.Damage {
	var at int64
	old := func(e tree.Entry) bool { // changed between 0 and 2, where both have data
		if !s.plain(e) {
			return false
		}
		f, err := s.v.File(e)
		if err != nil || f.File.History.Birth != 0 || !f.File.History.Changed(1) && !f.File.History.Changed(2) {
			return false
		}
		was := s.bytes(e, 0, 0, f.File.At(0).Size())
		is := s.bytes(e, 2, 0, f.Size())
		for at = 1; at+4096 < int64(min(len(was), len(is))); at += 500 {
			old := was[at : at+4096]
			now := is[at : at+4096]
			_, n := differing(old, now, 0)
			// No holes: neither at the ends, nor between.
			if n > 3000 && bytes.Count(old, make([]byte, 8)) == 0 && bytes.Count(now, make([]byte, 8)) == 0 {
				return true
			}
		}
		return false
	}
	e, path := s.pick(0, old)
	b := s.bytes(e, 0, at, 4096)
	s.silently(path, func(f *os.File) { s.write(f, b, at) })
	off, n := differing(b, s.bytes(e, 2, at, 4096), at)
	// Which generations had these very bytes there: asked of the tree, not of what traced them.
	last := 0
	if string(s.bytes(e, 1, off, n)) == string(s.bytes(e, 0, off, n)) {
		last = 1
	}
	generations := map[int]string{0: "generation 0", 1: "generations 0 to 1"}[last]
	return content(path, off, n, fmt.Sprintf("stale: %q of %s at offset %d", path, generations, off))
}

func plantOther(s *scene) []damage.Damage {
	e, path := s.pick(1, s.solid(9000))
	at := s.data(e, 9000)
	other, otherPath := s.pick(5, s.solid(9000))
	from := s.data(other, 9000)
	b := s.bytes(other, 2, from, 8191)
	s.silently(path, func(f *os.File) { s.write(f, b, at+333) })
	off, n := differing(b, s.bytes(e, 2, at+333, 8191), at+333)
	shift := at + 333 - from
	return content(path, off, n, fmt.Sprintf("bytes of another file, %q of generation", otherPath)+exactly(s, other, off, n, shift))
}

// exactly words in which generations, 2 among them, the entry held these bytes.
func exactly(s *scene, e tree.Entry, off, n, shift int64) string {
	f, err := s.v.File(e)
	require.NoError(s.t, err)
	last := 2
	for last < s.v.Tree().Last() && !f.File.History.Changed(uint16(last+1)) {
		last++
	}
	first := 2
	for first > int(f.File.History.Birth) && !f.File.History.Changed(uint16(first)) {
		first--
	}
	if _, alive, _ := s.v.Tree().Alive(uint32(e.Number)); last > alive {
		last = alive
	}
	word := fmt.Sprintf("s %d to %d", first, last)
	if first == last {
		word = fmt.Sprintf(" %d", first)
	}
	word += fmt.Sprintf(" at offset %d", off-shift)
	if shift != 0 {
		word += fmt.Sprintf(", shifted by %+d", shift)
	}
	return word
}

func plantShift(s *scene) []damage.Damage {
	e, path := s.pick(4, s.solid(20000))
	at := s.data(e, 20000)
	b := s.bytes(e, 2, at, 5000)
	s.silently(path, func(f *os.File) { s.write(f, b, at+10001) })
	off, n := differing(b, s.bytes(e, 2, at+10001, 5000), at+10001)
	return content(path, off, n, fmt.Sprintf("bytes of the same file, %q of generation", path)+exactly(s, e, off, n, 10001))
}

// plantSwap exchanges two files of one size, with all their attributes but those that lie in the content.
func plantSwap(s *scene) []damage.Damage {
	a, pathA := s.pick(0, s.plain)
	b, pathB := s.pick(1, s.plain)
	n := min(s.v.Size(a), s.v.Size(b))
	all := map[string][]byte{pathA: s.bytes(b, 2, 0, n), pathB: s.bytes(a, 2, 0, n)}
	for path, with := range all {
		s.silently(path, func(f *os.File) { s.write(f, with, 0) })
	}
	wholeA := s.v.Size(a) == n
	wholeB := s.v.Size(b) == n
	word := func(whole bool, path string) string {
		if whole {
			return fmt.Sprintf("swapped: all of it is %q", path)
		}
		return fmt.Sprintf("bytes of another file, %q", path)
	}
	return []damage.Damage{
		{Path: pathA, Kind: damage.Content, Off: 0, Len: n, What: word(wholeA, pathB)},
		{Path: pathB, Kind: damage.Content, Off: 0, Len: n, What: word(wholeB, pathA)},
	}
}

// plantRename exchanges two files whole, so that each has the other's size and attributes too.
func plantRename(s *scene) (want []damage.Damage) {
	a, pathA := s.pick(0, s.plain)
	b, pathB := s.pick(3, s.plain)
	require.NoError(s.t, unix.Renameat2(unix.AT_FDCWD, s.full(pathA), unix.AT_FDCWD, s.full(pathB), unix.RENAME_EXCHANGE))
	n := min(s.v.Size(a), s.v.Size(b))
	for _, x := range []struct {
		is, other       tree.Entry
		path, otherPath string
	}{{a, b, pathA, pathB}, {b, a, pathB, pathA}} {
		off, size := differing(s.bytes(a, 2, 0, n), s.bytes(b, 2, 0, n), 0)
		what := fmt.Sprintf("bytes of another file, %q", x.otherPath)
		if off == 0 && size == n {
			what = fmt.Sprintf("swapped: all of it is %q", x.otherPath)
		}
		want = append(want, content(x.path, off, size, what)...)
		want = append(want, damage.Damage{Path: x.path, Kind: damage.Size, What: fmt.Sprintf("has %d bytes, want %d", s.v.Size(x.other), s.v.Size(x.is))})
		has := s.v.Attributes(x.other)
		should := s.v.Attributes(x.is)
		want = append(want, damage.Damage{Path: x.path, Kind: damage.Time, What: "is "})
		if has.Mode != should.Mode {
			want = append(want, damage.Damage{Path: x.path, Kind: damage.Mode, What: "is "})
		}
		if os.Geteuid() == 0 && (has.UID != should.UID || has.GID != should.GID) {
			want = append(want, damage.Damage{Path: x.path, Kind: damage.Owner, What: "is "})
		}
		for name := range should.Xattrs {
			want = append(want, damage.Damage{Path: x.path, Kind: damage.Xattr, What: name})
		}
	}
	return want
}
