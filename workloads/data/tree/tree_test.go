package tree

import (
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/stream"
)

// article is the tree of the article's configuration.
func article() Spec {
	return Spec{
		Seed: 12, Size: 10737418240, Files: 1000, Directories: 100, Fanout: 40,
		Symlinks: stream.DrawRateOf(0.05), Holes: stream.DrawRateOf(0.1),
		Change: stream.DrawRateOf(0.05), Growth: stream.DrawRateOf(0.01), Attributes: stream.DrawRateOf(0.05),
		Start: time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC), Period: 48 * time.Hour,
	}
}

func random(r *rand.Rand) Spec {
	one := func(most float64) stream.DrawRate { return stream.DrawRateOf(r.Float64() * most * float64(r.IntN(2))) }
	s := Spec{
		Seed: r.Uint64(), Files: r.Int64N(1000), Directories: r.Int64N(200), Fanout: 1 + r.Int64N(20),
		Symlinks: one(0.9), Holes: one(0.5), HardLinks: one(1), Xattrs: one(1), Attributes: one(0.3),
		Change: stream.DrawRateOf(r.Float64() * r.Float64()),
	}
	s.Growth = stream.DrawRate(float64(s.Change) * r.Float64())
	if s.Files > 0 {
		s.Size = s.Files + r.Int64N(1<<uint(r.IntN(40)))
	}
	if r.IntN(3) == 0 {
		s.Spread = stream.Spread{Extent: 4096, Align: 512}
	}
	if r.IntN(3) == 0 {
		s.Duplication = 1 + 3*r.Float64()
	}
	return s
}

func tree(t testing.TB, s Spec, last int) *Tree {
	t.Helper()
	tr, err := New(s, last)
	require.NoError(t, err)
	return tr
}

func at(t testing.TB, tr *Tree, g int) *View {
	t.Helper()
	v, err := tr.At(g)
	require.NoError(t, err)
	return v
}

// walk visits every entry, each directory's below it.
func walk(v *View, d uint64, visit func(Entry)) {
	for e := range v.Entries(d) {
		visit(e)
		if e.Kind == Directory {
			walk(v, e.Number, visit)
		}
	}
}

// What a walk counts is what totals say, at every generation, and at the first what was asked for.
func TestTotalsAreExact(t *testing.T) {
	for n := range uint64(25) {
		r := rand.New(rand.NewPCG(n, 4))
		s := random(r)
		if s.Validate() != nil {
			continue
		}
		const last = 6
		tr := tree(t, s, last)
		for g := range last + 1 {
			v := at(t, tr, g)
			names := map[uint64][]Entry{}
			paths := map[string]bool{}
			var got Totals
			walk(v, 0, func(e Entry) {
				paths[v.Path(e)] = true
				names[e.ID()] = append(names[e.ID()], e)
				switch e.Kind {
				case Directory:
					got.Directories++
				case Symlink:
					got.Symlinks++
					got.Files++
					if v.Changed(e) != (int(e.cohort.birth) == g) {
						t.Fatalf("%s: changed %v by generation %d, added by %d", v.Path(e), v.Changed(e), g, e.cohort.birth)
					}
				case File:
					got.Files++
				}
				if found, ok := v.Resolve(v.Path(e)); !ok || found != e {
					t.Fatalf("%s resolves to %+v, %v, want %+v", v.Path(e), found, ok, e)
				}
			})
			if int64(len(paths)) != got.Files+got.Directories {
				t.Errorf("%d names, %d paths", got.Files+got.Directories, len(paths))
			}
			for _, all := range names {
				if e := all[0]; e.Kind == File {
					got.Inodes++
					got.Bytes += checkFile(t, v, e, all)
				}
			}
			if want := v.Totals(); got != want {
				t.Fatalf("case %d, generation %d: %+v, totals say %+v", n, g, got, want)
			}
			if g == 0 {
				require.Equal(t, s.Files, got.Files, "case %d", n)
				require.Equal(t, s.Size, got.Bytes, "case %d", n)
				require.Equal(t, s.Directories, got.Directories, "case %d", n)
			}
		}
	}
}

// checkFile holds the file with those names to what is said of it, and returns its size.
func checkFile(t *testing.T, v *View, e Entry, all []Entry) int64 {
	t.Helper()
	f, err := v.File(e)
	require.NoError(t, err)
	if f.Size() != v.Size(e) || f.Size() < 1 {
		t.Fatalf("%s: size %d, of its content %d", v.Path(e), v.Size(e), f.Size())
	}
	first := 0
	for _, a := range all {
		if v.First(a) {
			first++
		}
		if v.Links(a) != len(all) || v.Size(a) != f.Size() {
			t.Fatalf("%s: %d links of %d bytes, want %d of %d", v.Path(a), v.Links(a), v.Size(a), len(all), f.Size())
		}
	}
	said := slices.Collect(v.Names(uint32(e.Number)))
	require.Equal(t, 1, first)
	require.Len(t, said, len(all))
	require.True(t, v.First(said[0]), "first %d, len(said) %d, len(all) %d", first, len(said), len(all))
	for _, a := range said {
		if !slices.Contains(all, a) {
			t.Fatalf("%s is said to be a name, and is not", v.Path(a))
		}
	}
	changed := f.File.History.Changed(uint16(v.Generation())) || f.File.History.Birth == uint16(v.Generation())
	if v.Changed(e) != changed {
		t.Fatalf("%s: changed %v, of its history %v", v.Path(e), v.Changed(e), changed)
	}
	return f.Size()
}

// Over some generations the rates are those that were asked for.
func TestRatesAreKept(t *testing.T) {
	s := article()
	s.Files = 20_000
	s.Directories = 500
	s.Size = 1 << 32
	const last = 10
	tr := tree(t, s, last)
	var added, deleted, files, gone, reattributed, retimed float64
	for g := 1; g <= last; g++ {
		old := at(t, tr, g-1)
		v := at(t, tr, g)
		walk(old, 0, func(e Entry) {
			if e.Kind != File {
				return
			}
			files++
			if !v.Has(e) {
				gone++
				deleted += float64(old.Size(e))
				return
			}
			before := old.Attributes(e)
			after := v.Attributes(e)
			if before.Mode != after.Mode || before.UID != after.UID || before.GID != after.GID {
				reattributed++
			}
			if v.Changed(e) != (before.Time != after.Time) {
				t.Fatalf("%s: changed %v, time %v then %v", e.Name, v.Changed(e), before.Time, after.Time)
			}
			window := after.Time.Sub(s.Start) / s.Period
			if v.Changed(e) {
				retimed++
				if int(window) != g {
					t.Fatalf("%s: changed by generation %d at %v", e.Name, g, after.Time)
				}
				f, err := v.File(e)
				require.NoError(t, err)
				step := f.File.History.Steps[len(f.File.History.Steps)-1]
				for _, x := range f.File.History.Steps {
					if int(x.Generation) == g {
						step = x
					}
				}
				added += float64(step.Added())
				deleted += float64(step.Overwrite + step.Delete)
			}
		})
		walk(v, 0, func(e Entry) {
			if e.Kind == File && int(e.cohort.birth) == g {
				added += float64(v.Size(e))
			}
		})
		want := float64(s.Size) * math.Pow(1.01, float64(g))
		if got := float64(v.Totals().Bytes); math.Abs(got/want-1) > 1e-6 {
			t.Errorf("generation %d: %v bytes, want %v", g, got, want)
		}
	}
	bytes := 0.0
	for g := range last {
		bytes += float64(at(t, tr, g).Totals().Bytes)
	}
	for _, c := range []struct {
		what            string
		got, want, rest float64
	}{
		{"bytes added", added / bytes, 0.05, 0.005}, {"bytes deleted", deleted / bytes, 0.04, 0.005},
		{"files removed", gone / files, 0.02, 0.002}, {"attributes changed", reattributed / files, 0.05, 0.01},
		{"files changed", retimed / files, 0.25, 0.02},
	} {
		t.Logf("%s: %.4f", c.what, c.got)
		if math.Abs(c.got-c.want) > c.rest {
			t.Errorf("%s: share %.4f, want %v", c.what, c.got, c.want)
		}
	}
}

func TestBillionFiles(t *testing.T) {
	s := article()
	s.Files = 1_000_000_000
	s.Directories = 10_000_000
	s.Size = 1 << 46
	s.HardLinks = stream.DrawRateOf(0.1)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	tr := tree(t, s, 5)
	v := at(t, tr, 5)
	r := rand.New(rand.NewPCG(1, 1))
	linked := 0
	for range 300 {
		e := anyFile(v, r)
		if found, ok := v.Resolve(v.Path(e)); !ok || found != e {
			t.Fatalf("%s resolves to %+v, %v", v.Path(e), found, ok)
		}
		if e.Kind != File {
			continue
		}
		names := slices.Collect(v.Names(uint32(e.Number)))
		if len(names) != v.Links(e) || !slices.Contains(names, e) {
			t.Fatalf("%s has %d links, and %d names", v.Path(e), v.Links(e), len(names))
		}
		if len(names) > 1 {
			linked++
		}
	}
	if linked == 0 {
		t.Error("none of 300 files has several names")
	}
	runtime.ReadMemStats(&after)
	if used := after.HeapAlloc - min(before.HeapAlloc, after.HeapAlloc); used > 64<<20 {
		t.Errorf("%d bytes of memory", used)
	}
	got := at(t, tr, 0).Totals()
	assert.Equal(t, s.Files, got.Files)
	assert.Equal(t, s.Size, got.Bytes)
}

// What an entry is, is found by its kind, its generation and its number alone.
func TestEntriesAreFoundByNumber(t *testing.T) {
	tr, err := New(Spec{Seed: 5, Size: 1 << 20, Files: 300, Directories: 20, Fanout: 3, Symlinks: stream.DrawOne / 10, HardLinks: stream.DrawOne / 3, Change: stream.DrawOne / 5, Growth: stream.DrawOne / 10}, 3)
	require.NoError(t, err)
	v, err := tr.At(3)
	require.NoError(t, err)
	for d := range uint64(v.Totals().Directories + 1) {
		for e := range v.Entries(d) {
			got, ok := v.Find(e.Kind, e.Birth(), e.Number)
			if assert.True(t, ok) {
				assert.Equal(t, e.ID(), got.ID())
				assert.False(t, v.First(e) && got != e, "%v", ok)
			}
		}
	}
	first, err := tr.At(0)
	require.NoError(t, err)
	for e := range v.Entries(0) {
		if got, ok := first.Find(e.Kind, e.Birth(), e.Number); ok != first.Has(e) && v.First(e) {
			t.Errorf("%s, born in generation %d, is in generation 0: %v, %v", e.Name, e.Birth(), got, ok)
		}
	}
	for _, k := range []Kind{Directory, File, Symlink} {
		if e, ok := v.Find(k, 3, 1<<32-1); ok {
			t.Errorf("%v 2^32-1 is %s", k, e.Name)
		}
	}
}
