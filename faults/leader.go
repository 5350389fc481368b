package faults

import "github.com/reckon-bench/reckon/reckon"

// The leader dies and comes back. This is the standard failure in studies of Raft (Ongaro & Ousterhout 2014, section
// 9.3).
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "leader",
		Aliases: []string{"leader-kill", "kill"},
		Summary: "kill the leader, then restart it",
		Group:   reckon.CrashFaults,
		Traits:  reckon.ProcessOnly | reckon.PlainKill,
		Doc:     "the leader is killed (SIGKILL) at a third of the load, and restarted on the same data at two thirds",
		Source:  "Raft (Ongaro & Ousterhout 2014, section 9.3); Jensen, etcd-io/raft#86 and #169",
		New:     newHold(hold{reckon.Dead, middleThird}),
	})
}
