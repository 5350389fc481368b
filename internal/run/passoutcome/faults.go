package passoutcome

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// FirstFaults returns, by host, when a fault was first seen to act on its processes, disk or files. A command that a
// user ran there counts as a fault. Faults of the network do not count, because they cannot reach a worker's files.
func FirstFaults(h *history.History) map[string]time.Duration {
	first := map[string]time.Duration{}
	for _, e := range h.Events {
		at := e.At
		switch {
		case e.Kind == history.Typed:
			took, _ := e.Typed()
			at -= took
		case e.Kind == history.Held, e.Kind == history.Verified && e.End == history.EndStruck:
		default:
			continue
		}
		if earlier, ok := first[e.Subject]; !ok || at < earlier {
			first[e.Subject] = at
		}
	}
	return first
}
