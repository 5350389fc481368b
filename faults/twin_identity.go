package faults

import (
	"github.com/reckon-bench/reckon/reckon"
)

func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "twin-identity",
		Summary: "run a clone beside a follower (simulator only)",
		Traits:  reckon.Clones,
		Doc: "a copy of a follower, with the same identity and data, runs beside it. Raft assumes that this " +
			"never happens, so acknowledged writes may be lost",
		Source: "a node that was restored from a backup while the original still ran",
		New: newNodeFault(nodeFault{
			Kind: reckon.Twin, role: roleFollower,
			plan: "start a copy of WHO beside it", window: middleThird,
		}),
	})
}
