package network

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

// Delivered returns the packets and bytes that have crossed each path, with acknowledgements and retransmissions.
// Counters also includes what was lost, and what is under way.
func (n *Network) Delivered() map[link.Path]link.Counters {
	return n.byPath((*route).deliveredCounters)
}

// A crossing is a packet on the wire. Its fate is drawn when it is sent, so no event marks its arrival.
type crossing struct {
	arrives time.Duration
	size    int
}

func (c *crossing) addTo(sum *link.Counters) {
	sum.Packets++
	sum.Bytes += uint64(c.size)
}

// noteCrossing adds a packet that arrives at the time, and counts those that have arrived.
func (r *route) noteCrossing(arrives time.Duration, size int) {
	for now := r.loop.Now(); r.crossing.len() > 0 && r.crossing.front().arrives <= now; r.crossing.pop() {
		r.crossing.front().addTo(&r.arrived)
	}
	*r.crossing.push() = crossing{arrives, size}
}

func (r *route) deliveredCounters() link.Counters {
	sum := r.arrived
	for i := r.crossing.first; i < r.crossing.end; i++ {
		if c := r.crossing.at(i); c.arrives <= r.loop.Now() {
			c.addTo(&sum)
		}
	}
	return sum
}
