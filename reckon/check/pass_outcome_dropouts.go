package check

import (
	"math"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// PassCauses holds what can explain that a worker dropped out of a pass.
type PassCauses struct {
	faults    HostFaults
	calmUntil time.Duration
}

// PassCausesOf returns the causes that the record shows.
func PassCausesOf(h *history.History) PassCauses { return PassCauses{HostFaultsOf(h), calmUntil(h)} }

// MissedDeadline reports whether the worker kept its lease but gave no result in time, and no fault explains that.
//
// The deadline outlasts every fault of the network or the nodes. So only a fault on the worker itself explains it,
// because the worker's lease may be longer still.
func (c PassCauses) MissedDeadline(p *history.Pass, n *history.PassNode) bool {
	return p.Outcome == history.Failed && n.State == "not completed" &&
		len(c.faults.During(n.Node, p.Call, p.Return)) == 0
}

// LostLease reports whether the worker lost its lease before anything had acted on the run.
func (c PassCauses) LostLease(p *history.Pass, n *history.PassNode) bool {
	return n.State == "lost" && p.Return < c.calmUntil
}

// calmUntil returns when a fault, a user or maintenance first acted on the run. It returns 0 if the links dropped
// packets by themselves, or did not report that they dropped none.
func calmUntil(h *history.History) time.Duration {
	until := time.Duration(math.MaxInt64)
	isLossless := false
	for _, e := range h.Events {
		switch e.Kind {
		case history.Links:
			t := e.Traffic()
			isLossless = t.Lost+t.Overflow+t.Corrupted == 0
		case history.Injected:
			until = min(until, e.At-e.Injection().Took)
		case history.Defragmented:
			d, _ := e.Defragmentation()
			until = min(until, d.From)
		case history.Missed, history.Typed, history.Ended, history.Inconclusive, history.Interrupted:
			return 0 // the record does not say when the problem began
		}
	}
	if !isLossless {
		return 0
	}
	return until
}
