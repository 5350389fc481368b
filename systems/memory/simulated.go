package memory

import (
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

var _ world.Simulable = (*memory)(nil)

// Simulate returns the one server of memory and memory-liar.
func (m *memory) Simulate(reckon.Setting, *invariant.Checker) (node.System, error) {
	if m.lies != nil {
		return world.MemorySystem(m.lies.rate), nil
	}
	return world.MemorySystem(0), nil
}
