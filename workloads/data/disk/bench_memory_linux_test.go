package disk

import (
	"math/rand/v2"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// randomReads asks for bytes of a late generation, and for names of a large tree.
type randomReads struct {
	late  *stream.View
	tree  *tree.View
	files []tree.Entry
}

// millions is a tree of so many files, a hundred in each directory.
func millions(files int64) tree.Spec {
	return tree.Spec{Seed: 1, Files: files, Size: files * 4 << 10, Directories: files / 100, Fanout: 40, HardLinks: stream.DrawRateOf(0.2), Change: stream.DrawRateOf(0.05)}
}

func newRandomReads(b *testing.B) *randomReads {
	c, err := stream.New(stream.Options{Seed: 1})
	require.NoError(b, err)
	f := c.Stream(1, 1<<30)
	for g := uint16(1); g <= 100; g++ {
		n := f.History.SizeAt(g)
		require.NoError(b, f.Advance(g, stream.Change{Add: n / 20, Delete: n / 25}, stream.Usual))
	}
	t, err := tree.New(millions(1e9), 0)
	require.NoError(b, err)
	r := &randomReads{late: f.At(100)}
	r.tree, err = t.At(0)
	require.NoError(b, err)
	for i := range uint64(100) {
		for e := range r.tree.Entries(i * 99_991) {
			if e.Kind == tree.File {
				r.files = append(r.files, e)
			}
		}
	}
	return r
}

func (rr *randomReads) round(b *testing.B, r rates) {
	const reads = 100_000
	buf := make([]byte, 4<<10)
	draw := rand.New(rand.NewPCG(1, 1))
	r.measure(b, "random", reads, func() error {
		for range reads {
			if _, err := rr.late.ReadAt(buf, draw.Int64N(rr.late.Size()-int64(len(buf)))); err != nil {
				return err
			}
		}
		return nil
	})
	const times = 100
	names := 0
	r.measure(b, "links", float64(times*len(rr.files)), func() error {
		for range times {
			for _, e := range rr.files {
				names += rr.tree.Links(e)
			}
		}
		return nil
	})
	if names <= times*len(rr.files) {
		b.Fatal("no file has several names")
	}
}

// described returns how many bytes of memory a tree of so many files takes.
func described(files int64) float64 {
	const trees = 64
	all := make([]*tree.Tree, trees)
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC() // frees what pools had
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	before := heap()
	for i := range all {
		t, err := tree.New(millions(files), 0)
		if err != nil {
			panic(err)
		}
		all[i] = t
	}
	after := heap()
	runtime.KeepAlive(all)
	return float64(after-before) / trees
}
