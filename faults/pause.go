package faults

import "github.com/reckon-bench/reckon/reckon"

// A stalled process keeps its connections, so its peers get no error (Jepsen's etcd test, nemesis
// pause).
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "pause",
		Summary: "freeze the leader with SIGSTOP, then resume it",
		Group:   reckon.CrashFaults,
		Traits:  reckon.ProcessOnly,
		Doc:     "the leader is frozen (SIGSTOP) with its connections open, and later resumed (SIGCONT)",
		Source:  "Jepsen's etcd test",
		New:     newHold(hold{reckon.Paused, middleThird}),
	})
}
