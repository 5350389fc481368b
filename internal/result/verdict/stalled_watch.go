package verdict

import (
	"github.com/reckon-bench/reckon/internal/run/answers"
	"github.com/reckon-bench/reckon/results"
)

// stalledWatchDefects returns a defect if a node served, but its watch did not deliver the store's history. That is a
// finding about the store, unless other work starved the nodes.
func (r reading) stalledWatchDefects(s *results.Summary) (d []defect) {
	for _, e := range r.H.Events {
		switch {
		case e.Kind != answers.WatchStalledKind:
		case isStarved(s):
			d = append(d, defect{why: results.DoubtStarved.Words() + ", and " + e.Detail, tooBusy: true})
		default:
			d = append(d, defect{why: e.Detail, finding: e.Subject + " served, but its watch of the store's history stalled"})
		}
	}
	return d
}
