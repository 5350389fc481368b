package compare_test

import (
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// BenchmarkTwoThousandRuns compares 2 x 1,000 recorded runs, from their directories to the last
// figure.
func BenchmarkTwoThousandRuns(b *testing.B) {
	root := b.TempDir()
	rng := rand.New(rand.NewPCG(1, 1))
	x := resultstest.ComparedSide(b, root, "a", 1000, func(int) resultstest.ComparedRun { return resultstest.ComparedLikeEtcd(rng, "etcd", 0) })
	y := resultstest.ComparedSide(b, root, "b", 1000, func(int) resultstest.ComparedRun { return resultstest.ComparedLikeEtcd(rng, "etcd-no-pre-vote", 10) })
	out := b.TempDir()
	load := func(path string) compare.Side {
		s, err := compare.Load([]string{path})
		require.NoError(b, err)
		return s
	}
	for b.Loop() {
		c, err := compare.Compare(load(x), load(y), false)
		if err == nil {
			err = errors.Join(compare.WriteFigures(c, out), c.Write(out))
		}
		require.NoError(b, err)
	}
}
