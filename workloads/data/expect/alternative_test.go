package expect

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

func TestARestoreMayHoldEitherTreeButNotBoth(t *testing.T) {
	usual := view(t, 1)
	spec := usual.Tree().Spec
	spec.Redundancy = stream.DrawRateOf(0.05)
	other, err := tree.New(spec, 1)
	require.NoError(t, err)
	alternative, err := other.At(1)
	require.NoError(t, err)
	views := []*tree.View{usual, alternative}
	for i, v := range views {
		r, err := New(usual, ".", Options{Spool: t.TempDir(), Alternative: other})
		require.NoError(t, err)
		x := &restorer{t: t, r: rand.New(rand.NewPCG(1, 2)), v: v, first: map[uint64]*Node{}}
		x.directory(r.Root(), 0)
		if report := r.Report(); !report.OK() || x.wrong != nil {
			t.Errorf("tree %d: got %v, %v; want no damage", i, report.Kinds, x.wrong)
		}
		node, e, _ := pick(t, r, v, 0)
		x.v = views[1-i]
		if _, err := node.WriteAt(x.content(e), 0); err == nil {
			t.Errorf("tree %d: a file of the other tree was accepted", i)
		}
	}
	other.Seed++
	if _, err := New(usual, ".", Options{Alternative: other}); err == nil {
		t.Error("an alternative with another seed was accepted")
	}
}
