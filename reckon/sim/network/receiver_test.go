package network

import (
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

// newReceiver returns a stream whose acknowledgements take 5 ms, and that has used up its quick ones.
func newReceiver(t *testing.T) *stream {
	w := newDuplex(t, 1, link.Shape{}, link.Shape{Delay: 5 * ms})
	s := w.streamOf(w.paths[0][1], &Packet{})
	s.quickAcks = 0
	return s
}

// ackTimes returns when the acknowledgements that are under way were made, in milliseconds, in the order of their
// arrival.
func ackTimes(s *stream) (all []time.Duration) {
	for i := s.acks.first; i < s.acks.end; i++ {
		all = append(all, s.acks.at(i).made/ms)
	}
	return all
}

func TestWhenSegmentsAreAcknowledged(t *testing.T) {
	type times = []time.Duration // in milliseconds
	for _, tc := range []struct {
		name           string
		arrivals, want times
		mayDelay       bool
	}{
		{"out of order, or the last of its data", times{100, 101}, times{100, 101}, false},
		{"one full segment waits", times{100}, nil, true},
		{"every other one", times{100, 101, 102, 103}, times{101, 103}, true},
		{"two at one instant", times{100, 100}, times{100}, true},
		{"the second just in time", times{100, 140}, times{140}, true},
		{"the second is late", times{100, 141, 142}, times{140, 142}, true},
		{"the second overtakes", times{100, 99, 101}, times{101, 140}, true},
		{"at once after a silence", times{100, 101, 900, 901}, times{101, 900, 901}, true},
	} {
		s := newReceiver(t)
		for _, at := range tc.arrivals {
			s.acknowledge(ack{made: at * ms}, tc.mayDelay)
		}
		if got := ackTimes(s); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got acknowledgements at %v, want %v", tc.name, got, tc.want)
		}
	}
}

func TestOnlySixteenAcknowledgementsAreQuick(t *testing.T) {
	s := newReceiver(t)
	for range 20 {
		s.acknowledge(ack{made: time.Second}, true)
	}
	if got := s.acks.len(); got != 18 {
		t.Errorf("got %d acknowledgements of 20 segments, want 18", got)
	}
}

func TestAcknowledgementsAreReadInTheOrderOfTheirArrival(t *testing.T) {
	s := newReceiver(t)
	for number, made := range []time.Duration{30, 20, 20, 5} { // the last one fills the ring
		s.transmitAck(ack{made: made * ms, number: number})
	}
	var got []int
	for ; s.nextAck() != never; s.acks.pop() {
		got = append(got, s.acks.front().number)
	}
	if want := []int{3, 1, 2, 0}; !slices.Equal(got, want) {
		t.Errorf("got the order %v, want %v", got, want)
	}
}

func TestLostAcknowledgementStartsTheTimer(t *testing.T) {
	s := newReceiver(t)
	s.route.back.shape.Cut = true
	s.transmitAck(ack{})
	if !s.hasLoss() || s.acks.len() != 0 {
		t.Errorf("got a loss: %t, and %d acknowledgements, want a loss and none", s.hasLoss(), s.acks.len())
	}
}
