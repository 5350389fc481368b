package netem_test

import (
	"encoding/binary"
	"net/netip"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

// The kernel's own uniform distribution would be 59 ms too low at ±1 s, and more at ±1.5 s.
func TestLargeUniformJitterKeepsTheMeanDelay(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes half a minute outside the lab")
	}
	const packets, delay = 10_000, 2 * time.Second
	for _, jitter := range []time.Duration{time.Second, 1500 * time.Millisecond} {
		l := newLab(t)
		l.apply(link.Matrix{there: {Delay: delay, Jitter: jitter}})
		l.must(l.b.SetReadBuffer(4 << 20))
		start := time.Now()
		go func() {
			for range packets {
				sent := binary.NativeEndian.AppendUint64(nil, uint64(time.Since(start)))
				_, _ = l.a.WriteToUDPAddrPort(sent, netip.AddrPortFrom(l.hosts[1].Port().Addr, udpPort)) // Read fails
				time.Sleep(time.Millisecond)
			}
		}()
		var total time.Duration
		sent := make([]byte, 8)
		for range packets {
			_, err := l.b.Read(sent)
			l.must(err)
			total += time.Since(start) - time.Duration(binary.NativeEndian.Uint64(sent))
		}
		tolerance := jitter * 3 / 100 // five standard errors
		mean := total / packets
		t.Logf("±%v: the mean delay is %v", jitter, mean)
		if (mean - delay).Abs() > tolerance {
			t.Errorf("±%v: got a mean delay of %v, want %v ± %v", jitter, mean, delay, tolerance)
		}
	}
}
