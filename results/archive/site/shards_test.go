package site

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/results/archive"
)

func TestMergedShardsAreOneMatrix(t *testing.T) {
	x := &archive.Index{Matrices: []*archive.Matrix{{Path: "shard"}, {Path: "all"}, {Path: "just begun"}}}
	for i, matrix := range []string{"shard", "all", "all"} {
		x.Runs = append(x.Runs, &archive.Run{Matrix: matrix, Started: time.Unix(1, 0), Seed: uint64(i / 2)})
	}
	if got := wholeMatrices(x); len(got) != 2 || got[0].Path != "all" {
		t.Errorf("got %d matrices, the first %+v; want the merged one, and that without runs", len(got), got[0])
	}
}
