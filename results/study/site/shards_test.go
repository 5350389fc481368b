package site

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
)

func TestMergedShardsAreOneMatrix(t *testing.T) {
	x := &archive.Index{Matrices: []*archive.Matrix{{Path: "shard"}, {Path: "all"}, {Path: "just begun"}}}
	for i, matrix := range []string{"shard", "all", "all"} {
		x.Runs = append(x.Runs, &archive.Run{Matrix: matrix, Started: time.Unix(1, 0), Seed: uint64(i / 2)})
	}
	got := wholeMatrices(x)
	if assert.Len(t, got, 2, "want the merged one, and that without runs") {
		assert.Equal(t, "all", got[0].Path, "want the merged one, and that without runs")
	}
}

func TestAShardStaysIfItsMergeSaysLess(t *testing.T) {
	const passed, failed = results.StatusValid, results.StatusInvalid
	for _, tc := range []struct {
		shard, merge archive.Matrix
		want         int
	}{
		{archive.Matrix{Outcome: failed, Gated: "p99"}, archive.Matrix{Outcome: passed}, 2},
		{archive.Matrix{Outcome: failed, Gated: "p99"}, archive.Matrix{Outcome: failed}, 2},
		{archive.Matrix{Outcome: passed, Gated: "p99"}, archive.Matrix{Outcome: passed}, 2},
		{archive.Matrix{Outcome: failed}, archive.Matrix{Outcome: passed}, 2},
		{archive.Matrix{Outcome: failed, Gated: "p99"}, archive.Matrix{Outcome: failed, Gated: "p99"}, 1},
		{archive.Matrix{Outcome: failed}, archive.Matrix{Outcome: failed}, 1},
		{archive.Matrix{Outcome: passed}, archive.Matrix{Outcome: failed, Gated: "p99"}, 1},
	} {
		tc.shard.Path = "shard"
		tc.merge.Path = "all"
		x := &archive.Index{Matrices: []*archive.Matrix{&tc.shard, &tc.merge}}
		for i, matrix := range []string{"shard", "all", "all"} {
			x.Runs = append(x.Runs, &archive.Run{Matrix: matrix, Started: time.Unix(1, 0), Seed: uint64(i / 2)})
		}
		if got := len(wholeMatrices(x)); got != tc.want {
			t.Errorf("%+v: got %d matrices", tc, got)
		}
	}
}
