package faults

import "github.com/reckon-bench/reckon/reckon"

// A stalled process keeps its connections, so its peers get no error (Jepsen's etcd test, nemesis
// pause).
func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name:   "pause",
		Doc:    "the leader is frozen (SIGSTOP) with its connections open, and later resumed (SIGCONT)",
		Source: "Jepsen's etcd test",
		New:    newHold(hold{reckon.Paused, middleThird}),
	})
}
