package check

import (
	"fmt"
	"math"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// checkLateWorkers looks for workers that kept their lease until the deadline of the pass, and gave no result.
//
// The deadline outlasts every fault of the network or the nodes. So only a fault on the worker itself, whose lease may
// be longer still, or a rebuild of the cluster explains that. Otherwise the worker hung, or the store lost its command
// or its result. The record of the pass cannot tell which.
func (p *passChecker) checkLateWorkers(name string, x *history.Pass) {
	if x.Outcome != history.Failed || p.isRebuiltDuring(x) || x.Call > p.reliableUntil {
		return
	}
	for _, n := range x.Nodes {
		if n.State == "not completed" && len(p.faults.During(n.Node, x.Call, x.Return)) == 0 {
			p.undecided = append(p.undecided, fmt.Sprintf("worker %s kept its lease, but gave no result of %s in "+
				"time, and no fault explains that", n.Node, name))
		}
	}
}

// checkLostLeases looks for workers that lost their lease in a run that nothing had disturbed yet. Either the worker
// stood still, or the store did not answer its renewals.
func (p *passChecker) checkLostLeases(name string, x *history.Pass) {
	for _, n := range x.Nodes {
		if n.State == "lost" && x.Return < p.calmUntil && len(p.exits) == 0 {
			p.undecided = append(p.undecided,
				fmt.Sprintf("worker %s lost its lease in %s, and no fault explains that", n.Node, name))
		}
	}
}

// calmUntil returns when a fault, a user or maintenance first acted on the run. It returns 0 if the links dropped
// packets by themselves, or did not report that they dropped none.
func calmUntil(h *history.History) time.Duration {
	until, isLossless := time.Duration(math.MaxInt64), false
	for _, e := range h.Events {
		switch e.Kind {
		case history.Links:
			t := e.Traffic()
			isLossless = t.Lost+t.Overflow+t.Corrupted == 0
		case history.Struck:
			until = min(until, e.At-e.Injection().Took)
		case history.Defragmented:
			d, _ := e.Defragmentation()
			until = min(until, d.From)
		case history.Missed, history.Typed, history.Ended, history.Harness, history.Interrupted:
			return 0 // the record does not say when the trouble began
		}
	}
	if !isLossless {
		return 0
	}
	return until
}
