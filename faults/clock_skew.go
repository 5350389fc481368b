package faults

import (
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "clock-skew",
		Summary: "offset the leader's clock (simulator only)",
		Doc:     "the leader's clock is wrong by --clock-by during the whole load",
		Source:  "Jepsen's clock nemesis",
		New: newNodeFault(nodeFault{
			Kind: reckon.ClockSkew, By: time.Hour, role: roleLeader,
			plan: "set the clock of WHO off", window: wholeLoad,
		}),
	})
}
