package network

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

// This file is when Linux acknowledges segments (net/ipv4/tcp_input.c). It does so at once, except for every other
// full segment that arrives in order. With a small window, the loss of one acknowledgement can then cost a timeout.

const (
	ackDelay     = 40 * time.Millisecond // TCP_DELACK_MIN
	maxQuickAcks = 16                    // TCP_MAX_QUICKACKS
)

// An ack is an acknowledgement. It covers all segments that had arrived when it was made.
type ack struct {
	made, arrives time.Duration
	// The transmission that caused it:
	number, order int
	sent          time.Duration
}

type receiver struct {
	acks        fifo[ack] // on their way, in the order of their arrival
	delayed     ack       // is made unless another segment arrives first; without one, its time is never
	quickAcks   int       // how many more segments are acknowledged at once, at the start or after a silence
	lastArrival time.Duration
}

func (r *receiver) nextAck() time.Duration {
	if r.acks.len() == 0 {
		return never
	}
	return r.acks.front().arrives
}

// acknowledge answers a segment that arrives at the time a.made. mayDelay says that it is in order, and that more of
// its data follows.
func (s *stream) acknowledge(a ack, mayDelay bool) {
	if a.made-s.lastArrival > s.rto() {
		s.quickAcks = maxQuickAcks
	}
	s.lastArrival = a.made
	if s.delayed.made < a.made || (s.delayed.made != never && a.made < s.delayed.made-ackDelay) { // late, or overtaking
		s.sendDelayedAck()
	}
	if mayDelay && s.delayed.made == never && s.quickAcks == 0 {
		s.delayed = a
		s.delayed.made += ackDelay
		return
	}
	s.delayed.made = never
	s.quickAcks = max(0, s.quickAcks-1)
	s.sendAck(a)
}

func (s *stream) sendDelayedAck() {
	s.sendAck(s.delayed)
	s.delayed.made = never
}

// sendAck sends an acknowledgement at its time. Behind a rate limit that needs an event, because it must take its turn
// in the queue.
func (s *stream) sendAck(a ack) {
	if !s.route.back.isRateLimited() {
		s.transmitAck(a)
		return
	}
	cuts := s.cuts
	later := a
	s.network.loop.At(a.made, loop.Label{Kind: loop.Message, Subject: loop.Nobody, Content: uint64(a.order)}, func() {
		if !s.isClosed() && s.cuts == cuts {
			s.transmitAck(later)
			s.setWake()
		}
	})
}

func (s *stream) transmitAck(a ack) {
	if a.arrives = s.route.back.transmit(a.made, headerSize); a.arrives == never {
		s.dropEnd = max(s.dropEnd, a.number+1)
		return
	}
	i := s.acks.end
	for s.acks.push(); i > s.acks.first && s.acks.at(i-1).arrives > a.arrives; i-- {
		*s.acks.at(i) = *s.acks.at(i - 1)
	}
	*s.acks.at(i) = a
}

// loseAcks drops the acknowledgements that are made after the time, as a path was cut.
func (s *stream) loseAcks(after time.Duration) {
	s.cancelAcks(after)
	s.dropEnd = s.segments.end
	s.setWake()
}

// cancelAcks removes the acknowledgements that are made after the time.
func (s *stream) cancelAcks(after time.Duration) {
	for range s.acks.len() {
		a := *s.acks.front()
		s.acks.pop()
		if a.made <= after {
			*s.acks.push() = a
		}
	}
	s.delayed.made = never
}
