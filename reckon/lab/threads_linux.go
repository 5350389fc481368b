package lab

import (
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

// QEMU has a thread that emulates the CPU and its main thread, which skips idle time. A CPU
// that halts says so a moment before it has accounted for its last instructions. If the main thread looks
// just then, it skips too far: the guest's clock is some nanoseconds ahead, and the run is another.
//
// So both run on one CPU of the host, where they take turns, and the main thread has always
// finished before the other goes on: then it never has anything to do at such a moment. That costs no
// time, as one of the two always waits for the other.

// pinToOneCPU has the calling thread, and what it starts, run on one CPU until undo is called,
// and not interrupt each other when they wake.
func pinToOneCPU() (undo func()) {
	runtime.LockOSThread()
	var all, one unix.CPUSet
	if err := unix.SchedGetaffinity(0, &all); err != nil {
		return runtime.UnlockOSThread
	}
	skip := os.Getpid() % all.Count() // machines side by side spread
	for cpu := 0; one.Count() == 0; cpu++ {
		if !all.IsSet(cpu) {
			continue
		}
		if skip == 0 {
			one.Set(cpu)
		}
		skip--
	}
	_ = unix.SchedSetaffinity(0, &one) // where any of this is forbidden, runs repeat less often
	schedule(0, unix.SchedAttr{Policy: unix.SCHED_BATCH})
	return func() {
		schedule(0, unix.SchedAttr{Policy: unix.SCHED_NORMAL})
		_ = unix.SchedSetaffinity(0, &all)
		runtime.UnlockOSThread()
	}
}

// mainFirst gives the main thread of QEMU precedence over all others, if that is permitted (to root). It
// works for microseconds at a time. Threads that it starts do not inherit that.
func mainFirst(pid int) {
	schedule(pid, unix.SchedAttr{Policy: unix.SCHED_FIFO, Priority: 1, Flags: unix.SCHED_FLAG_RESET_ON_FORK})
}

// schedule changes how the kernel schedules a thread, if that is permitted, and leaves its niceness.
func schedule(thread int, to unix.SchedAttr) {
	is, err := unix.SchedGetAttr(thread, 0)
	if err != nil {
		return
	}
	to.Size = unix.SizeofSchedAttr
	to.Nice = is.Nice
	_ = unix.SchedSetAttr(thread, &to, 0)
}
