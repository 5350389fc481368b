package userspace

import (
	"encoding/binary"
	"fmt"
	"time"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// A warmup sends a dummy packet through the kernel's delivery code, to load it into the CPU caches. After a few idle
// milliseconds the caches are cold, and a delivery takes 50 us instead of 5. With a warmup just before the packet is
// due, it takes about 25.
type warmup struct {
	socket *socket
	frame  []byte
}

const (
	coldAfter  = int64(time.Millisecond)      // since the last delivery
	warmupTime = int64(80 * time.Microsecond) // measured: 40 us at p50, 100 us at p99
)

// newWarmup prepares a warmup on the hub's loopback device. The packet's source and destination are
// both loopback's address, which no routed packet has, so the kernel accepts and drops it.
func newWarmup() (*warmup, error) {
	s, err := openSocket(host.Port{Interface: "lo"})
	if err != nil {
		return nil, fmt.Errorf("prepare to warm: %w", err)
	}
	// Nobody reads this socket, so it must receive nothing.
	if err := s.stopReceiving(); err != nil {
		s.close()
		return nil, fmt.Errorf("prepare to warm: %w", err)
	}
	const payload, ipv4, protocol = 64, 0x45, 253 // protocol 253 is for experiments (RFC 3692)
	f := make([]byte, ipAt+20+payload)
	binary.BigEndian.PutUint16(f[offloadLen+12:], unix.ETH_P_IP)
	ip := f[ipAt:]
	ip[0] = ipv4
	ip[8] = 64
	ip[9] = protocol
	binary.BigEndian.PutUint16(ip[2:], uint16(len(ip)))
	copy(ip[12:], []byte{127, 0, 0, 1, 127, 0, 0, 1})
	binary.BigEndian.PutUint16(ip[10:], ^fold(sum(0, ip[:20])))
	return &warmup{s, f}, nil
}

func (w *warmup) run() { w.socket.send(w.frame) }
