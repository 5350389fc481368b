package check

import (
	"fmt"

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
