package check

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// requestTimeout is how long a worker waits for an answer. A shorter wait is no sign that a pass is blocked.
const requestTimeout = time.Second

// firstBlocked returns the index of the pass that a fault still blocked when the load ended, or len(h.Passes).
//
// Some pass is always under way at that moment, also under a fault that only slows it down. It counts as blocked if its
// current step had already taken longer than the whole pass before it.
func firstBlocked(h *history.History) int {
	end, drained := h.PhaseStart("drain")
	healedLater := slices.ContainsFunc(h.Events, func(e history.Event) bool {
		return e.Kind == history.Healed && e.At >= end
	})
	i := slices.IndexFunc(h.Passes, func(p history.Pass) bool { return p.Call < end && p.Return > end })
	if !drained || !healedLater || i < 0 {
		return len(h.Passes)
	}
	usual := requestTimeout
	if i > 0 {
		usual = max(usual, h.Passes[i-1].Return-h.Passes[i-1].Call)
	}
	if end-lastActivity(&h.Passes[i], end) <= usual {
		return len(h.Passes)
	}
	return i
}

// lastActivity returns when the pass last made progress before the time. Work on a tree is progress while it lasts.
func lastActivity(p *history.Pass, before time.Duration) time.Duration {
	last := p.Call
	for _, n := range p.Nodes {
		if n.Started > 0 && n.Started < before {
			last = max(last, min(n.Started+n.Worked, before))
		}
		if n.Completed < before {
			last = max(last, n.Completed)
		}
	}
	return last
}
