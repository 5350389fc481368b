//go:build unix

package proc

import (
	"os"
	"slices"
	"strconv"
	"syscall"
)

// Nice sets the niceness of every thread of this process, and so of every thread that it makes from now on: on Linux,
// setpriority(2) sets that of one thread. Where it is not permitted, nothing changes.
func Nice(niceness int) {
	_ = syscall.Setpriority(syscall.PRIO_PROCESS, 0, niceness) // elsewhere, that is all of them
	// Twice, for a thread that was made meanwhile.
	for range 2 {
		for _, id := range threads() {
			_ = syscall.Setpriority(syscall.PRIO_PROCESS, id, niceness)
		}
	}
}

// threads returns the ids of this process's threads in ascending order; none without /proc.
func threads() (ids []int) {
	tasks, _ := os.ReadDir("/proc/self/task")
	for _, t := range tasks {
		if id, err := strconv.Atoi(t.Name()); err == nil {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}
