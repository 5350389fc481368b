package cgroup

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/prometheus/procfs"
)

// enterTime bounds how long a process that was started may take to enter its group.
const enterTime = 5 * time.Second

// Has waits until the kernel lists the process in each part of the group, whose process it is from then on.
func (g *Group) Has(pid int) (err error) {
	if err := Entered(g.Files(), pid); err != nil {
		return err
	}
	g.pid = pid
	g.begun, err = g.usage()
	return err
}

// Entered waits until the kernel lists the process in each part of the group with these files (see
// [Group.Files]), or it has ended.
func Entered(files []string, pid int) error {
	for deadline := time.Now().Add(enterTime); ; time.Sleep(time.Millisecond) {
		n, err := countListedParts(files, pid)
		if err != nil || n == len(files) {
			return nil // a process that has ended is not in /proc
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("the kernel lists process %d in %d of %d groups", pid, n, len(files))
		}
	}
}

// countListedParts returns in how many parts of the group with these files the kernel lists the process.
func countListedParts(files []string, pid int) (parts int, err error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid))
	if len(files) == 0 {
		return 0, err
	}
	return strings.Count(string(text), "/"+filepath.Base(filepath.Dir(files[0]))+"\n"), err
}

// Lacks reports whether the process runs outside the group, or a part of it.
//
// Version 1 lists a thread that is exiting in no group. The main thread also exits when another one calls exec, and is
// replaced by that thread. Lacks checks twice, because that may happen between its reads of the group and of the flags.
func (g *Group) Lacks(pid int) bool {
	for range 2 {
		if n, err := countListedParts(g.Files(), pid); err != nil || n >= len(g.parts) || isExiting(pid) {
			return false
		}
	}
	return true
}

// isExiting reports whether the main thread of the process has begun to exit, or is gone.
func isExiting(pid int) bool {
	const exiting = 0x4 // PF_EXITING
	process, err := procfs.NewProc(pid)
	if err != nil {
		return true
	}
	stat, err := process.Stat()
	return err != nil || stat.Flags&exiting != 0
}
