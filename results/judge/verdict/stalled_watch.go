package verdict

import (
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/results"
)

// stalledWatchDefects returns a defect if a node served, but its watch did not deliver the store's history. That is a
// finding about the store, unless disturbances cover the stall.
func (r reading) stalledWatchDefects(s *results.Summary) (d []defect) {
	for _, e := range r.H.Events {
		if e.Kind != answers.WatchStalledKind {
			continue
		}
		if during := r.covering(r.AllDisturbances(), e.At-answers.WatchStallTimeout, e.At); during != "" {
			d = append(d, defect{why: e.Detail + ", while " + during, tooBusy: true})
		} else {
			d = append(d, defect{why: e.Detail, finding: e.Subject + " served, but its watch of the store's history stalled"})
		}
	}
	return d
}
