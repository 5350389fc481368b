package stream

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestSourcesAreFoundAgain(t *testing.T) {
	for n := range uint64(100) {
		r := rand.New(rand.NewPCG(n, 2))
		f := history(t, r, Options{Seed: n})
		last := uint16(8)
		at := int64(0)
		present := map[[2]int64]bool{}
		f.History.Pieces(last, 0, f.At(last).Size(), func(p Piece) bool {
			for _, i := range []int64{0, p.Len / 2, p.Len - 1} {
				off, ok := f.History.Find(p.Generation, p.From+i, last)
				require.True(t, ok, "case %d: %d, %d, %d", n, p.From+i, p.Generation, at+i)
				require.Equal(t, at+i, off, "case %d: %d, %d, %d", n, p.From+i, p.Generation, at+i)
			}
			for i := range p.Len {
				present[[2]int64{int64(p.Generation), p.From + i}] = true
			}
			at += p.Len
			return true
		})
		for i := -1; i < len(f.History.Steps); i++ { // whatever was written is there, or is said to be gone
			generation := uint16(0)
			size := f.History.Size
			if i >= 0 {
				generation = f.History.Steps[i].Generation
				size = f.History.Steps[i].Added()
			}
			for range 50 {
				from := r.Int64N(size + 1)
				_, ok := f.History.Find(generation, from, last)
				if want := present[[2]int64{int64(generation), from}]; ok != want {
					t.Fatalf("case %d: byte %d of %d of generation %d is there %v, found %v", n, from, size, generation, want, ok)
				}
			}
		}
	}
}

// Any 16 bytes at a unit's start name their source, wherever they have got to.
func TestBytesNameTheirSource(t *testing.T) {
	for _, redundancy := range []DrawRate{0, DrawOne / 2, 2 * DrawOne} {
		c, err := New(Options{Seed: 5, Redundancy: redundancy})
		require.NoError(t, err)
		b := make([]byte, 1<<20)
		want := Source{77, 3, 12345 * cellBytes}
		c.fill(b, tagOwn, want)
		named := 0
		for at := 0; at < len(b); at += cipherBlock {
			s, shared, ok := c.Open(b[at:])
			if ok && s == (Source{77, 3, want.Offset + int64(at)}) && !shared {
				named++
			} else if at%cellBytes == 0 {
				t.Fatalf("redundancy %v: the cell at %d names %+v, %v", redundancy.Float(), at, s, ok)
			}
		}
		t.Logf("redundancy %v: %d of %d units name their source", redundancy.Float(), named, len(b)/cipherBlock)
		if _, _, ok := c.Open(b[1:]); ok {
			t.Error("bytes within a unit name a source")
		}
		other, _ := New(Options{Seed: 6, Redundancy: redundancy})
		if _, _, ok := other.Open(b); ok {
			t.Error("bytes name a source under another seed")
		}
	}
}

func TestPoolRepeatsExactly(t *testing.T) {
	const unit, blocks, contents = 4 << 10, 1000, 300
	c, err := New(Options{Seed: 9})
	require.NoError(t, err)
	pool, err := c.NewPool(0, unit, blocks, contents)
	require.NoError(t, err)
	f := c.Stream(1, blocks*unit+100)
	f.Pool = pool
	b := make([]byte, f.History.Size)
	_, err = f.At(0).ReadAt(b, 0)
	require.NoError(t, err)
	at := map[string][]uint64{}
	for i := range uint64(blocks) {
		s := string(b[i*unit:][:unit])
		at[s] = append(at[s], i)
	}
	if len(at) != contents {
		t.Errorf("%d contents, want %d", len(at), contents)
	}
	for s, where := range at {
		if n := len(where); n != blocks/contents && n != blocks/contents+1 {
			t.Errorf("a content occurs %d times", n)
		}
		source, shared, ok := c.Open([]byte(s))
		if !ok || !shared {
			t.Fatalf("block %d names %+v, %v, %v", where[0], source, shared, ok)
		}
		var said []uint64
		pool.Blocks(uint64(source.Offset)/unit, func(block uint64) bool { said = append(said, block); return true })
		slices.Sort(said)
		if !slices.Equal(said, where) {
			t.Errorf("a content is said to be in %v and is in %v", said, where)
		}
	}
	checkView(t, rand.New(rand.NewPCG(1, 1)), f.At(0), b)
}

func TestExampleOfTheArticle(t *testing.T) {
	s, err := NewStep(1, 1, 100<<20, Change{10 << 20, 2 << 20}, Usual)
	require.NoError(t, err)
	assert.Equal(t, int64(9<<20), s.Insert)
	assert.Equal(t, int64(1<<20), s.Overwrite)
	assert.Equal(t, int64(1<<20), s.Delete)
	assert.Equal(t, int64(108<<20), s.New)
	all := edits(&s)
	where := make([]int, 10)
	for _, e := range all {
		where[e.at*10/s.Old]++
	}
	for i, n := range where { // spread over all of it
		if n < len(all)/20 {
			t.Errorf("tenth %d of the file has %d of %d edits", i, n, len(all))
		}
	}
}

func TestRefusesWhatCannotBe(t *testing.T) {
	c, err := New(Options{})
	require.NoError(t, err)
	for _, change := range []Change{{-1, 0}, {0, -1}, {0, 11}} {
		if err := c.Stream(1, 10).Advance(1, change, Usual); err == nil {
			t.Errorf("%+v is accepted", change)
		}
	}
	f := c.Stream(1, 10)
	require.NoError(t, f.Advance(2, Change{5, 5}, Usual))
	for _, generation := range []uint16{0, 1, 2} {
		if err := f.Advance(generation, Change{1, 1}, Usual); err == nil {
			t.Errorf("generation %d after 2 is accepted", generation)
		}
	}
	for _, o := range []Options{{Holes: DrawOne + 1}, {Redundancy: 2*DrawOne + 1}} {
		if _, err := New(o); err == nil {
			t.Errorf("%+v is accepted", o)
		}
	}
	for _, p := range [][3]uint64{{4096, 10, 0}, {4096, 10, 11}, {1000, 10, 5}, {0, 1, 1}} {
		if _, err := c.NewPool(0, int64(p[0]), p[1], p[2]); err == nil {
			t.Errorf("pool %v is accepted", p)
		}
	}
	if _, err := c.Stream(1, 10).At(0).ReadAt(make([]byte, 1), -1); err == nil {
		t.Error("a negative offset is accepted")
	}
}

func TestReadsAsAReader(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 3))
	f := history(t, r, Options{Seed: 3})
	v := f.At(9)
	want := make([]byte, v.Size())
	_, err := v.ReadAt(want, 0)
	require.NoError(t, err)
	if err := iotest.TestReader(io.NewSectionReader(v, 0, v.Size()), want); err != nil {
		t.Error(err)
	}
}

func ExampleFile_Advance() {
	c, _ := New(Options{Seed: 12})
	f := c.Stream(1, 100<<20)
	_ = f.Advance(1, Change{Add: 10 << 20, Delete: 2 << 20}, Usual)
	fmt.Println(f.At(0).Size()>>20, f.At(1).Size()>>20)
	// Output: 100 108
}

func FuzzStep(f *testing.F) {
	f.Add(uint64(1), int64(1000), int64(100), int64(50), int64(10), uint8(1))
	f.Add(uint64(2), int64(7), int64(0), int64(7), int64(1), uint8(16))
	f.Fuzz(func(t *testing.T, seed uint64, size, add, del, extent int64, align uint8) {
		if size < 0 || size > 100_000 || add < 0 || add > 100_000 || del < 0 || del > size || extent < 1 || extent > 1<<20 || align == 0 {
			t.Skip()
		}
		c, err := New(Options{Seed: seed})
		require.NoError(t, err)
		file := c.Stream(1, size)
		require.NoError(t, file.Advance(1, Change{add, del}, Spread{extent, int64(align)}))
		want := model(t, file)[1]
		checkView(t, rand.New(rand.NewPCG(seed, 1)), file.At(1), want)
	})
}

func TestPlacesAreThoseOfEveryGeneration(t *testing.T) {
	for n := range uint64(60) {
		r := rand.New(rand.NewPCG(n, 5))
		f := history(t, r, Options{Seed: n})
		const last = 9
		for range 30 {
			written := uint16(r.IntN(last))
			from := r.Int64N(f.History.Size + 100)
			at := map[uint16]int64{}
			for _, p := range f.History.Places(written, from, last) {
				for g := p.First; g <= p.Last; g++ {
					at[g] = p.Off
				}
			}
			for g := range uint16(last + 1) {
				off, ok := f.History.Find(written, from, g)
				said, is := at[g]
				require.Equal(t, ok, is, "case %d: %d, %d, %d", n, from, written, g)
				require.Equal(t, off, said, "case %d: %d, %d, %d", n, from, written, g)
			}
		}
	}
}
