package linktest

import (
	"cmp"
	"encoding/binary"
	"net"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// A pinger is a raw ICMP socket on n1.
type pinger struct {
	*Lab
	conn *net.IPConn
}

// pingID marks the test's echoes.
const pingID = 0x7265

func (l *Lab) pinger() *pinger {
	p := &pinger{Lab: l}
	l.must("open a raw ICMP socket", l.host("n1").Do(func() error {
		fd, err := unix.Socket(unix.AF_INET, unix.SOCK_RAW|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, unix.IPPROTO_ICMP)
		if err != nil {
			return err
		}
		f := os.NewFile(uintptr(fd), "ping")
		defer f.Close() // FilePacketConn duplicates it
		if err := unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TIMESTAMPNS, 1); err != nil {
			return err
		}
		conn, err := net.FilePacketConn(f)
		if err != nil {
			return err
		}
		p.conn = conn.(*net.IPConn)
		return nil
	}))
	l.later(func() { p.conn.Close() })
	return p
}

// send sends an echo request, and returns the time just before.
func (p *pinger) send(to string, number uint16) time.Time {
	b := make([]byte, 64)
	b[0] = 8
	binary.BigEndian.PutUint16(b[4:], pingID)
	binary.BigEndian.PutUint16(b[6:], number)
	binary.BigEndian.PutUint16(b[2:], checksum(b))
	addr := &net.IPAddr{IP: p.host(to).Port().Addr.AsSlice()}
	sent := time.Now()
	_, err := p.conn.WriteTo(b, addr)
	p.must("send a ping", err)
	return sent
}

// receive returns the number of the next reply, and when the kernel received it. The test itself may get the core much
// later.
func (p *pinger) receive() (number uint16, at time.Time) {
	packet := make([]byte, 1500)
	oob := make([]byte, 128)
	p.conn.SetReadDeadline(time.Now().Add(patience))
	for {
		n, oobLength, _, _, err := p.conn.ReadMsgIP(packet, oob)
		p.must("await the reply to a ping", err)
		headerLength := 4 * int(packet[0]&0x0f)
		b := packet[headerLength:n]
		if len(b) >= 8 && b[0] == 0 && binary.BigEndian.Uint16(b[4:]) == pingID {
			return binary.BigEndian.Uint16(b[6:]), cmp.Or(stamp(oob[:oobLength]), time.Now())
		}
	}
}

// ping pings a host from n1, and fails unless the reply takes at least the given time, and not much
// longer.
func (l *Lab) ping(to string, least time.Duration) {
	p := l.pinger()
	for i := range uint16(5) {
		sent := p.send(to, i)
		n, received := p.receive()
		if n != i {
			l.fail("ping %d was answered with %d", i, n)
		}
		if took := received.Sub(sent); took < least || took > least+slack() {
			l.fail("a ping took %v, want from %v to %v", took, least, least+slack())
		}
	}
}

// checksum returns the Internet checksum of b, which has an even length.
func checksum(b []byte) uint16 {
	s := uint32(0)
	for ; len(b) > 1; b = b[2:] {
		s += uint32(binary.BigEndian.Uint16(b))
	}
	for s > 0xffff {
		s = s>>16 + s&0xffff
	}
	return ^uint16(s)
}
