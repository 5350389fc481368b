package gossip

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
	"github.com/reckon-bench/reckon/systems/gossip/server"
)

var _ world.Simulable = (*gossipStore)(nil)

// Simulate returns gossip's members. They run the real state machine on a simulated log.
func (g *gossipStore) Simulate(s reckon.Setting, _ *invariant.Checker) (node.System, error) {
	if d := server.WALDurability(g.tuning.Durability); d != server.WALSync {
		return nil, fmt.Errorf("--durability %s: cannot be simulated; %s can", d, server.WALSync)
	}
	return simulatedSystem(simulatedOptions{Nodes: s.Nodes, Config: g.tuning.Core(), Rank: g.rank}), g.tuning.Valid()
}
