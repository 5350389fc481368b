package userspace

import (
	"fmt"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

// Every thread of the switch has the same priority, so its goroutine needs no thread of its own. The Go runtime preempts
// that goroutine every 20 ms, and its thread then goes on with it at once. A locked thread would sleep until another
// one had woken it, which takes milliseconds on a busy machine.

// setRealtime turns real-time priority on or off, if permitted. It is on only while some path has a delay, because it
// adds tens of microseconds to packets that are not delayed.
func (v *vswitch) setRealtime(realtime bool) {
	if realtime != v.realtime && proc.SetRealtime(realtime) == nil {
		v.realtime = realtime
	}
}

// yieldToOwnThreads lets the thread that reads requests run. On one CPU, a real-time switch that is too busy to sleep
// would starve it. Ordinary threads do not get the CPU.
func (v *vswitch) yieldToOwnThreads() {
	if v.realtime {
		unix.RawSyscall(unix.SYS_SCHED_YIELD, 0, 0, 0) // cannot fail
	}
}

// takePriority gives the process the best priority it may have short of real-time, and returns a description of the
// priority it will have while some path delays.
func takePriority() string {
	nice := 0
	for _, n := range []int{-20, -10} { // what RLIMIT_NICE allows differs
		if unix.Setpriority(unix.PRIO_PROCESS, 0, n) == nil {
			nice = n
			proc.Nice(n)
			break
		}
	}
	if proc.SetRealtime(true) == nil && proc.SetRealtime(false) == nil {
		return "real-time (SCHED_FIFO)"
	}
	if nice != 0 {
		return fmt.Sprintf("nice %d", nice)
	}
	return "plain"
}
