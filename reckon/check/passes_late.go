package check

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/history"
)

// checkLateWorkers looks for workers that kept their lease until the deadline of the pass, and gave no result.
//
// Unless a fault or a rebuild of the cluster explains that, the worker hung, or the store lost its command or its
// result. The record of the pass cannot tell which.
func (p *passChecker) checkLateWorkers(name string, x *history.Pass) {
	if p.isRebuiltDuring(x) || x.Call > p.reliableUntil {
		return
	}
	for _, n := range x.Nodes {
		if p.causes.MissedDeadline(x, &n) {
			p.undecided = append(p.undecided, fmt.Sprintf("worker %s kept its lease, but gave no result of %s in "+
				"time, and no fault explains that", n.Node, name))
		}
	}
}

// checkLostLeases looks for workers that lost their lease in a run that nothing had disturbed yet. Either the worker
// stood still, or the store did not answer its renewals.
func (p *passChecker) checkLostLeases(name string, x *history.Pass) {
	for _, n := range x.Nodes {
		if p.causes.LostLease(x, &n) && len(p.exits) == 0 {
			p.undecided = append(p.undecided,
				fmt.Sprintf("worker %s lost its lease in %s, and no fault explains that", n.Node, name))
		}
	}
}
