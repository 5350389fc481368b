package expect

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

func view(t *testing.T, g int) *tree.View {
	t.Helper()
	tr, err := tree.New(tree.Spec{
		Seed: 7, Size: 3 << 20, Files: 60, Directories: 8, Fanout: 3,
		Symlinks: stream.DrawRateOf(0.1), Holes: stream.DrawRateOf(0.2), HardLinks: stream.DrawRateOf(0.3), Xattrs: stream.DrawRateOf(0.3),
		Change: stream.DrawRateOf(0.2), Growth: stream.DrawRateOf(0.05), Start: time.Unix(1e9, 0), Period: time.Hour,
	}, 3)
	require.NoError(t, err)
	v, err := tr.At(g)
	require.NoError(t, err)
	return v
}

// A restorer restores as tools do: in parts, in any order, overlapping, leaving out
// holes, under temporary names.
type restorer struct {
	t     *testing.T
	r     *rand.Rand
	v     *tree.View
	first map[uint64]*Node
	wrong error
}

func (r *restorer) must(err error) {
	r.t.Helper()
	if err != nil {
		if errors.Is(err, ErrWrong) {
			r.wrong = err
			return
		}
		r.t.Fatal(err)
	}
}

func (r *restorer) directory(into *Node, number uint64) {
	for e := range r.v.Entries(number) {
		switch e.Kind {
		case tree.Directory:
			temporary := "tmp." + e.Name
			n, err := into.Mkdir(temporary, 0o700)
			r.must(err)
			late := r.r.IntN(2) == 0
			if late {
				r.directory(n, e.Number)
			}
			r.must(into.Rename(temporary, into, e.Name, false))
			if !late {
				r.directory(n, e.Number)
			}
			r.attributes(n, e)
		case tree.Symlink:
			n, err := into.Symlink(e.Name, r.v.Target(e))
			r.must(err)
			r.attributes(n, e)
		case tree.File:
			if n := r.first[e.Number]; n != nil {
				r.must(into.Link(e.Name, n))
				continue
			}
			r.first[e.Number] = r.file(into, e)
		}
	}
}

func (r *restorer) attributes(n *Node, e tree.Entry) {
	a := r.v.Attributes(e)
	n.SetAttributes(func(got *Attributes) {
		got.Mode = a.Mode
		got.UID = a.UID
		got.GID = a.GID
		if e.Kind != tree.Directory {
			got.Time = a.Time
		}
	})
	for name, value := range a.Xattrs {
		n.SetXattr(name, value, false)
	}
}

// content are the entry's bytes, with whatever a test does to them.
func (r *restorer) content(e tree.Entry) []byte {
	f, err := r.v.File(e)
	r.must(err)
	b := make([]byte, f.Size())
	_, err = f.ReadAt(b, 0)
	r.must(err)
	return b
}

func (r *restorer) file(into *Node, e tree.Entry) *Node {
	name := e.Name
	if r.r.IntN(2) == 0 {
		name = "." + e.Name + ".tmp"
	}
	n, err := into.Create(name, 0o600)
	r.must(err)
	b := r.content(e)
	r.must(n.Truncate(int64(len(b))))
	var starts []int
	const part = 5000
	for at := 0; at < len(b); at += part {
		starts = append(starts, at)
	}
	r.r.Shuffle(len(starts), func(i, j int) { starts[i], starts[j] = starts[j], starts[i] })
	for _, at := range starts {
		lo := max(0, at-r.r.IntN(100))
		hi := min(len(b), at+part+r.r.IntN(100))
		if slices.Max(b[lo:hi]) > 0 || r.r.IntN(2) == 0 {
			_, err := n.WriteAt(b[lo:hi], int64(lo))
			r.must(err)
		}
	}
	if name != e.Name {
		r.must(into.Rename(name, into, e.Name, false))
	}
	got := make([]byte, len(b))
	k, err := n.ReadAt(got, 0)
	require.Equal(r.t, len(b), k, "%s reads back otherwise", e.Name)
	require.False(r.t, err != nil && err != io.EOF,
		"%s reads back otherwise: %d of %d bytes, %v", e.Name, k, len(b), err)
	require.True(r.t, bytes.Equal(got, b), "%s reads back otherwise: %d of %d bytes, %v", e.Name, k, len(b), err)
	r.attributes(n, e)
	return n
}

func restored(t *testing.T, g int, o Options) (*Restore, *restorer) {
	t.Helper()
	v := view(t, g)
	o.Spool = t.TempDir()
	r, err := New(v, ".", o)
	require.NoError(t, err)
	x := &restorer{t: t, r: rand.New(rand.NewPCG(uint64(g), 9)), v: v, first: map[uint64]*Node{}}
	x.directory(r.Root(), 0)
	return r, x
}

func TestRestoreOfEveryGeneration(t *testing.T) {
	for g := range 4 {
		r, x := restored(t, g, Options{})
		_, err := r.Root().Create(damage.LabelName, 0o644)
		require.NoError(t, err) // a backup of a generated directory has it
		report := r.Report()
		want := x.v.Totals()
		assert.True(t, report.OK(),
			"generation %d: %d files, %d directories, %d bytes of %+v; %v", g, report.Files, report.Directories, report.Bytes, want, report.Damage)
		assert.Equal(t, want.Files, report.Files, "generation %d: %v", g, report.Damage)
		assert.Equal(t, want.Directories, report.Directories, "generation %d: %v", g, report.Damage)
		assert.Equal(t, want.Bytes, report.Bytes, "generation %d: %v", g, report.Damage)
	}
}

// pick returns a plain file of some size and its node.
func pick(t *testing.T, r *Restore, v *tree.View, n int) (*Node, tree.Entry, string) {
	for d := range uint64(9) {
		for e := range v.Entries(d) {
			if e.Kind != tree.File || v.Links(e) > 1 || v.Size(e) < 20_000 {
				continue
			}
			if n--; n >= 0 {
				continue
			}
			at := r.Root()
			for part := range strings.SplitSeq(v.Path(e), "/") {
				var err error
				at, err = at.Lookup(part)
				require.NoError(t, err)
			}
			return at, e, v.Path(e)
		}
	}
	t.Fatal("no such file")
	return nil, tree.Entry{}, ""
}

func findings(r *Restore) string {
	all := ""
	for _, d := range r.Report().Damage {
		all += d.String() + "\n"
	}
	return all
}

// A wrong write fails with the origin of its bytes; written over, it is forgotten.
func TestWrongWritesAreNamed(t *testing.T) {
	r, x := restored(t, 2, Options{})
	n, e, path := pick(t, r, x.v, 0)
	_, other, otherPath := pick(t, r, x.v, 2)
	b := x.content(e)
	foreign := x.content(other)
	at := int64(777)
	before := n.Attributes()
	_, err := n.WriteAt(foreign[333:5333], at)
	require.ErrorIs(t, err, ErrWrong)
	require.ErrorContains(t, err, fmt.Sprintf("bytes of another file, %q", otherPath))
	got := make([]byte, 5000)
	_, err = n.ReadAt(got, at)
	if assert.NoError(t, err, "what was written wrongly does not read back") {
		assert.True(t, bytes.Equal(got, foreign[333:5333]), "what was written wrongly does not read back")
	}
	n.SetAttributes(func(a *Attributes) { *a = before })
	all := findings(r)
	assert.Equal(t, 1, strings.Count(all, "\n"))
	assert.True(t, strings.HasPrefix(all, path+": content: bytes 777 to"), all)
	assert.Contains(t, all, fmt.Sprintf("bytes of another file, %q", otherPath))
	if _, err := n.WriteAt(b[2000:2100], 2000); err != nil {
		t.Errorf("a right write amid wrong bytes: %v", err)
	}
	half := int64(2000)
	_, err = n.WriteAt(b[at:at+half], at)
	require.NoError(t, err)
	n.SetAttributes(func(a *Attributes) { *a = before })
	d := r.Report().Damage
	if assert.Len(t, d, 1) {
		assert.Equal(t, at+half, d[0].Off)
		if assert.NotNil(t, d[0].Origin) {
			assert.Equal(t, 333+half, d[0].Origin.Offset)
		}
	}
	_, err = n.WriteAt(b, 0)
	require.NoError(t, err)
	n.SetAttributes(func(a *Attributes) { *a = before })
	if all := findings(r); all != "" {
		t.Errorf("after all is written over: %s", all)
	}
}

// A file may have more wrong places than are traced: none of them is taken for right.
func TestEveryWrongPlaceCounts(t *testing.T) {
	r, x := restored(t, 2, Options{})
	n, e, path := pick(t, r, x.v, 0)
	b := x.content(e)
	before := n.Attributes()
	wrong := bytes.Clone(b[:damage.MaxDamage+100])
	for i := range wrong {
		wrong[i] ^= 1
		if _, err := n.WriteAt(wrong[i:i+1], int64(i)); !errors.Is(err, ErrWrong) {
			t.Fatalf("wrong byte %d: %v", i, err)
		}
	}
	got := make([]byte, len(wrong))
	_, err := n.ReadAt(got, 0)
	assert.NoError(t, err, "what was written wrongly does not read back")
	assert.True(t, bytes.Equal(got, wrong), "what was written wrongly does not read back: %v", err)
	_, err = n.WriteAt(b[:damage.MaxDamage], 0)
	require.NoError(t, err)
	n.SetAttributes(func(a *Attributes) { *a = before })
	all := findings(r)
	assert.Equal(t, 1, strings.Count(all, "\n"))
	assert.True(t, strings.HasPrefix(all, path+": content: bytes 1000 to 1099: "), all)
}

// Bytes that could not be kept until their name is known do not count as right under it.
func TestWhatIsNotSpooledIsNotRight(t *testing.T) {
	v := view(t, 2)
	_, err := New(v, ".", Options{Spool: filepath.Join(t.TempDir(), "absent")})
	assert.ErrorContains(t, err, "absent: must be an existing directory", "a spool that is not there")
	x := &restorer{t: t, v: v}
	var e tree.Entry
	for c := range v.Entries(0) {
		if c.Kind == tree.File && v.Links(c) == 1 && v.Size(c) > 1000 {
			e = c
		}
	}
	for want, write := range map[string]func(spool string, n *Node, b []byte){
		e.Name + ": size: truncated: has 0 bytes": func(spool string, n *Node, b []byte) {
			x.must(os.Remove(spool))
			if _, err := n.WriteAt(b, 0); err == nil {
				t.Error("a write that cannot be kept succeeds")
			}
		},
		e.Name + ": failed: bytes 0 to ": func(_ string, n *Node, b []byte) {
			_, err := n.WriteAt(b, 0)
			x.must(err)
			x.must(n.file.spool.Close())
		},
	} {
		spool := t.TempDir()
		r, err := New(v, ".", Options{Spool: spool})
		x.must(err)
		n, err := r.Root().Create("temporary", 0o600)
		x.must(err)
		write(spool, n, x.content(e))
		x.attributes(n, e)
		_ = r.Root().Rename("temporary", r.Root(), e.Name, false) // may fail, but the name is there
		if all := findings(r); !strings.Contains(all, want) {
			t.Errorf("want %q:\n%s", want, all)
		}
	}
}

// solid returns where the file has n bytes of data that generation 0 had not there, but others.
func (r *restorer) solid(e tree.Entry, n int) int64 {
	f, err := r.v.File(e)
	r.must(err)
	b := r.content(e)
	old := make([]byte, f.File.At(0).Size())
	_, err = f.File.At(0).ReadAt(old, 0)
	r.must(err)
	for at := 0; at+n < min(len(b), len(old)); at += 500 {
		same := 0
		zeros := 0
		for i := at; i < at+n; i++ {
			if b[i] == old[i] {
				same++
			}
			if b[i] == 0 || old[i] == 0 {
				zeros++
			}
		}
		if same < n/50 && zeros < n/50 {
			return int64(at)
		}
	}
	return -1
}

func TestEveryDamageIsReported(t *testing.T) {
	for name, c := range map[string]struct {
		do   func(t *testing.T, r *Restore, x *restorer, n *Node, e tree.Entry, in *Node)
		want string
	}{
		"stale": {func(t *testing.T, r *Restore, x *restorer, n *Node, e tree.Entry, in *Node) {
			f, err := x.v.File(e)
			x.must(err)
			b := make([]byte, 2000)
			_, err = f.File.At(0).ReadAt(b, x.solid(e, 2000))
			x.must(err)
			_, err = n.WriteAt(b, x.solid(e, 2000))
			x.must(err)
		}, "stale: "},
		"truncated": {func(t *testing.T, r *Restore, x *restorer, n *Node, e tree.Entry, in *Node) {
			x.must(n.Truncate(x.v.Size(e) - 1))
		}, "size: truncated"},
		"too long": {func(t *testing.T, r *Restore, x *restorer, n *Node, e tree.Entry, in *Node) {
			_, err := n.WriteAt([]byte("more"), x.v.Size(e))
			x.must(err)
		}, "size: too long"},
		"hole": {func(t *testing.T, r *Restore, x *restorer, n *Node, e tree.Entry, in *Node) {
			x.must(n.Punch(x.solid(e, 2000)+50, 100))
		}, "was never written"},
		"cut and grown": {func(t *testing.T, r *Restore, x *restorer, n *Node, e tree.Entry, in *Node) {
			x.must(n.Truncate(x.v.Size(e) - 1))
			x.must(n.Truncate(x.v.Size(e)))
		}, "was never written"},
		"missing": {func(t *testing.T, r *Restore, x *restorer, n *Node, e tree.Entry, in *Node) {
			x.must(in.Unlink(e.Name))
		}, "missing: was not restored"},
		"extra": {func(t *testing.T, r *Restore, x *restorer, n *Node, e tree.Entry, in *Node) {
			_, err := in.Create("notes", 0o644)
			x.must(err)
		}, "notes: extra"},
		"mode": {func(t *testing.T, r *Restore, x *restorer, n *Node, e tree.Entry, in *Node) {
			n.SetAttributes(func(a *Attributes) { a.Mode ^= 1 })
		}, "mode: is"},
		"owner": {func(t *testing.T, r *Restore, x *restorer, n *Node, e tree.Entry, in *Node) {
			n.SetAttributes(func(a *Attributes) { a.UID++ })
		}, "owner: is"},
		"time": {func(t *testing.T, r *Restore, x *restorer, n *Node, e tree.Entry, in *Node) {
			n.SetAttributes(func(a *Attributes) { a.Time = a.Time.Add(1) })
		}, "time: is"},
		"renamed": {func(t *testing.T, r *Restore, x *restorer, n *Node, e tree.Entry, in *Node) {
			x.must(in.Rename(e.Name, in, "other", false))
		}, "other: extra"},
	} {
		t.Run(name, func(t *testing.T) {
			r, x := restored(t, 2, Options{RecordOnly: true})
			var n, in *Node
			var e tree.Entry
			for i := 0; ; i++ { // one that changed after its first generation, of which there is a stale state
				n, e, _ = pick(t, r, x.v, i)
				f, err := x.v.File(e)
				x.must(err)
				if f.File.History.Birth == 0 && x.solid(e, 2000) >= 0 {
					break
				}
			}
			for at := range n.names {
				in = at.in
			}
			before := n.Attributes()
			c.do(t, r, x, n, e, in)
			if name != "mode" && name != "owner" && name != "time" {
				n.SetAttributes(func(a *Attributes) { *a = before })
			}
			all := findings(r)
			assert.Contains(t, all, c.want, e.Name)
			assert.False(t, name != "renamed" && strings.Count(all, "\n") != 1,
				"want %q of %s:\n%s", c.want, e.Name, all)
		})
	}
}
