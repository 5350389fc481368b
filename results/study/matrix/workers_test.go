package matrix

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestRowsShareTheNodesOfTheirWorkers(t *testing.T) {
	const head = "system: etcd\ntopology: simple\nfault: [leader, partial-partition]\nrepeats: 3\n"
	const repeats = 3
	for _, tc := range []struct {
		name, text string
		begun      *Basis
		isShared   bool
	}{
		{name: "Kibishii", text: "workload: uniform,kibishii", isShared: true},
		{name: "generated trees", text: "workload: filetree", isShared: true},
		{name: "a fixed leader", text: "workload: kibishii\nflags: {leader: n2}", isShared: true},
		{name: "two sizes", text: "workload: kibishii\nflags: {number-nodes: [3, 5]}", isShared: true},
		{name: "no blocks", text: "workload: kibishii\nblocks: false"},
		{name: "begun without blocks", text: "workload: kibishii", begun: &Basis{}},
		{name: "begun with blocks", text: "workload: kibishii", begun: &Basis{Blocks: true}, isShared: true},
	} {
		f, err := Parse("m.yaml", []byte(head+tc.text))
		require.NoError(t, err)
		if tc.begun != nil {
			f.Continue(tc.begun)
		}
		cells, err := f.Cells()
		require.NoError(t, err)
		require.NoError(t, f.Plan(cells))
		repeatOfSeed := map[uint64]int{}
		for _, c := range cells {
			p, err := plan.New(c.Args, plan.Flags{"seed": {fmt.Sprint(c.Seed)}, plan.BlockFlag: {c.Block}})
			require.NoError(t, err)
			seed := cmp.Or(p.Setting.WorkerSeed, p.Setting.Seed)
			if other, ok := repeatOfSeed[seed]; ok && other != c.Repeat {
				t.Errorf("%s: repeats %d and %d have the same seed for their workers", tc.name, other, c.Repeat)
			}
			repeatOfSeed[seed] = c.Repeat
		}
		want := len(cells)
		if tc.isShared {
			want = repeats
		}
		if len(repeatOfSeed) != want {
			t.Errorf("%s: got %d seeds for the workers of %d cells, want %d",
				tc.name, len(repeatOfSeed), len(cells), want)
		}
	}
}
