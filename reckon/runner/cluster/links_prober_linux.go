package cluster

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// A Prober sends small UDP packets between hosts and notes when they arrive. All hosts share the
// machine's clock, so it can measure a one-way delay: from just before the packet is sent to when
// the kernel delivers it in the other host's namespace. It is safe for concurrent use.
type Prober struct {
	Clock clock.Clock
	hosts map[string]*host.Host

	mu      sync.Mutex
	sockets map[string]*net.UDPConn // by host; made when first needed
	trains  map[uint32]*Train       // trains whose packets may still arrive
	last    uint32
	readers sync.WaitGroup
}

// A Train is a series of probes on one path.
type Train struct {
	Path link.Path
	Size int // bytes of each, IP header included; 0: link.ProbeBytes

	// Guarded by prober.mu.
	sent         []time.Duration // when each was sent
	delays       []time.Duration // of those that arrived, in order of arrival
	arrivalTimes []time.Duration // when those arrived
	arrived      []bool
	refused      int // of sent, the number that the host refused to send: it has no route
}

// NewProber returns a prober of the hosts, which are keyed by name.
func NewProber(c clock.Clock, hosts map[string]*host.Host) *Prober {
	return &Prober{Clock: c, hosts: hosts, sockets: map[string]*net.UDPConn{}, trains: map[uint32]*Train{}}
}

// Hosts returns the names of the hosts, in order.
func (p *Prober) Hosts() []string { return slices.SortedFunc(maps.Keys(p.hosts), link.CompareHosts) }

// Sent returns how many probes of the train were sent. It is for the functions that Await calls.
func (t *Train) Sent() int { return len(t.sent) }

// Close closes the sockets; nothing is sent or received any more.
func (p *Prober) Close() {
	p.mu.Lock()
	for _, c := range p.sockets {
		_ = c.Close() // nothing was buffered that could be lost
	}
	p.mu.Unlock()
	p.readers.Wait()
}

// socketFor returns the host's socket, opening it on first use. The caller holds mu.
func (p *Prober) socketFor(name string) (*net.UDPConn, error) {
	if c := p.sockets[name]; c != nil {
		return c, nil
	}
	h := p.hosts[name]
	if h == nil {
		return nil, fmt.Errorf("probe %s: there is no such host", name)
	}
	var c *net.UDPConn
	err := h.Do(func() (err error) {
		c, err = net.ListenUDP("udp4", net.UDPAddrFromAddrPort(netip.AddrPortFrom(h.Port().Addr, link.ProbePort)))
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("probe %s: %w", name, err)
	}
	if err := stampArrivals(c); err != nil {
		return nil, errors.Join(fmt.Errorf("probe %s: %w", name, err), c.Close())
	}
	p.sockets[name] = c
	p.readers.Go(func() { p.read(name, c) })
	return c, nil
}

// stampArrivals has the kernel stamp arriving packets, so that a delay does not include the time
// that the runner took to read them.
func stampArrivals(c *net.UDPConn) error {
	_ = c.SetReadBuffer(1 << 20) // packets that do not fit are dropped, and count as lost
	raw, err := c.SyscallConn()
	if err != nil {
		return err
	}
	var serr error
	err = raw.Control(func(fd uintptr) { serr = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_TIMESTAMPNS, 1) })
	return cmp.Or(err, serr)
}

// read notes the packets that arrive at the host, until the socket is closed.
func (p *Prober) read(name string, c *net.UDPConn) {
	buf := make([]byte, host.MTU)
	oob := make([]byte, 64)
	for {
		n, m, _, _, err := c.ReadMsgUDPAddrPort(buf, oob)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err == nil {
			p.recordArrival(name, buf[:n], p.Clock.Now()-packetAge(oob[:m], time.Now()))
		}
	}
}

// packetAge returns how long ago the kernel timestamped the packet. It returns 0 if there is no timestamp or the clock
// has been set since.
func packetAge(oob []byte, now time.Time) time.Duration {
	messages, err := unix.ParseSocketControlMessage(oob)
	if err != nil {
		return 0
	}
	for _, m := range messages {
		if m.Header.Level == unix.SOL_SOCKET && m.Header.Type == unix.SCM_TIMESTAMPNS && len(m.Data) >= 16 {
			s := binary.NativeEndian.Uint64(m.Data)
			ns := binary.NativeEndian.Uint64(m.Data[8:])
			if d := now.Round(0).Sub(time.Unix(int64(s), int64(ns))); d > 0 && d < 10*time.Second {
				return d
			}
		}
	}
	return 0
}

// recordArrival records that a packet arrived. It ignores corrupted packets and duplicates.
func (p *Prober) recordArrival(hostName string, packet []byte, when time.Duration) {
	if len(packet) < link.ProbePayload || crc32.ChecksumIEEE(packet[:8]) != binary.BigEndian.Uint32(packet[8:]) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	t := p.trains[binary.BigEndian.Uint32(packet)]
	i := int(binary.BigEndian.Uint32(packet[4:]))
	if t == nil || t.Path.To != hostName {
		return
	}
	if i >= len(t.sent) || t.arrived[i] {
		return
	}
	t.arrived[i] = true
	t.delays = append(t.delays, when-t.sent[i])
	t.arrivalTimes = append(t.arrivalTimes, when)
}

// An Order is how many probes to send on a path.
type Order struct {
	Path link.Path
	N    int
	Size int // of each, as in Train
}

// Send sends the probes in rounds, one on each path, with a gap after each batch of rounds. It returns when all have
// been sent. The caller must pass the trains to Forget.
func (p *Prober) Send(ctx context.Context, orders []Order, gap time.Duration, batch int) (trains []*Train, err error) {
	sockets := make([]*net.UDPConn, len(orders))
	ids := make([]uint32, len(orders))
	p.mu.Lock()
	for i, o := range orders {
		if _, err = p.socketFor(o.Path.To); err == nil {
			sockets[i], err = p.socketFor(o.Path.From)
		}
		if err != nil {
			p.mu.Unlock()
			p.Forget(trains)
			return nil, err
		}
		t := &Train{Path: o.Path, Size: o.Size}
		p.last++
		ids[i] = p.last
		p.trains[p.last] = t
		trains = append(trains, t)
	}
	p.mu.Unlock()
	for round := 0; ; round++ {
		more := false
		for i, o := range orders {
			if round >= o.N {
				continue
			}
			more = true
			if err := p.sendOne(sockets[i], ids[i], round, trains[i]); err != nil {
				p.Forget(trains)
				return nil, fmt.Errorf("probe %s: %w", o.Path, err)
			}
		}
		if !more {
			return trains, nil
		}
		if (round+1)%batch != 0 {
			continue
		}
		if err := clock.Sleep(ctx, gap); err != nil {
			p.Forget(trains)
			return nil, err
		}
	}
}

// sendOne sends one probe, which holds the train's id, its number in the train, and a checksum of both. A send that
// fails for lack of a route counts as a refusal, not as an error.
func (p *Prober) sendOne(from *net.UDPConn, id uint32, number int, t *Train) error {
	to := netip.AddrPortFrom(p.hosts[t.Path.To].Port().Addr, link.ProbePort)
	packet := binary.BigEndian.AppendUint32(make([]byte, 0, link.ProbePayload), id)
	packet = binary.BigEndian.AppendUint32(packet, uint32(number))
	packet = binary.BigEndian.AppendUint32(packet, crc32.ChecksumIEEE(packet))
	packet = append(packet, make([]byte, max(0, t.Size-link.ProbeBytes))...)
	p.mu.Lock()
	t.sent = append(t.sent, p.Clock.Now())
	t.arrived = append(t.arrived, false)
	p.mu.Unlock()
	_, err := from.WriteToUDPAddrPort(packet, to)
	if errors.Is(err, unix.ENETUNREACH) || errors.Is(err, unix.EHOSTUNREACH) || errors.Is(err, unix.ENETDOWN) {
		p.mu.Lock()
		defer p.mu.Unlock()
		t.refused++
		return nil
	}
	return err
}

// Refusals returns how many of the train's probes the host refused to send.
func (p *Prober) Refusals(t *Train) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return t.refused
}

// Forget stops waiting for packets that have not arrived.
func (p *Prober) Forget(trains []*Train) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, t := range p.trains {
		if slices.Contains(trains, t) {
			delete(p.trains, id)
		}
	}
}

// Await waits until ctx ends, or until every train is done or has timed out. timeout gives a train's timeout, counted
// from its last probe.
func (p *Prober) Await(
	ctx context.Context, trains []*Train, timeout func(*Train) time.Duration, done func(*Train) bool,
) error {
	const pollInterval = 2 * time.Millisecond
	for {
		now := p.Clock.Now()
		p.mu.Lock()
		waiting := slices.ContainsFunc(trains, func(t *Train) bool {
			return !done(t) && len(t.sent) > 0 && now < t.sent[len(t.sent)-1]+timeout(t)
		})
		p.mu.Unlock()
		if !waiting {
			return nil
		}
		if err := clock.Sleep(ctx, pollInterval); err != nil {
			return err
		}
	}
}

// Whole reports whether all probes arrived. It is for the functions that Await calls.
func (t *Train) Whole() bool { return len(t.delays) == len(t.sent) }

// Reached reports whether any probe arrived. It is for the functions that Await calls.
func (t *Train) Reached() bool { return len(t.delays) > 0 }

// Delays returns how many probes of the train were sent, and the delays of those that arrived,
// sorted.
func (p *Prober) Delays(t *Train) (sent int, delays []time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(t.sent), slices.Sorted(slices.Values(t.delays))
}

// Arrivals returns how many of the train's probes arrived before the instant, and how many later.
func (p *Prober) Arrivals(t *Train, instant time.Duration) (before, after int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, at := range t.arrivalTimes {
		if at < instant {
			before++
		} else {
			after++
		}
	}
	return before, after
}
