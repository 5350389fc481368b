package heap

import (
	"math"
	"os"
	"strconv"
	"strings"
)

// Free returns how many bytes of memory processes can still take, as far as the system says.
func Free() uint64 {
	free := uint64(math.MaxUint64)
	if b, err := os.ReadFile("/proc/meminfo"); err == nil {
		_, rest, _ := strings.Cut(string(b), "MemAvailable:")
		kilobytes, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
		if n, err := strconv.ParseUint(kilobytes, 10, 54); err == nil {
			free = n << 10
		}
	}
	if b, err := os.ReadFile("/sys/fs/cgroup/memory.max"); err == nil { // that of a container
		if n, err := strconv.ParseUint(strings.TrimSpace(string(b)), 10, 64); err == nil {
			free = min(free, n)
		}
	}
	return free
}
