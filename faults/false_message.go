package faults

import (
	"github.com/reckon-bench/reckon/reckon"
)

func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "false-message",
		Summary: "forge a call for an election (simulator only)",
		Traits:  reckon.Instant,
		Doc:     "a follower receives a message that tells it to stand for election at once, which no node sent",
		Source:  "messages of a faulty or older peer",
		New: newNodeFault(nodeFault{
			Kind: reckon.FalseMessage, role: roleFollower,
			plan: "send WHO an order to stand for election, which no node gave", window: instantWindow,
		}),
	})
}
