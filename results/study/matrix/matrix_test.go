package matrix

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/app"
	_ "github.com/reckon-bench/reckon/workloads/data/filetree"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

// parsed returns the file with its cells, planned.
func parsed(tb testing.TB, text string) (*File, []*Cell) {
	tb.Helper()
	f, err := Parse("m.yaml", []byte(text))
	require.NoError(tb, err)
	cells, err := f.Cells()
	require.NoError(tb, err)
	require.NoError(tb, f.Plan(cells))
	return f, cells
}

// thousand is a file of a thousand cells.
const thousand = `
system: [etcd, etcd-no-pre-vote]
topology: [simple, wan]
workload: uniform
fault: [none, leader]
flags: {duration: 9s, number-nodes: [3, 5], link-latency: [1, 10, 20, 40, 80]}
repeats: 13
exclude:
  - {fault: none, link-latency: 80, topology: wan, system: etcd}
thresholds: [ttr <= 1580ms]
`

// BenchmarkPlan reads and plans a thousand cells, as every call does first.
func BenchmarkPlan(b *testing.B) {
	for b.Loop() {
		parsed(b, thousand)
	}
}

func TestShardAll(t *testing.T) {
	s, err := ParseShard("all")
	assert.NoError(t, err)
	assert.Equal(t, Shard{}, s)
	assert.True(t, s.Has(&Cell{Order: 3}), "s %v, err %v", s, err)
}
