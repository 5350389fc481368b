package disk

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A snapshot that is taken while a tree advances has all that was written before, and nothing that was
// begun after it. A copy is one too: it takes its time, in which the advance goes on.
func TestSnapshotInTheMiddleOfAnAdvance(t *testing.T) {
	tr, err := tree.New(tree.Spec{Seed: 4, Size: 3 << 20, Files: 400, Directories: 20, Fanout: 5, Symlinks: stream.DrawOne / 10, Holes: stream.DrawOne / 10, Change: stream.DrawOne / 2, Growth: stream.DrawOne / 10, Attributes: stream.DrawOne / 4}, 2)
	require.NoError(t, err)
	base := t.TempDir()
	dir := filepath.Join(base, "tree")
	snapshot := filepath.Join(base, "snapshot")
	o := Options{NoOwners: true}
	first := at(t, tr, 0)
	require.NoError(t, Generate(t.Context(), dir, first, o))
	o.Snapshot = func(ctx context.Context) error {
		return exec.CommandContext(ctx, "cp", "-a", "--reflink=auto", dir, snapshot).Run()
	}
	_, err = Advance(t.Context(), dir, o)
	require.NoError(t, err)
	cut, err := ReadCut(dir)
	require.NoError(t, err)
	total := countChanges(first, at(t, tr, 1))
	assert.Equal(t, 1, cut.Generation)
	assert.Equal(t, total/2, cut.Written)
	assert.LessOrEqual(t, len(cut.Writing), 2*o.workers()+1)
	assert.GreaterOrEqual(t, cut.Begun, cut.Written)
	assert.LessOrEqual(t, cut.Begun, total)
	verify := func() string {
		r, err := VerifySnapshot(t.Context(), snapshot, tr, cut, o)
		require.NoError(t, err)
		if len(r.Damage) == 0 {
			return ""
		}
		return r.Damage[0].String()
	}
	if wrong := verify(); wrong != "" {
		t.Fatal(wrong)
	}
	r, err := Verify(t.Context(), dir, at(t, tr, 1), o)
	require.NoError(t, err, "the tree itself")
	require.True(t, r.OK(), "the tree itself: %+v, %v", r, err)
	// A write that was acknowledged before the snapshot and is not in it: the first changed file is the old one.
	before := at(t, tr, 0)
	after := at(t, tr, 1)
	s := &snapshotCheck{before: before, after: after, cut: cut}
	lost := findEntry(t, after, s.pickWritten(), func(e tree.Entry) bool {
		return e.Kind == tree.File && before.Has(e) && after.Changed(e) && after.Size(e) > 100
	})
	old := filepath.Join(base, "old")
	require.NoError(t, Generate(t.Context(), old, before, Options{NoOwners: true}))
	path := after.Path(lost)
	kept := filepath.Join(base, "kept")
	move(t, filepath.Join(snapshot, path), kept)
	move(t, filepath.Join(old, path), filepath.Join(snapshot, path))
	wrong := verify()
	assert.True(t, strings.HasPrefix(wrong, path+": "),
		"%s is as it was before its acknowledged write; found %q", path, wrong)
	assert.False(t, !strings.Contains(wrong, "want") && !strings.Contains(wrong, "stale"),
		"%s is as it was before its acknowledged write; found %q", path, wrong)
	move(t, kept, filepath.Join(snapshot, path))
	if wrong := verify(); wrong != "" {
		t.Fatal(wrong)
	}
	// One that was begun only after it, and is in it. With an early end of the cut there are some.
	cut.Begun = cut.Written
	s.cut = cut
	early := findEntry(t, after, s.pickUntouched(), func(e tree.Entry) bool { return e.Kind == tree.File && !before.Has(e) })
	path = after.Path(early)
	require.NoError(t, os.WriteFile(filepath.Join(snapshot, path), []byte("early"), 0o600))
	if wrong := verify(); !strings.Contains(wrong, "made after the snapshot") && !strings.Contains(wrong, "want") {
		t.Errorf("%s was written after the snapshot; found %q", path, wrong)
	}
}

func at(t *testing.T, tr *tree.Tree, generation int) *tree.View {
	t.Helper()
	v, err := tr.At(generation)
	require.NoError(t, err)
	return v
}

// findEntry returns the first, in the order of a walk, that both want.
func findEntry(t *testing.T, v *tree.View, pick, want func(tree.Entry) bool) (found tree.Entry) {
	t.Helper()
	var walk func(d uint64) bool
	walk = func(d uint64) bool {
		var below []uint64
		for e := range v.Entries(d) {
			if e.Kind == tree.Directory {
				below = append(below, e.Number)
			} else if pick(e) && want(e) {
				found = e
				return true
			}
		}
		return slices.ContainsFunc(below, walk)
	}
	if !walk(0) {
		t.Fatal("there is no such file")
	}
	return found
}

func move(t *testing.T, from, to string) {
	t.Helper()
	require.NoError(t, os.Rename(from, to))
}
