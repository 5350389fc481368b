package preview

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// CheckNetem returns an error if the kernel's netem cannot emulate the plan's links, or what a built-in fault adds.
func CheckNetem(p *plan.Plan) error {
	jitter := maxJitter(p.Links)
	injections := slices.DeleteFunc(p.NewInjections(), func(s plan.Injection) bool {
		return !trait.IsBuiltIn(s.Fault) // a user's own fault may have side effects
	})
	replay(p, injections, func(m *model, _, _ time.Duration) {
		for _, overlay := range m.overlays { // jitters never add up
			jitter = max(jitter, maxJitter(*overlay))
		}
	})
	if jitter > link.NetemJitter {
		return fmt.Errorf("netem allows a jitter of at most %v, not %v",
			link.NetemJitter.Truncate(time.Millisecond), jitter)
	}
	return nil
}

func maxJitter(links link.Matrix) (jitter time.Duration) {
	for _, shape := range links {
		jitter = max(jitter, shape.Jitter)
	}
	return jitter
}
