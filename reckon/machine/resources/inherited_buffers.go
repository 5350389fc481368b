package resources

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strconv"
)

// MaxBuffer is the size of TCP's buffers where the machine does not limit it. It carries 10 Gbit/s over 50 ms.
const MaxBuffer = 64 << 20

// deepQueue is the size of a packet socket's queue that takes the bursts of a connection with MaxBuffer.
const deepQueue = 32 << 20

// TCPBuffers returns the limits of the hosts' TCP buffers under the switch, in bytes. An ordinary user's packet sockets
// queue at most net.core.rmem_max. A large send buffer would then produce bursts that overflow the switch's socket, and
// so cause losses that nobody configured. netem has no such socket, so its hosts always get MaxBuffer.
func TCPBuffers() (receive, send int) {
	if limit := queueLimit(); limit < deepQueue {
		return 6 << 20, min(max(limit/2, 128<<10), 4<<20) // at most the kernel's defaults
	}
	return MaxBuffer, MaxBuffer
}

// SetTCPBuffers sets the limits of TCP's buffers in the calling thread's network namespace, if the kernel has them.
func SetTCPBuffers(receive, send int) error {
	for name, value := range map[string]string{
		"tcp_rmem": fmt.Sprint("4096 131072 ", receive), "tcp_wmem": fmt.Sprint("4096 16384 ", send),
	} {
		err := os.WriteFile("/proc/sys/net/ipv4/"+name, []byte(value), 0)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("set sysctl net/ipv4/%s: %w", name, err)
		}
	}
	return nil
}

// SendBuffer returns the send buffer that a run's hosts had, in bytes, from its machine and the fabric that it took.
// It returns 0 if the record does not say.
func SendBuffer(machine map[string]string, fabric string) uint64 {
	size, ok := machine[NetemSendBufferKey]
	if !ok || fabric != "netem" {
		size = machine[SendBufferKey]
	}
	bytes, _ := strconv.ParseUint(size, 10, 64)
	return bytes
}
