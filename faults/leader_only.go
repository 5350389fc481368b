package faults

import (
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// The leader stays dead for the rest of the load. This shows how the others cope without it, whereas etcd's robustness
// suite restarts a killed node at once.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "leader-only",
		Summary: "kill the leader and leave it down",
		Group:   reckon.CrashFaults,
		Traits:  reckon.PlainKill,
		Doc:     "the leader is killed (SIGKILL) at a third of the load, and stays dead until the load ends",
		Source:  "as `leader`, without the return",
		New: newHold(hold{reckon.Dead, func(s reckon.Setting) (from, to time.Duration) {
			return s.Window(s.Duration/3, s.Duration)
		}}),
	})
}
