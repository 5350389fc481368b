package resources

import (
	"sync"

	"golang.org/x/sys/unix"
)

// queueLimit returns how many bytes a socket of this process may queue: any number with
// CAP_NET_ADMIN in the machine's own user namespace, otherwise net.core.rmem_max, which not every
// namespace shows.
var queueLimit = sync.OnceValue(func() int {
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return 0
	}
	defer unix.Close(fd)
	if unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, deepQueue) == nil {
		return deepQueue
	}
	if unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF, deepQueue) != nil {
		return 0
	}
	got, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF)
	if err != nil {
		return 0
	}
	return got / 2 // the kernel doubles it, for its own bookkeeping
})
