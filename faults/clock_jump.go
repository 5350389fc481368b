package faults

import (
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "clock-jump",
		Summary: "make the leader's clock jump (simulator only)",
		Doc:     "the leader's clock jumps by --clock-by, and later back",
		Source:  "Jepsen's clock nemesis (bump-time)",
		New: newNodeFault(nodeFault{
			Kind: reckon.ClockJump, By: time.Hour, role: roleLeader,
			plan: "let the clock of WHO jump", window: middleThird,
		}),
	})
}
