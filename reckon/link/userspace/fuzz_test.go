package userspace

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzFrame takes frames apart as the switch does: whatever a host sends, each part lies within it.
func FuzzFrame(f *testing.F) {
	tcp := make([]byte, ipAt+20+20+3000)
	tcp[1] = gsoTCP4
	binary.NativeEndian.PutUint16(tcp[4:], 1000)
	binary.BigEndian.PutUint16(tcp[offloadLen+12:], 0x0800)
	tcp[ipAt] = 0x45
	tcp[ipAt+9] = protoTCP
	tcp[ipAt+20+12] = 0x50
	f.Add(tcp)
	udp := append([]byte{}, tcp...)
	udp[1] = gsoUDP
	udp[ipAt+9] = protoUDP
	f.Add(udp)
	short := append([]byte{}, tcp[:ipAt+20+21]...) // a TCP header that claims to have no length
	binary.NativeEndian.PutUint16(short[4:], 1)
	short[ipAt+20+12] = 0
	f.Add(short)
	f.Fuzz(func(t *testing.T, frame []byte) {
		if _, ok := routable(frame); !ok {
			return
		}
		s := superframeOf(frame)
		setDestination(frame, [6]byte{1})
		require.GreaterOrEqual(t, s.segments, 1)
		require.GreaterOrEqual(t, s.bytes(frame), 0)
		for from := 0; from < s.segments && from < 100; from++ {
			part := frame
			if s.segments > 1 {
				part = make([]byte, s.span(frame, from, from+1))
				s.extract(part, frame, from, from+1)
			}
			completeChecksum(part)
			if bits := bitsBeyondIP(part); bits > 0 {
				flip(part, bits-1)
			}
		}
	})
}
