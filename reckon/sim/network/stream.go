package network

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

// This file has the two ends of a TCP connection: the send buffer, and delivery in order. sender.go decides when
// segments are sent, receiver.go when they are acknowledged, and cubic.go has the congestion window.
//
// The fate of a segment and of its acknowledgement is drawn when the segment is sent. The sender reads the
// acknowledgements that have arrived when it next writes. It needs events of its own only while data waits for the
// window, after a loss, and behind a rate limit.

const (
	headerSize = 52 // of IP and TCP, with timestamps
	mss        = mtu - headerSize

	// bufferPerSegment is the send buffer for each segment of the window: twice the memory of a full segment. Linux
	// enlarges the buffer only when it is full (tcp_sndbuf_expand).
	bufferPerSegment = 2 * 2304
	// segmentOverhead is the memory of an empty sk_buff, which each sent segment takes of the send buffer.
	segmentOverhead = 832

	// maxPeerMessages is how many messages etcd queues in front of a peer's socket (rafthttp.streamBufSize).
	maxPeerMessages = 4096

	// redialEvery is how often a host that dials sends a SYN: TCP repeats the first after a second, and etcd gives up
	// after about two and dials again.
	redialEvery = time.Second

	// deadTimeouts is after how many retransmission timeouts in a row a socket's bytes are no backlog, as in real runs.
	deadTimeouts = 2
)

// Broken tells a program that its connection to the sender was given up: nothing that it sent was
// confirmed for as long as the packet's Patience.
type Broken struct{}

// A stream is one direction of a connection. Offsets count the bytes of its payload.
type stream struct {
	network *Network
	route   *route
	slot    **stream // where the route keeps it; a stream that is no longer there is closed

	isOrphan bool // its program has ended, so it is not replaced when it fails

	messages  fifo[message] // that are not acknowledged
	admitted  int           // the number of the first message that waits for room in the send buffer
	scheduled int           // the number of the first message whose arrival is not known

	written, sent, acked int           // offsets
	bufferSize           int           // bytes
	lastWrite            time.Duration // when a message last entered the send buffer

	gap     int           // the number of the first segment that has no copy on its way
	arrived time.Duration // when all segments before the gap have arrived
	cuts    int           // how often the path was cut or drained

	redialAt time.Duration // when the receiver, which has closed the connection, next dials; else 0
	wakeAt   time.Duration // the time of the next event, or never
	onWake   func()        // wake, bound once

	sender
	receiver
}

type message struct {
	Packet
	queued  time.Duration // when the program sent it
	end     int           // its offset, once it is admitted
	arrives time.Duration // once it is scheduled
	skipped bool          // it expired before it was admitted
}

// streamOf returns the stream of the packet's connection.
func (n *Network) streamOf(r *route, p *Packet) *stream {
	slot := &r.streams[p.connection()]
	if *slot == nil {
		rtt := r.shape.Delay + r.back.shape.Delay // as the handshake measures it
		s := &stream{network: n, route: r, slot: slot, bufferSize: initialWindow * bufferPerSegment, wakeAt: never}
		s.sender = sender{window: newWindow(), srtt: rtt, minRTT: rtt, lossAt: never}
		s.receiver = receiver{quickAcks: maxQuickAcks, delayed: ack{made: never}}
		s.onWake, *slot = s.wake, s
	}
	return *slot
}

func (s *stream) now() time.Duration { return s.network.loop.Now() }
func (s *stream) isClosed() bool     { return *s.slot != s }

// write sends a message, or queues it.
func (s *stream) write(p *Packet) {
	s.readAcks()
	if p.ReadTimeout > 0 && s.messages.end-s.admitted >= maxPeerMessages && s.redialAt == 0 {
		s.network.trip(*p, s.now(), true)
		return
	}
	m := s.messages.push()
	m.Packet, m.queued = *p, s.now()
	s.flush()
	s.setWake()
}

func (s *stream) isBufferFull() bool {
	return s.written-s.acked+s.segments.len()*segmentOverhead >= s.bufferSize
}

// admit moves messages into the send buffer while it has room.
func (s *stream) admit() {
	now := s.now()
	blockedSince := s.lastWrite
	for ; s.admitted < s.messages.end && !s.isBufferFull(); s.admitted++ {
		m := s.messages.at(s.admitted)
		expired := m.Expiry > 0 && now > m.queued+m.Expiry
		// When a write to a peer times out, etcd drops the messages that wait behind it.
		writeDeadline := blockedSince + m.ReadTimeout
		timedOut := m.ReadTimeout > 0 && m.queued < writeDeadline && writeDeadline < now
		if m.skipped = expired || timedOut; m.skipped {
			s.network.trip(m.Packet, m.queued, true)
		} else {
			s.written += max(1, m.Size-headerSize)
			s.lastWrite = now
		}
		m.end = s.written
	}
}

// scheduleArrivals has each message arrive whose segments are all on their way, as are those before them.
func (s *stream) scheduleArrivals() {
	for ; s.gap < s.segments.end && s.segments.at(s.gap).arrives != never; s.gap++ {
		g := s.segments.at(s.gap)
		s.arrived = max(s.arrived, g.arrives)
		for ; s.scheduled < s.admitted && s.messages.at(s.scheduled).end <= g.end; s.scheduled++ {
			m := s.messages.at(s.scheduled)
			if m.arrives = s.arrived; !m.skipped {
				r := s.route
				r.last = max(r.last, m.arrives+s.network.waits(r.rng))
				s.network.arrive(r, m.Packet, r.last).reachesHost = m.arrives
			}
		}
	}
}

// forget drops the messages that are acknowledged up to the offset.
func (s *stream) forget(offset int) {
	s.acked = offset
	for s.messages.first < s.scheduled && s.messages.front().end <= offset {
		s.messages.pop()
	}
}

// traceLoss reports the loss of a segment as that of the message which has its last byte.
func (s *stream) traceLoss(g *segment) {
	if len(s.network.trips) == 0 {
		return
	}
	for i := s.messages.first; i < s.admitted; i++ {
		if m := s.messages.at(i); m.end >= g.end {
			s.network.trip(m.Packet, s.now(), true)
			return
		}
	}
}

// loseSegments loses what is under way, as the path was cut.
func (s *stream) loseSegments() {
	now := s.now()
	s.cuts++
	for i := s.segments.first; i < s.segments.end; i++ {
		if g := s.segments.at(i); g.arrives > now {
			g.arrives = never
			s.gap = min(s.gap, i)
		}
	}
	for s.scheduled > s.messages.first && s.messages.at(s.scheduled-1).arrives > now {
		s.scheduled--
	}
	s.arrived = min(s.arrived, now)
	s.loseAcks(now)
}

// readDeadline returns when the receiver closes the connection because it has been silent, or never.
func (s *stream) readDeadline() time.Duration {
	if s.gap == s.segments.end && s.sent == s.written {
		return never // everything arrives
	}
	m := s.messages.at(s.scheduled)
	if m.ReadTimeout == 0 {
		return never
	}
	return max(s.arrived, m.queued) + m.ReadTimeout
}

// setWake schedules an event for when the stream next has something to do.
func (s *stream) setWake() {
	at := s.redialAt
	if at == 0 {
		if s.sent == s.written && s.admitted == s.messages.end && !s.hasLoss() {
			return
		}
		at = min(s.nextAck(), s.delayed.made, s.lossAt, s.timerDeadline(), s.readDeadline())
	}
	if at = max(at, s.now()); at < s.wakeAt {
		s.wakeAt = at
		s.network.loop.At(at, loop.Label{Kind: loop.Message, Subject: loop.Nobody, Content: uint64(s.sent)}, s.onWake)
	}
}

func (s *stream) wake() {
	now := s.now()
	if s.isClosed() || now != s.wakeAt {
		return
	}
	s.wakeAt = never
	if now >= s.delayed.made {
		s.sendDelayedAck()
	}
	s.readAcks()
	if s.redialAt == 0 && now >= s.readDeadline() {
		s.redialAt = now
	}
	switch {
	case s.redialAt == 0:
		s.runTimers()
	case now >= s.redialAt:
		s.redial()
	}
	if !s.isClosed() {
		s.flush()
		s.setWake()
	}
}

// redial tries to replace a connection that timed out. Only the newest message is kept, as the first of the new one.
// A sender that is blocked in a write to the old connection uses the new one only after that write has timed out.
func (s *stream) redial() {
	r := s.route
	p := s.messages.back().Packet
	writeDeadline := s.lastWrite + p.ReadTimeout // etcd gives writes as long as reads
	switch {
	case s.isOrphan:
		*s.slot = nil
	case s.isBufferFull() && s.now() < writeDeadline:
		s.redialAt = writeDeadline
	case r.back.shape.Cut || r.transmit(s.now(), headerSize) == never:
		s.redialAt = s.now() + redialEvery
	default:
		*s.slot = nil
		s.network.streamOf(r, &p).write(&p)
	}
}

// abort gives the connection up, and tells the sender's program.
func (s *stream) abort() {
	p := s.messages.front()
	if *s.slot = nil; !s.isOrphan {
		s.network.InjectNow(Packet{From: p.To, To: p.From, Hash: p.Hash, Payload: Broken{}})
	}
}

// Sockets returns, for each path, the bytes in its send buffers that were not sent yet, and the totals of its segments.
// It leaves out the bytes of a connection that keeps timing out.
func (n *Network) Sockets() map[link.Path]link.Sockets {
	all := map[link.Path]link.Sockets{}
	for _, row := range n.paths {
		for _, r := range row {
			sum := link.Sockets{Segments: r.segments, Retransmitted: r.retransmitted}
			for _, s := range r.streams {
				if s != nil && s.timeouts < deadTimeouts { // the last message may reach beyond the buffer
					sum.Unsent += uint64(max(0, min(s.written, s.acked+s.bufferSize)-s.sent))
				}
			}
			if sum != (link.Sockets{}) {
				all[r.path] = sum
			}
		}
	}
	return all
}

// Orphan detaches the streams from one host to another, whose program has ended. Its kernel goes on sending what is in
// their send buffers, so the followers of a killed leader may hear from it for seconds.
func (n *Network) Orphan(from, to int) {
	for _, s := range n.paths[from][to].streams {
		if s == nil {
			continue
		}
		s.readAcks()
		if s.messages.end = s.admitted; s.written > s.acked+s.bufferSize { // its last write was blocked
			s.messages.back().skipped = true
		}
		*s.slot, s.slot, s.isOrphan = nil, new(s), true
	}
}

// Reset ends the connections between the two hosts: what waits in them is lost.
func (n *Network) Reset(a, b int) {
	clear(n.paths[a][b].streams[:])
	clear(n.paths[b][a].streams[:])
}
