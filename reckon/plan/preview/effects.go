package preview

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// Effects returns a hash for each injection, of what it does to a model of the cluster. A run stores them, so that a
// later version can tell whether its faults still do the same. The result is nil if the plan has a user's own fault.
func Effects(p *plan.Plan) []string {
	if len(p.Injections) == 0 || !hasOnlyBuiltInFaults(p) {
		return nil
	}
	// What a fault does to a named node can depend on whether that leads, so the model runs under two leaders.
	elected := *p
	elected.FirstLeader = ""
	effects := make([]string, len(p.Injections))
	for favourite := range min(2, len(p.Members)) {
		m := newModel(&elected, favourite)
		m.effects = effects
		m.replay(p.NewInjections(), func(*model, time.Duration, time.Duration) {})
	}
	return effects
}

// noteAction notes what the current injection does, if the model collects effects. Stored hashes depend on the JSON of
// the parts.
func (m *model) noteAction(parts ...any) {
	if m.effects == nil {
		return
	}
	text, _ := json.Marshal(parts) // they are names and valid shapes
	m.actions = append(m.actions, string(text))
}

// hashActions adds the actions since the last call to the effect of the injection. Their order does not count.
func (m *model) hashActions(s plan.Injection) {
	if m.effects == nil {
		return
	}
	slices.Sort(m.actions)
	sum := sha256.Sum256(fmt.Append(nil, m.effects[s.Index], m.actions))
	m.effects[s.Index] = fmt.Sprintf("%.8x", sum)
	m.actions = nil
}
