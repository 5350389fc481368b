package tree

import (
	"io"
	"io/fs"
	"math/rand/v2"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/stream"
)

// anyFile goes down to a random directory and takes a file there.
func anyFile(v *View, r *rand.Rand) Entry {
	for {
		for e := range v.Entries(r.Uint64N(v.tree.directoryCount())) {
			if e.Kind != Directory && r.IntN(20) == 0 {
				return e
			}
		}
	}
}

func TestBlocksOfPoolsAreFoundAgain(t *testing.T) {
	s := article()
	s.Size = 30 << 20
	s.Duplication = 3
	s.DedupUnit = 4 << 10
	s.Symlinks = 0
	s.Holes = 0
	tr := tree(t, s, 1)
	v := at(t, tr, 0)
	found := 0
	holds := map[uint64][2]int64{}
	walk(v, 0, func(e Entry) {
		if e.Kind != File {
			return
		}
		f, err := v.File(e)
		require.NoError(t, err)
		for i := range f.Size() / s.DedupUnit {
			block := f.File.First + uint64(i)
			if other, ok := holds[block]; ok {
				t.Fatalf("block %d is of %v and of stream %d", block, other, e.Number)
			}
			holds[block] = [2]int64{int64(e.Number), i * s.DedupUnit}
		}
	})
	for block := range uint64(s.Size / s.DedupUnit) {
		number, off, ok := tr.Holds(0, block)
		want, is := holds[block]
		require.Equal(t, is, ok, "block %d", block)
		require.False(t, ok && want != [2]int64{int64(number), off},
			"block %d: stream %d at %d, %v; want %v, %v", block, number, off, ok, want, is)
		if ok {
			found++
		}
	}
	if found < 7000 {
		t.Errorf("%d of %d blocks", found, s.Size/s.DedupUnit)
	}
}

func TestIsAFileSystem(t *testing.T) {
	s := article()
	s.Files = 60
	s.Directories = 12
	s.Size = 100_000
	s.HardLinks = stream.DrawRateOf(0.3)
	v := at(t, tree(t, s, 3), 2)
	var some []string
	walk(v, 0, func(e Entry) {
		if e.Kind != Symlink {
			some = append(some, v.Path(e))
		}
	})
	if err := fstest.TestFS(noDangling{v.FS()}, some...); err != nil {
		t.Error(err)
	}
	links := 0
	walk(v, 0, func(e Entry) {
		if e.Kind != Symlink {
			return
		}
		got, err := fs.ReadLink(v.FS(), v.Path(e))
		if assert.NoError(t, err) {
			assert.Equal(t, v.Target(e), got)
		}
		if f, err := v.FS().Open(v.Path(e)); err == nil {
			links++
			_, _ = io.Copy(io.Discard, f)
		}
	})
	if links == 0 {
		t.Error("no symbolic link leads anywhere")
	}
}

// noDangling hides symbolic links: TestFS opens all names, and some lead to files that are gone.
type noDangling struct{ fs.FS }

func (n noDangling) ReadDir(name string) (kept []fs.DirEntry, err error) {
	all, err := fs.ReadDir(n.FS, name)
	for _, e := range all {
		if e.Type() != fs.ModeSymlink {
			kept = append(kept, e)
		}
	}
	return kept, err
}

func (n noDangling) Open(name string) (fs.File, error) {
	f, err := n.FS.Open(name)
	if d, ok := f.(*openDirectory); ok {
		next := d.next
		d.next = func() (Entry, bool) {
			for {
				if e, ok := next(); !ok || e.Kind != Symlink {
					return e, ok
				}
			}
		}
	}
	return f, err
}

func TestRefusesWhatCannotBe(t *testing.T) {
	for name, spoil := range map[string]func(*Spec){
		"rate over 1":       func(s *Spec) { s.Holes = stream.DrawOne + 1 },
		"growth over":       func(s *Spec) { s.Growth = s.Change + 1 },
		"too few bytes":     func(s *Spec) { s.Size = 949 },
		"no fanout":         func(s *Spec) { s.Fanout = 0 },
		"negative":          func(s *Spec) { s.Files = -1 },
		"too many":          func(s *Spec) { s.Files = 1 << 33 },
		"no file for bytes": func(s *Spec) { s.Symlinks = stream.DrawOne },
		"period":            func(s *Spec) { s.Period = time.Millisecond },
		"duplication":       func(s *Spec) { s.Duplication = 0.5 },
		"unit":              func(s *Spec) { s.DedupUnit = 1000 },
	} {
		s := article()
		spoil(&s)
		if _, err := New(s, 0); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
	s := article()
	s.Size = 950 // 1000 files of which 50 are symbolic links
	if _, err := New(s, 0); err != nil {
		t.Errorf("one byte a file is refused: %v", err)
	}
	s.Change = stream.DrawOne
	s.Growth = stream.DrawOne
	if _, err := New(s, 30); err == nil {
		t.Error("a tree that doubles 30 times is accepted")
	}
	for _, g := range []int{-1, MaxGeneration + 1} {
		if _, err := New(article(), g); err == nil {
			t.Errorf("generation %d is accepted", g)
		}
	}
}
