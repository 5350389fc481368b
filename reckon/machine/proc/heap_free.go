package proc

import (
	"math"
	"os"
	"strconv"
	"strings"

	"github.com/prometheus/procfs"
)

// FreeHeap returns how many bytes of memory processes can still take, as far as the system says.
func FreeHeap() uint64 {
	free := uint64(math.MaxUint64)
	if proc, err := procfs.NewDefaultFS(); err == nil {
		if memory, err := proc.Meminfo(); err == nil && memory.MemAvailableBytes != nil {
			free = *memory.MemAvailableBytes
		}
	}
	if b, err := os.ReadFile("/sys/fs/cgroup/memory.max"); err == nil { // that of a container
		if n, err := strconv.ParseUint(strings.TrimSpace(string(b)), 10, 64); err == nil {
			free = min(free, n)
		}
	}
	return free
}
