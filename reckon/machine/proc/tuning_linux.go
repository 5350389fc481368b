package proc

import (
	"os/exec"
	"runtime"

	"golang.org/x/sys/unix"
)

// This file starts programs without the tuning of reckon's own threads (Nice and EaseMonitor).
//
// On Linux, niceness and timer slack belong to a thread, and a process inherits them from the thread that forks it.
// The Go runtime's monitor passes its slack on to the threads that it creates, so the inherited value would be chance.

// settings are those of one thread.
type settings struct {
	niceness int
	slack    int // in nanoseconds
}

// initial are the settings with which this process was started.
var initial = current()

// StartUntuned starts the command from the calling thread, with the niceness and timer slack with which this process was
// started.
func StartUntuned(cmd *exec.Cmd) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if tuned := current(); tuned != initial {
		initial.apply()
		defer tuned.apply()
	}
	return cmd.Start()
}

// current returns the settings of the calling thread. A thread can always read its own.
func current() settings {
	const priorityBase = 20 // getpriority(2) returns this minus the niceness
	priority, _ := unix.Getpriority(unix.PRIO_PROCESS, 0)
	slack, _ := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	return settings{niceness: priorityBase - priority, slack: slack}
}

// apply gives the calling thread the settings. Only lowering the niceness needs a privilege, which a process that has
// lowered its own has.
func (s settings) apply() {
	_ = unix.Setpriority(unix.PRIO_PROCESS, 0, s.niceness)
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(s.slack), 0, 0, 0)
}
