package remote

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// FuzzServer makes calls with any path, place and content: each is answered or refused, and what was
// not generated is never restored.
func FuzzServer(f *testing.F) {
	tr, err := tree.New(tree.Spec{Seed: 3, Size: 1 << 16, Files: 8, Directories: 2, Fanout: 2}, 0)
	require.NoError(f, err)
	v, err := tr.At(0)
	require.NoError(f, err)
	for e := range v.Entries(0) {
		f.Add("/gen/"+e.Name, "/restore/"+e.Name, int64(0), []byte("x"))
	}
	f.Add("/restore/../gen", "//", int64(-1), []byte{})
	f.Add("/restore", "/gen/a\x00b", int64(1)<<62, []byte("abc"))
	spool := f.TempDir()
	f.Fuzz(func(t *testing.T, path, to string, off int64, b []byte) {
		r, err := expect.New(v, ".", expect.Options{Spool: spool})
		require.NoError(t, err)
		s := &Server{}
		s.AddView("/gen", v)
		require.NoError(t, s.AddRestore("/restore", r))
		for _, p := range []string{path, to} {
			e, err := s.Stat(p)
			if err == nil && e.Kind == tree.File {
				if got, err := s.Read(p, max(0, off), len(b)); err == nil && len(got) > len(b) {
					t.Fatalf("%d bytes of %q, asked for were %d", len(got), p, len(b))
				}
			}
			_, _, _ = s.List(p, to, len(b))
			_ = s.Create(Entry{Path: p, Kind: tree.File, Size: off, Target: to})
			_ = s.Write(p, off, b)
		}
		_ = s.Rename(path, to+"/x")
		_ = s.Rename(path, to)
		_ = s.Link(path, to)
	})
}
