package link

import (
	"errors"
	"os"
	"strings"
	"syscall"
)

// MissingCongestion reports whether the kernel lacks the congestion control. As root, the question loads its module.
func MissingCongestion(name string) bool {
	if name == CongestionHost {
		return false
	}
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return false // the run says what else is wrong
	}
	defer syscall.Close(fd)
	// EPERM means that an ordinary user may not choose it for a socket. A route may still have it.
	return errors.Is(syscall.SetsockoptString(fd, syscall.IPPROTO_TCP, syscall.TCP_CONGESTION, name), syscall.ENOENT)
}

// LoadedCongestion returns the congestion controls that the kernel has now. Old kernels do not list them in a container.
func LoadedCongestion() []string {
	list, _ := os.ReadFile("/proc/sys/net/ipv4/tcp_available_congestion_control")
	return strings.Fields(string(list))
}
