package resources

import (
	"slices"

	"github.com/prometheus/procfs"
)

// CommandCPUs returns a function that reports whether the command may use the CPU of that number. It returns nil if
// that is not known.
func CommandCPUs() func(cpu int) bool {
	if command == nil {
		return nil
	}
	status, _ := readProcess(command, command.root, procfs.Proc.NewStatus) // without it, there is no list
	allowed := status.CpusAllowedList
	if len(allowed) == 0 {
		return nil
	}
	assigned := AvailableCPUs() // the first process leaves the CPUs that nodes have to themselves
	return func(cpu int) bool { return slices.Contains(allowed, uint64(cpu)) || slices.Contains(assigned, cpu) }
}
