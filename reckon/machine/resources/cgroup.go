// Package resources reads what the kernel has counted: in a control group of version 1 or 2, and for a whole reckon
// command with all its descendants. A run needs the command's CPU time to tell its own load, and that of the other runs
// of its matrix, from other work on the machine.
//
// It also finds the quotas and buffers that a run inherits, and gives nodes their own CPUs and directories.
package resources

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// UnreachedKind is the event of a limit that never held the node in Subject back. Detail names the resource.
const UnreachedKind history.EventKind = "unreached"

// A Cgroup is the cgroup.procs files of one control group, one for each of its hierarchies.
type Cgroup []string

// lines returns the words of each line in the group's files of these names. Files that do not exist are skipped.
func (c Cgroup) lines(names ...string) (all [][]string) {
	for _, procs := range c {
		for _, name := range names {
			text, _ := os.ReadFile(filepath.Join(filepath.Dir(procs), name))
			for line := range strings.Lines(string(text)) {
				all = append(all, strings.Fields(strings.ReplaceAll(line, "=", " ")))
			}
		}
	}
	return all
}

// sum adds up the numbers that follow the key. The key "" selects the numbers that begin a line.
func sum(lines [][]string, key string) (total uint64) {
	for _, words := range lines {
		previous := ""
		for _, word := range words {
			if n, err := strconv.ParseUint(word, 10, 64); err == nil && previous == key {
				total += n
			}
			previous = word
		}
	}
	return total
}

// OutOfMemory reports whether the kernel has killed a process of the group for lack of memory.
func (c Cgroup) OutOfMemory() bool {
	return sum(c.lines("memory.events", "memory.oom_control"), "oom_kill") > 0
}

// Transferred returns how many bytes the group has read from the device, such as "7:0", and written to it.
func (c Cgroup) Transferred(device string) (read, written uint64) {
	var lines [][]string // "7:0 rbytes=0 wbytes=4096 ..." in version 2, and "7:0 Write 4096" in version 1
	for _, words := range c.lines("io.stat", "blkio.throttle.io_service_bytes") {
		if len(words) > 0 && words[0] == device {
			lines = append(lines, words)
		}
	}
	return sum(lines, "rbytes") + sum(lines, "Read"), sum(lines, "wbytes") + sum(lines, "Write")
}

// slicesPerSecond gives the shortest time slice in which the kernel hands out disk bandwidth (DFL_THROTL_SLICE_SSD).
const slicesPerSecond = 50

// Unreached returns the resources whose limits have never held the group back.
func (c Cgroup) Unreached(l reckon.Limits, device string) (resources []string) {
	if l.CPU > 0 && sum(c.lines("cpu.stat"), "nr_throttled") == 0 {
		resources = append(resources, "CPU time")
	}
	reclaims := sum(c.lines("memory.events"), "max") + sum(c.lines("memory.failcnt", "memory.memsw.failcnt"), "")
	// Version 1 may not count failures at the limit of memory and swap. The kernel rounds a limit down to whole pages.
	peak := max(sum(c.lines("memory.max_usage_in_bytes"), ""), sum(c.lines("memory.memsw.max_usage_in_bytes"), ""))
	atLimit := peak > 0 && peak+uint64(os.Getpagesize()) > l.Memory
	if l.Memory > 0 && reclaims == 0 && !atLimit && !c.OutOfMemory() {
		resources = append(resources, "memory")
	}
	// The kernel does not count delayed requests. None can have been delayed if all of them fit into one slice.
	if read, written := c.Transferred(device); l.IO > 0 && max(read, written) <= l.IO/slicesPerSecond {
		resources = append(resources, "disk bandwidth")
	}
	return resources
}
