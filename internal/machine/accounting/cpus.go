package accounting

import (
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/internal/machine/placement"
)

// CommandCPUs returns a function that reports whether the command may use the CPU of that number. It returns nil if
// that is not known.
func CommandCPUs() func(cpu int) bool {
	if command == nil {
		return nil
	}
	status, _ := command.proc.ReadFile(strconv.Itoa(command.root) + "/status") // without it, there is no list
	isAllowed := allowedCPUs(string(status))
	if isAllowed == nil {
		return nil
	}
	assigned := placement.Available() // the first process leaves the CPUs that nodes have to themselves
	return func(cpu int) bool { return isAllowed(cpu) || slices.Contains(assigned, cpu) }
}

// allowedCPUs reads the mask in a process's status; see proc_pid_status(5). It has groups of eight hexadecimal
// digits, the highest CPU first.
func allowedCPUs(status string) func(cpu int) bool {
	_, rest, found := strings.Cut(status, "\nCpus_allowed:")
	if !found {
		return nil
	}
	line, _, _ := strings.Cut(rest, "\n")
	mask := strings.ReplaceAll(strings.TrimSpace(line), ",", "")
	return func(cpu int) bool {
		i := len(mask) - 1 - cpu/4
		if cpu < 0 || i < 0 {
			return false
		}
		digit, _ := strconv.ParseUint(mask[i:i+1], 16, 8) // the kernel writes digits
		return digit>>(cpu%4)&1 == 1
	}
}
