package disk

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

func spec() tree.Spec {
	return tree.Spec{
		Seed: 12, Size: 8 << 20, Files: 120, Directories: 12, Fanout: 4,
		Symlinks: stream.DrawRateOf(0.05), Holes: stream.DrawRateOf(0.2), HardLinks: stream.DrawRateOf(0.2), Xattrs: stream.DrawRateOf(0.2),
		Change: stream.DrawRateOf(0.1), Growth: stream.DrawRateOf(0.03), Attributes: stream.DrawRateOf(0.1),
		Start: time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC), Period: 48 * time.Hour,
	}
}

func options() Options { return Options{NoOwners: os.Geteuid() != 0, Workers: 3} }

func view(t *testing.T, s tree.Spec, g int) *tree.View {
	t.Helper()
	tr, err := tree.New(s, 6)
	require.NoError(t, err)
	v, err := tr.At(g)
	require.NoError(t, err)
	return v
}

func generate(t *testing.T, v *tree.View) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "tree")
	require.NoError(t, Generate(context.Background(), dir, v, options()))
	return dir
}

func verify(t *testing.T, dir string, v *tree.View) *damage.Report {
	t.Helper()
	r, err := Verify(context.Background(), dir, v, options())
	require.NoError(t, err)
	return r
}

// right wants the tree to verify, and to be what a plain walk finds.
func right(t *testing.T, dir string, v *tree.View) {
	t.Helper()
	r := verify(t, dir, v)
	want := v.Totals()
	require.True(t, r.OK(),
		"generation %d: %d files, %d directories, %d bytes, want %+v; %v", r.Generation, r.Files, r.Directories, r.Bytes, want, r.Damage)
	require.Equal(t, want.Files, r.Files, "generation %d: %v", r.Generation, r.Damage)
	require.Equal(t, want.Directories, r.Directories, "generation %d: %v", r.Generation, r.Damage)
	require.Equal(t, want.Bytes, r.Bytes, "generation %d: %v", r.Generation, r.Damage)
	var got tree.Totals
	inodes := map[uint64]bool{}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || path == dir || d.Name() == LabelName {
			return err
		}
		name, _ := filepath.Rel(dir, path)
		info, err := d.Info()
		if err != nil {
			return err
		}
		should, err := fs.Lstat(v.FS(), name)
		if err != nil || should.Mode() != info.Mode() && d.Type() != fs.ModeSymlink || !d.IsDir() && !should.ModTime().Equal(info.ModTime()) {
			t.Errorf("%s: %v, want %v, %v", name, info, should, err)
			return nil
		}
		switch {
		case d.IsDir():
			got.Directories++
			return nil
		case d.Type() == fs.ModeSymlink:
			got.Symlinks++
		default:
			is, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			said, err := fs.ReadFile(v.FS(), name)
			assert.NoError(t, err, name)
			assert.True(t, bytes.Equal(is, said), "%s: %d bytes, want %d, %v", name, len(is), len(said), err)
			if ino := info.Sys().(*syscall.Stat_t).Ino; !inodes[ino] {
				inodes[ino] = true
				got.Inodes++
				got.Bytes += info.Size()
			}
		}
		got.Files++
		return nil
	})
	assert.NoError(t, err)
	assert.Equal(t, want, got)
}

func TestGenerations(t *testing.T) {
	for name, change := range map[string]func(*tree.Spec){
		"all": func(*tree.Spec) {},
		"aligned": func(s *tree.Spec) {
			s.Spread.Extent = 8192
			s.Spread.Align = 4096
		},
		"text": func(s *tree.Spec) {
			s.Redundancy = stream.DrawOne / 2
			s.Duplication = 2
			s.Spread.Extent = 500
			s.Spread.Align = 1
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := spec()
			change(&s)
			dir := generate(t, view(t, s, 0))
			right(t, dir, view(t, s, 0))
			for g := 1; g <= 3; g++ {
				got, err := Advance(context.Background(), dir, options())
				require.NoError(t, err)
				require.Equal(t, g, got)
				right(t, dir, view(t, s, g))
			}
			if r := verify(t, dir, view(t, s, 2)); r.OK() {
				t.Error("generation 3 passes for generation 2")
			}
			right(t, generate(t, view(t, s, 3)), view(t, s, 3))
		})
	}
}

// What does not change is not written to.
func TestAdvanceTouchesOnlyWhatChanges(t *testing.T) {
	s := spec()
	dir := generate(t, view(t, s, 0))
	written := func() map[string]syscall.Timespec {
		all := map[string]syscall.Timespec{}
		v := view(t, s, 0)
		_ = fs.WalkDir(v.FS(), ".", func(path string, d fs.DirEntry, err error) error {
			var st syscall.Stat_t
			if syscall.Lstat(filepath.Join(dir, path), &st) == nil && !d.IsDir() {
				all[path] = st.Ctim
			}
			return err
		})
		return all
	}
	before := written()
	_, err := Advance(context.Background(), dir, options())
	require.NoError(t, err)
	old := view(t, s, 0)
	v := view(t, s, 1)
	kept := 0
	changed := 0
	for path, is := range written() {
		e, ok := v.Resolve(path)
		if !ok {
			t.Errorf("%s is still there", path)
			continue
		}
		moved := before[path] != is
		was := old.Attributes(e)
		now := v.Attributes(e)
		newOwner := was.UID != now.UID || was.GID != now.GID
		was.UID = now.UID
		was.GID = now.GID
		should := v.Changed(e) || !sameAttributes(was, now) || old.Links(e) != v.Links(e)
		if newOwner && !should && options().NoOwners {
			continue // it need not be touched, but may be
		}
		if should = should || newOwner; moved != should {
			t.Errorf("%s: touched %v, want %v", path, moved, should)
		}
		if moved {
			changed++
		} else {
			kept++
		}
	}
	assert.GreaterOrEqual(t, kept, 30)
	assert.GreaterOrEqual(t, changed, 10)
}

// A call that was cut short says so, and the same call goes on and does not begin again.
func TestInterruptedCallsGoOn(t *testing.T) {
	s := spec()
	dir := filepath.Join(t.TempDir(), "tree")
	v := view(t, s, 0)
	cut := func(do func(context.Context, Options) error, after int64) {
		t.Helper()
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		o := options()
		o.Progress = new(Progress)
		ended := make(chan struct{})
		go func() {
			for {
				if files, _ := o.Progress.Done(); files >= after {
					cancel()
					return
				}
				select {
				case <-ended:
					return
				case <-time.After(100 * time.Microsecond):
				}
			}
		}()
		err := do(ctx, o)
		close(ended)
		if err != nil && !strings.Contains(err.Error(), "is incomplete; run the same command again to resume") {
			t.Fatal(err)
		}
	}
	for _, after := range []int64{5, 30, 80} {
		cut(func(ctx context.Context, o Options) error { return Generate(ctx, dir, v, o) }, after)
	}
	if l, err := ReadLabel(dir); err != nil {
		t.Fatal(err)
	} else if l.Writing == 0 {
		_, err := Advance(context.Background(), dir, options())
		assert.ErrorContains(t, err, "is incomplete; run generate again", "advanced what is not complete")
	}
	require.NoError(t, Generate(context.Background(), dir, v, options()))
	right(t, dir, v)
	for _, after := range []int64{5, 30, 80} {
		if l, err := ReadLabel(dir); err != nil || l.Generation == 1 {
			break
		}
		cut(func(ctx context.Context, o Options) error { _, err := Advance(ctx, dir, o); return err }, after)
	}
	if l, _ := ReadLabel(dir); l.Generation == 0 {
		_, err := Advance(context.Background(), dir, options())
		require.NoError(t, err)
	}
	right(t, dir, view(t, s, 1))
}

func TestRefusesOtherDirectories(t *testing.T) {
	s := spec()
	v := view(t, s, 0)
	dir := generate(t, v)
	other := s
	other.Seed++
	full := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(full, "mine"), nil, 0o644))
	for what, c := range map[string]struct {
		dir  string
		v    *tree.View
		want string
	}{
		"another seed":       {dir, view(t, other, 0), "holds a tree of another configuration (seed 12"},
		"another generation": {dir, view(t, s, 1), "holds generation 0; use advance for the next generation"},
		"somebody's files":   {full, v, `contains "mine" and is not a generated tree`},
		"a file":             {filepath.Join(full, "mine"), v, "not a directory"},
	} {
		err := Generate(context.Background(), c.dir, c.v, options())
		assert.ErrorContains(t, err, c.want, what)
	}
	if _, err := Advance(context.Background(), full, options()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("advance of a directory with no label: %v", err)
	}
	label := filepath.Join(dir, LabelName)
	text, err := os.ReadFile(label)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(label, bytes.Replace(text, []byte(`"format": 1`), []byte(`"format": 99`), 1), 0o644))
	_, err = ReadLabel(dir)
	assert.ErrorContains(t, err, "format 99; this reckon has format 1", "another format")
	require.NoError(t, errors.Join(os.Remove(label), os.Symlink("/dev/zero", label)))
	_, err = ReadLabel(dir)
	assert.ErrorContains(t, err, "longer than", "a label without an end")
	right(t, generate(t, v), v)
}

// A full disk is said in one line, and with more room the same call goes on.
func TestFullDiskGoesOn(t *testing.T) {
	dir := t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size=5m"); err != nil {
		testenv.Skip(t, "the right to mount: ", err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(dir, 0); err != nil {
			t.Error(err)
		}
	})
	s := spec()
	s.Size = 8 << 20
	s.Xattrs = 0
	v := view(t, s, 0)
	into := filepath.Join(dir, "tree")
	err := Generate(context.Background(), into, v, options())
	require.ErrorIs(t, err, unix.ENOSPC)
	require.ErrorContains(t, err, "generation 0 is incomplete; run the same command again to resume")
	require.NotContains(t, err.Error(), "\n")
	if r := verify(t, into, v); r.OK() {
		t.Error("what is there in part is said to be whole")
	}
	require.NoError(t, unix.Mount("tmpfs", dir, "tmpfs", unix.MS_REMOUNT, "size=50m"))
	require.NoError(t, Generate(context.Background(), into, v, options()))
	right(t, into, v)
}

// Trees that are too deep for a path, and too wide for a list.
func TestExtremeTrees(t *testing.T) {
	for name, change := range map[string]func(*tree.Spec){
		"deep": func(s *tree.Spec) {
			s.Directories = 500
			s.Fanout = 1
		},
		"huge": func(s *tree.Spec) {
			s.Directories = 0
			s.Files = 2_000
		},
		"empty": func(s *tree.Spec) {
			s.Directories = 0
			s.Files = 0
			s.Size = 0
		},
		"links": func(s *tree.Spec) { s.HardLinks = stream.DrawOne },
		"tiny": func(s *tree.Spec) {
			s.Files = 3
			s.Size = 3
			s.Symlinks = 0
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := spec()
			s.Size = 1 << 20
			s.Files = 200
			change(&s)
			if name == "deep" {
				needLongPaths(t)
			}
			dir := generate(t, view(t, s, 0))
			for g := range 3 {
				if g > 0 {
					_, err := Advance(context.Background(), dir, options())
					require.NoError(t, err)
				}
				v := view(t, s, g)
				r := verify(t, dir, v)
				want := v.Totals()
				if assert.True(t, r.OK(),
					"generation %d: %d files, %d directories, %d bytes of %+v; %v", g, r.Files, r.Directories, r.Bytes, want, r.Damage) {
					assert.Equal(t, want.Files, r.Files, "generation %d: %v", g, r.Damage)
					assert.Equal(t, want.Directories, r.Directories, "generation %d: %v", g, r.Damage)
					assert.Equal(t, want.Bytes, r.Bytes, "generation %d: %v", g, r.Damage)
				}
			}
		})
	}
}

// needLongPaths skips the test if the file system refuses paths beyond PATH_MAX, as fuse-overlayfs does.
func needLongPaths(t *testing.T) {
	t.Helper()
	root, err := os.OpenRoot(t.TempDir())
	require.NoError(t, err)
	defer root.Close()
	name := strings.Repeat("d", 200) + "/"
	if err := root.MkdirAll(strings.Repeat(name, 2*unix.PathMax/len(name)), 0o755); err != nil {
		testenv.Skip(t, "paths longer than PATH_MAX: ", errors.Unwrap(err))
	}
}
