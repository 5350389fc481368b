package figure

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

func TestNodesOfEachSideAreDrawn(t *testing.T) {
	for _, size := range []int{5, 13, 30, 50} {
		var nodes []string
		for i := range size {
			nodes = append(nodes, fmt.Sprint("n", i+1))
		}
		for split := 1; split < size; split++ {
			victims := nodes[:split]
			others := nodes[split:]
			leader := nodes[size-1]
			cut := map[link.Path]history.Layer{}
			for path := range link.Cut(victims, others) {
				cut[path] = history.Layer{Cut: true}
			}
			for fault, state := range map[string]reachability{
				"cut": {links: cut}, "killed": {dead: victims}, "paused": {paused: victims},
			} {
				state.leader = leader
				drawn := chooseNodes(nodes, []reachability{state})
				for _, side := range [][]string{victims, others} {
					isHidden := func(n string) bool { return !slices.Contains(drawn, n) }
					got := slices.DeleteFunc(slices.Clone(side), isHidden)
					want := min(len(side), maxRingNodes/2)
					require.GreaterOrEqual(t, len(got), want, "%d of %d nodes %s: %v", split, size, fault, side)
					require.Contains(t, drawn, leader, "%d of %d nodes %s: %v", split, size, fault, side)
				}
			}
		}
	}
}
