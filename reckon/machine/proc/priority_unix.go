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
	_ = setOnAllThreads(func(id int) error { return syscall.Setpriority(syscall.PRIO_PROCESS, id, niceness) })
}

// setOnAllThreads calls set with the id 0 and, if that succeeds, with the id of every thread. The id 0 means the calling
// thread on Linux, and the whole process elsewhere.
func setOnAllThreads(set func(id int) error) error {
	if err := set(0); err != nil {
		return err
	}
	// Twice, for a thread that was made meanwhile.
	for range 2 {
		for _, id := range threads() {
			_ = set(id) // it may have ended
		}
	}
	return nil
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
