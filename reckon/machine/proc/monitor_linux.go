package proc

import (
	"fmt"
	"os"
	"strconv"
)

// monitorSlack is by how much the monitor of the Go runtime may sleep too long, in nanoseconds.
const monitorSlack = 1_000_000

// EaseMonitor has the monitor thread of this process's Go runtime wake less often: once in a millisecond,
// not every 70 microseconds, while system calls are frequent. It looks for threads that a system call has
// blocked for long, and that took a sixth of a load driver's CPU. Where it is not permitted, nothing changes.
func EaseMonitor() {
	if ids := threads(); len(ids) > 1 { // the runtime starts its monitor before all other threads
		_ = os.WriteFile(fmt.Sprintf("/proc/%d/timerslack_ns", ids[1]), []byte(strconv.Itoa(monitorSlack)), 0)
	}
}
