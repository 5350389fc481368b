package launch

import "github.com/reckon-bench/reckon/reckon/plan"

// A Simulator examines plans before they run in virtual time. The simulator is optional, so commands are handed one.
type Simulator interface {
	// Check returns an error if the plan cannot be simulated.
	Check(p *plan.Plan) error
	// HaveSameStore reports whether both plans simulate the same store with the same settings.
	HaveSameStore(a, b *plan.Plan) bool
}
