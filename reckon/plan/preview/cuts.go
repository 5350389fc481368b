package preview

import (
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// shortPauseWarnings warns if a flapping or repeated fault cuts a link again before a packet can cross it.
func shortPauseWarnings(p *plan.Plan) []string {
	if !mayPauseTooBriefly(p) || !hasOnlyBuiltInFaults(p) {
		return nil
	}
	var delay time.Duration // the longest of those links
	cutUntil := map[link.Path]time.Duration{}
	replay(p, p.NewInjections(), func(m *model, from, to time.Duration) {
		for path, shape := range m.withOverlays(link.Matrix{}) {
			if !shape.Cut {
				continue
			}
			if healed, wasCut := cutUntil[path]; wasCut && healed < from && from-healed <= p.Links[path].Delay {
				delay = max(delay, p.Links[path].Delay)
			}
			cutUntil[path] = to
		}
	})
	if delay == 0 {
		return nil
	}
	return []string{fmt.Sprintf("a pause between two cuts lets no packet through, because the link's delay is %v "+
		"and a cut drops the packets under way; make the pauses longer than a round trip", delay)}
}

// mayPauseTooBriefly reports whether a fault flaps or repeats after a pause that is within the longest delay of a link.
func mayPauseTooBriefly(p *plan.Plan) bool {
	var longest time.Duration
	for _, shape := range p.Links {
		longest = max(longest, shape.Delay)
	}
	lastHeal := map[string]time.Duration{} // by queue
	for _, s := range p.Injections {
		if (s.Continues || s.Punctual) && s.From-lastHeal[s.Queue] <= longest {
			return true
		}
		lastHeal[s.Queue] = s.To
	}
	return false
}

// linkDownWarnings warns if a simulated run takes an interface down.
func linkDownWarnings(p *plan.Plan) []string {
	if !p.Simulated || !hasOnlyBuiltInFaults(p) {
		return nil
	}
	if !replay(p, p.NewInjections(), func(*model, time.Duration, time.Duration) {}).tookLinkDown {
		return nil
	}
	return []string{"with link-down, the simulator closes the host's connections, but Linux keeps them; " +
		"make real runs, or cut with drop"}
}
