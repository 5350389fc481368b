package resources

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/procfs"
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
	command, _ = openTree("/proc", pid) // without /proc, nothing is measured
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
	dir  *os.File // keeps proc reachable after another /proc is mounted over it
	proc procfs.FS
	root int
	// inside says for each process of the last scan whether it is in the tree, so that the others are read only once.
	inside map[int]bool
}

// openTree returns the tree of the process root, as the proc file system at path shows it.
func openTree(path string, root int) (*tree, error) {
	dir, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	proc, err := procfs.NewFS(fmt.Sprintf("/proc/self/fd/%d", dir.Fd()))
	if err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	return &tree{dir: dir, proc: proc, root: root}, nil
}

func (t *tree) ticks() (sum float64, ok bool) {
	all, err := t.proc.AllProcs()
	if err != nil {
		return 0, false
	}
	inside := make(map[int]bool, len(all))
	for _, p := range all {
		if t.contains(p.PID, inside) {
			_, ticks := t.stat(p.PID)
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
	s, _ := readProcess(t, pid, procfs.Proc.Stat)
	return s.PPID, float64(s.UTime+s.STime) + float64(s.CUTime+s.CSTime)
}

// readProcess reads one of the files of a process. It returns the zero value with an error.
func readProcess[T any](t *tree, pid int, read func(procfs.Proc) (T, error)) (zero T, err error) {
	p, err := t.proc.Proc(pid)
	if err != nil {
		return zero, err
	}
	return read(p)
}
