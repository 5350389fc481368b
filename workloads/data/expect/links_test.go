package expect

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

func TestLinksAreWhatTheyShould(t *testing.T) {
	r, x := restored(t, 1, Options{})
	var e tree.Entry
	for d := range uint64(9) {
		for c := range x.v.Entries(d) {
			if c.Kind == tree.File && x.v.Links(c) > 1 && !x.v.First(c) {
				e = c
			}
		}
	}
	in := r.Root()
	path := x.v.Path(e)
	for part := range strings.SplitSeq(path[:max(0, strings.LastIndexByte(path, '/'))], "/") {
		if part != "" {
			in, _ = in.Lookup(part)
		}
	}
	x.must(in.Unlink(e.Name))
	x.file(in, e)
	all := findings(r)
	assert.Equal(t, 1, strings.Count(all, "\n"))
	assert.Contains(t, all, "link: is a file of its own")
}

// A file that also had the name of another is right again when that name is.
func TestWrongLinksArePutRight(t *testing.T) {
	r, x := restored(t, 2, Options{})
	a, _, path := pick(t, r, x.v, 0)
	b, e, wrong := pick(t, r, x.v, 1)
	var in *Node
	for at := range b.names {
		in = at.in
	}
	for i := range 20 { // which name of a file is looked up first is drawn
		x.must(in.Rename(e.Name, in, "aside", false))
		x.must(in.Link(e.Name, a))
		want := fmt.Sprintf("%s: link: is the file of %q, want another\n", wrong, path)
		all := findings(r)
		require.Equal(t, 2, strings.Count(all, "\n"), "want %s and a file aside:\n%s", want, all)
		require.Contains(t, all, want, "want %s and a file aside:\n%s", want, all)
		require.Contains(t, all, "aside: extra: ", "want %s and a file aside:\n%s", want, all)
		if i%2 == 0 {
			x.must(in.Unlink(e.Name))
		}
		x.must(in.Rename("aside", in, e.Name, false))
		if all := findings(r); all != "" {
			t.Fatalf("after the link is gone: %s", all)
		}
	}
}

// Whatever is done to nodes, they read back as files of a file system do.
func TestReadsBackAsAFile(t *testing.T) {
	v := view(t, 2)
	for n := range uint64(40) {
		rnd := rand.New(rand.NewPCG(n, 10))
		r, err := New(v, ".", Options{RecordOnly: true, Spool: t.TempDir()})
		require.NoError(t, err)
		_, e, _ := func() (*Node, tree.Entry, string) {
			for e := range v.Entries(0) {
				if e.Kind == tree.File && v.Size(e) > 3000 {
					return nil, e, ""
				}
			}
			return nil, tree.Entry{}, ""
		}()
		x := &restorer{t: t, v: v}
		expected := x.content(e)
		file, err := r.Root().Create(e.Name, 0o600)
		x.must(err)
		name := e.Name
		var model []byte
		for range 60 {
			switch rnd.IntN(6) {
			case 0:
				size := rnd.IntN(9000)
				x.must(file.Truncate(int64(size)))
				model = append(model[:min(size, len(model))], make([]byte, max(0, size-len(model)))...)
			case 1:
				other := []string{e.Name, "temporary"}[rnd.IntN(2)]
				x.must(r.Root().Rename(name, r.Root(), other, false))
				name = other
			case 2:
				at := rnd.IntN(9000)
				size := rnd.IntN(2000)
				x.must(file.Punch(int64(at), int64(size)))
				if at < len(model) {
					clear(model[at:min(len(model), at+size)])
				}
			default:
				at := rnd.IntN(9000)
				b := make([]byte, rnd.IntN(3000))
				for i := range b {
					b[i] = byte(rnd.Uint32())
				}
				if rnd.IntN(2) == 0 && at < len(expected) {
					copy(b, expected[at:])
				}
				_, err := file.WriteAt(b, int64(at))
				require.NoError(t, err)
				if at+len(b) > len(model) && len(b) > 0 {
					model = append(model, make([]byte, at+len(b)-len(model))...)
				}
				copy(model[min(at, len(model)):], b)
			}
			got := make([]byte, len(model)+10)
			k, err := file.ReadAt(got, 0)
			require.Equal(t, len(model), k, "case %d", n)
			require.True(t, err == io.EOF, "case %d: %d bytes of %d, %v", n, k, len(model), err)
			require.True(t, bytes.Equal(got[:k], model), "case %d: %d bytes of %d, %v", n, k, len(model), err)
			require.Equal(t, int64(len(model)), file.Size(), "case %d", n)
		}
		// What it says is wrong is what is wrong.
		x.must(r.Root().Rename(name, r.Root(), e.Name, false))
		wrong := make([]bool, len(model))
		for i := range min(len(model), len(expected)) {
			wrong[i] = model[i] != expected[i]
		}
		for _, d := range r.Report().Damage {
			if d.Path == e.Name && d.Kind == damage.Content {
				for i := d.Off; i < d.Off+d.Len; i++ {
					wrong[i] = false
				}
			}
		}
		if i := slices.Index(wrong, true); i >= 0 {
			t.Fatalf("case %d: byte %d of %s is wrong, and not said to be", n, i, e.Name)
		}
	}
}
