package userspace_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
)

// The switch leaves packets in its sockets while it has others to deliver. Each must still meet the shape that its
// path had when it arrived.
func TestUnreadPacketsMeetTheShapeOfTheirArrival(t *testing.T) {
	delayed := link.Shape{Delay: 20 * time.Millisecond}
	lossy := link.Shape{Delay: delayed.Delay, Loss: 1}
	l := newLab(t, 1, 2)
	l.echo("n2")
	c := l.udp("n1")
	const rounds, burst = 40, 100 // several batches, which fit the smallest socket
	for round := range rounds {
		shape := delayed
		if round%2 == 1 {
			shape = lossy
		}
		l.apply(link.Matrix{there: shape, {From: "n2", To: "n1"}: delayed})
		for range burst {
			_, err := c.WriteToUDPAddrPort([]byte{0}, l.addr("n2"))
			require.NoError(t, err)
		}
	}
	got := l.counters(there)
	assert.Equal(t, uint64(rounds*burst), got.Packets, "want %d packets, of which half are lost", rounds*burst)
	assert.Equal(t, uint64(rounds*burst/2), got.Lost, "want %d packets, of which half are lost", rounds*burst)
}
