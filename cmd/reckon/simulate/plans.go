package simulate

import (
	"reflect"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// Plans answers what the commands matrix and compare ask about simulated plans. It implements launch.Simulator.
type Plans struct{}

// Check returns an error if the simulator refuses the plan.
func (Plans) Check(p *plan.Plan) error {
	s, err := sim.New(p)
	if err == nil {
		s.Close()
	}
	return err
}

// HaveSameStore reports whether both plans simulate the same store with the same settings.
func (Plans) HaveSameStore(a, b *plan.Plan) bool {
	var stores []any
	for _, p := range []*plan.Plan{a, b} {
		system, ok := p.System.(world.Simulable)
		if !ok {
			return false
		}
		simulated, err := system.Simulate(p.Setting, nil)
		if err != nil {
			return false // Check reports it
		}
		stores = append(stores, simulated)
	}
	return reflect.DeepEqual(stores[0], stores[1])
}
