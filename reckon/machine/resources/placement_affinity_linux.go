package resources

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// ownCPUs returns the CPUs on which this process may run, or none if the kernel does not say.
func ownCPUs() (all CPUs) {
	var set unix.CPUSet
	if unix.SchedGetaffinity(os.Getpid(), &set) != nil {
		return nil
	}
	core := map[int]int{}
	for cpu := 0; len(all) < set.Count(); cpu++ {
		if set.IsSet(cpu) {
			all = append(all, cpu)
			core[cpu] = firstSibling(cpu)
		}
	}
	slices.SortStableFunc(all, func(a, b int) int { return cmp.Compare(core[a], core[b]) })
	return all
}

// firstSibling returns the lowest hardware thread of the CPU's core, or the CPU itself if that is unknown.
func firstSibling(cpu int) (first int) {
	list, _ := os.ReadFile(fmt.Sprintf("/sys/devices/system/cpu/cpu%d/topology/thread_siblings_list", cpu))
	if _, err := fmt.Sscanf(string(list), "%d", &first); err != nil {
		return cpu
	}
	return first
}

// PinThread restricts the calling thread to the CPUs. Processes that it starts inherit them.
func (c CPUs) PinThread() error { return c.pin(0) }

// pin sets the thread's CPUs and reads them back, because the kernel silently drops those that it does not allow.
func (c CPUs) pin(thread int) error {
	var want, got unix.CPUSet
	for _, cpu := range c {
		want.Set(cpu)
	}
	if err := unix.SchedSetaffinity(thread, &want); err != nil {
		return fmt.Errorf("pin to CPUs %s: %w", c, err)
	}
	if err := unix.SchedGetaffinity(thread, &got); err != nil {
		return fmt.Errorf("pin to CPUs %s: %w", c, err)
	}
	if got != want {
		return fmt.Errorf("pin to CPUs %s: the kernel allows only %d of them", c, got.Count())
	}
	return nil
}

// PinProcess restricts all threads of this process to the CPUs.
func (c CPUs) PinProcess() error {
	// A thread that is not pinned yet may start another, so repeat until there is no new one.
	pinned := map[int]bool{}
	for before := -1; before < len(pinned); {
		before = len(pinned)
		threads, err := os.ReadDir("/proc/self/task")
		if err != nil {
			return fmt.Errorf("pin to CPUs %s: %w", c, err)
		}
		for _, t := range threads {
			id, _ := strconv.Atoi(t.Name()) // always a number
			if err := c.pin(id); err != nil && !errors.Is(err, unix.ESRCH) {
				return err
			}
			pinned[id] = true
		}
	}
	return nil
}
