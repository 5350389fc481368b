package faults

import (
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name:   "clock-skew",
		Doc:    "the leader's clock is wrong by --clock-by during the whole load",
		Source: "Jepsen's clock nemesis",
		New: newNodeFault(nodeFault{
			Harm: reckon.Harm{Kind: reckon.ClockSkew, By: time.Hour}, role: roleLeader,
			plan: "set the clock of WHO off", window: wholeLoad,
		}),
	})
}
