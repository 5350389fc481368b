package accounting

import (
	"bytes"
	"os"
	"slices"
	"strconv"
	"strings"
)

// CommandVariable names the environment variable with the ID of the command's first process. 0 turns the measurement
// off.
const CommandVariable = "RECKON_COMMAND_PID"

// InheritCommand returns the environment for a child. This process is the command's first, unless env names another.
func InheritCommand(env []string) []string {
	namesCommand := func(v string) bool { return strings.HasPrefix(v, CommandVariable+"=") && v != CommandVariable+"=" }
	if slices.ContainsFunc(env, namesCommand) {
		return env
	}
	pid, _ := os.Readlink("/proc/self") // without /proc, nothing is measured
	return append(env, CommandVariable+"="+pid)
}

// command is the tree that Attach found, or nil.
var command *tree

// AttachCommand prepares CommandTicks. A process in a new PID namespace must call it before it mounts its own /proc.
func AttachCommand() {
	pid, _ := strconv.Atoi(os.Getenv(CommandVariable)) // an invalid ID is 0
	_ = os.Unsetenv(CommandVariable)                   // it means nothing within the namespace
	if pid <= 0 {
		return
	}
	if proc, err := os.OpenRoot("/proc"); err == nil {
		command = &tree{proc: proc, root: pid}
	}
}

// CommandTicks returns the command's CPU time so far, in the unit of /proc/stat. ok is false if it is not known. Calls
// must not overlap.
func CommandTicks() (ticks float64, ok bool) {
	if command == nil {
		return 0, false
	}
	return command.ticks()
}

// A tree is a process and its descendants.
type tree struct {
	proc *os.Root
	root int
	// inside says for each process of the last scan whether it is in the tree, so that the others are read only once.
	inside map[int]bool
}

func (t *tree) ticks() (sum float64, ok bool) {
	dir, err := t.proc.Open(".")
	if err != nil {
		return 0, false
	}
	defer dir.Close()
	names, _ := dir.Readdirnames(-1) // on an error, use those that were read
	inside := make(map[int]bool, len(names))
	for _, name := range names {
		if pid, err := strconv.Atoi(name); err == nil && t.contains(pid, inside) {
			_, ticks := t.stat(pid)
			sum += ticks
		}
	}
	t.inside = inside
	return sum, inside[t.root]
}

// contains reports whether the process is in the tree, and notes the answer in scan.
func (t *tree) contains(pid int, scan map[int]bool) bool {
	if is, known := scan[pid]; known {
		return is
	}
	is, known := t.inside[pid]
	if !known {
		scan[pid] = false // a reused ID must not cause an endless loop
		parent, _ := t.stat(pid)
		is = pid == t.root || (parent > 0 && t.contains(parent, scan))
	}
	scan[pid] = is
	return is
}

// stat returns the process's parent, and its CPU time with that of the children it has waited for. Both are 0 if the
// process has ended.
func (t *tree) stat(pid int) (parent int, ticks float64) {
	const ppid, utime, cstime = 1, 11, 14 // counted from the field after the name; see proc_pid_stat(5)
	text, _ := t.proc.ReadFile(strconv.Itoa(pid) + "/stat")
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
	if len(fields) <= cstime {
		return 0, 0
	}
	parent, _ = strconv.Atoi(fields[ppid]) // the kernel writes numbers
	for _, field := range fields[utime : cstime+1] {
		n, _ := strconv.ParseFloat(field, 64)
		ticks += n
	}
	return parent, ticks
}
