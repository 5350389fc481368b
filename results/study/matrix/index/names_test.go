package index

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

func TestShortNames(t *testing.T) {
	cell := func(topology, fault string, flags ...string) *matrix.Cell {
		c := &matrix.Cell{
			Args:  plan.Args{System: "etcd", Topology: topology, Workload: "uniform", Fault: fault},
			Flags: plan.Flags{"duration": {"9s"}},
		}
		for pair := range slices.Chunk(flags, 2) {
			c.Flags[pair[0]] = pair[1:]
		}
		return c
	}
	labelled := cell("simple", "none", "rate", "5")
	labelled.Label = "slow clients"
	const regions = "frankfurt,frankfurt,virginia"
	for name, tc := range map[string]struct {
		cells []*matrix.Cell
		want  []string
	}{
		"a single configuration": {[]*matrix.Cell{cell("wan", "leader")}, []string{"etcd wan uniform leader"}},
		"a flag that follows from an argument": {
			[]*matrix.Cell{
				cell("simple", "none"),
				cell("wan", "leader", "wan-regions", regions, "link-loss", "0"),
				cell("wan", "leader", "wan-regions", regions, "link-loss", "1%"),
			},
			[]string{"simple none", "wan leader link-loss=0", "wan leader link-loss=1%"},
		},
		"flags that vary together": {
			[]*matrix.Cell{
				cell("wan", "none", "wan-regions", regions, "number-nodes", "3"),
				cell("wan", "none", "wan-regions", regions+",tokyo", "number-nodes", "4"),
			},
			[]string{"number-nodes=3", "number-nodes=4"},
		},
		"flags that vary apart": {
			[]*matrix.Cell{
				cell("wan", "none", "rate", "1", "clients", "1"),
				cell("wan", "none", "rate", "1", "clients", "2"),
				cell("wan", "none", "rate", "2", "clients", "1"),
			},
			[]string{"clients=1 rate=1", "clients=2 rate=1", "clients=1 rate=2"},
		},
		"the file's own name": {[]*matrix.Cell{labelled, cell("simple", "leader")}, []string{"slow clients", "leader"}},
	} {
		// A shard has the names of the whole matrix.
		x := &Index{Cells: Cells(tc.cells[:1]), OtherCells: tc.cells[1:], Dimensions: matrix.Dimensions(tc.cells)}
		var got []string
		for _, c := range tc.cells {
			got = append(got, x.ShortNames()[c.Configuration(x.Dimensions)])
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
