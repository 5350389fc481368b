package userspace

import (
	"context"
	"encoding/binary"
	"fmt"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/link"
)

var _ link.HostLimiter = (*Fabric)(nil)

// LimitHosts makes all that an attached host sends pass one queue of that many bits a second, before it enters its
// path. Counters lists what that queue drops as a path to link.AllPaths.
func (f *Fabric) LimitHosts(ctx context.Context, rate uint64) error {
	if _, err := f.roundTrip(ctx, request{HostRate: &rate}); err != nil {
		return fmt.Errorf("limit the hosts' rate: %w", err)
	}
	return nil
}

// limitHosts gives each port a card: a path that has only a rate, and leads into the host's other paths.
func (s *vswitch) limitHosts(rate uint64) {
	for _, p := range s.ports {
		if p.card == nil {
			p.card = newPath(link.Path{From: p.Name, To: link.AllPaths}, p.index, s.seed)
			s.delaying++
		}
		p.card.reshape(link.Shape{Rate: rate}, s.clock.now())
	}
	s.setRealtime(s.delaying > 0)
}

// queueAtHost queues each wire packet of the frame in the card, from where it enters the path next.
func (s *vswitch) queueAtHost(card, next *path, f []byte, arrival int64) {
	t, before := superframeOf(f), card.counters.Overflow
	for i := range t.segments {
		x := s.copySegments(card, t, f, i, i+1)
		x.next = next
		s.enqueue(x, arrival)
	}
	if dropped := card.counters.Overflow - before; dropped > 0 && arrival < s.drops.until {
		s.drops.add(f, link.Drop{Path: next.name, Overflow: int(dropped), Of: t.segments})
	}
}

// isProbe reports whether the frame is a datagram to the probes' port. Probes have no IP options.
func isProbe(f []byte) bool {
	const protocolAt, portAt = ipAt + 9, ipAt + 22
	return len(f) >= portAt+2 && f[protocolAt] == unix.IPPROTO_UDP &&
		binary.BigEndian.Uint16(f[portAt:]) == link.ProbePort
}
