package proc

import "golang.org/x/sys/unix"

// SetRealtime gives every thread of this process the lowest real-time priority (SCHED_FIFO), or takes it away. Threads
// and processes that it makes afterwards inherit that. The niceness is kept.
func SetRealtime(on bool) error {
	inverted, err := unix.Getpriority(unix.PRIO_PROCESS, 0)
	if err != nil {
		return err
	}
	attr := unix.SchedAttr{Policy: unix.SCHED_NORMAL, Nice: int32(20 - inverted)} // the system call counts from 40 down
	if on {
		attr = unix.SchedAttr{Policy: unix.SCHED_FIFO, Priority: 1}
	}
	return setOnAllThreads(func(id int) error { return unix.SchedSetAttr(id, &attr, 0) })
}
