package link

import (
	"math"
	"time"
)

// This file defines the limits of emulated links, for every fabric and the simulator.
//
// The queue in front of a rate limit is limited in bytes, and holds only packets that wait for transmission. A packet
// that is being delayed is on the wire, and takes no room.

// NetemJitter is the largest jitter of the kernel's netem, which would clip a larger one without an error.
const NetemJitter = math.MaxInt32 * time.Nanosecond

// AllPaths stands for the destination in the counters of a host's own queue, which all its paths share: "n1>all".
const AllPaths = "all"

const (
	depth    = 100 * time.Millisecond // of traffic
	minLimit = 64 * 1500              // bytes: several times a connection's initial window
)

// QueueBytes returns how many bytes may wait for a rate of that many bits a second, IP headers included.
func QueueBytes(rate uint64) int {
	return max(int(rate/8/uint64(time.Second/depth)), minLimit)
}

// TransmissionTime returns how long sending the bytes takes at a rate of that many bits a second, which must not be 0.
func TransmissionTime(bytes int, rate uint64) time.Duration {
	return time.Duration(float64(bytes) * 8 * float64(time.Second) / float64(rate))
}

// A Drain moves the packets that wait in a queue when its rate changes or ends, so that they leave at the new rate.
// The zero Drain moves none.
type Drain struct {
	From    time.Duration // when a packet arrives that does not have to wait; earlier ones have left the queue
	backlog time.Duration // how long the old rate would have taken to empty the queue
	factor  float64       // the old rate over the new one; 0 if that has no limit
}

// Moves reports whether the queue had packets, and its rate has changed.
func (d Drain) Moves() bool { return d.backlog > 0 }

// Arrival returns when a packet arrives that would have arrived at t. No packet overtakes another. What is beyond the
// backlog is jitter or an earlier delay, which no rate changes.
func (d Drain) Arrival(t time.Duration) time.Duration {
	wait := min(max(t-d.From, 0), d.backlog)
	return t - wait + time.Duration(float64(wait)*d.factor)
}

// A RateQueue counts the bytes that wait for a rate. It reads no clock: times are from any fixed origin. The zero Queue is
// empty.
type RateQueue struct {
	packets []packet
	bytes   int
}

type packet struct {
	sent  time.Duration // when its last byte has been transmitted
	bytes int
}

// HasRoom reports whether a packet that arrives now fits into the queue.
func (q *RateQueue) HasRoom(now time.Duration, bytes int, rate uint64) bool {
	q.removeSent(now)
	return q.bytes+bytes <= QueueBytes(rate)
}

func (q *RateQueue) removeSent(now time.Duration) {
	for len(q.packets) > 0 && q.packets[0].sent <= now {
		q.bytes -= q.packets[0].bytes
		q.packets = q.packets[1:]
	}
}

// ChangeRate makes the waiting packets leave at the new rate from now on, and returns how that moves their arrivals on
// a path with the delay. Rates are in bits a second, and 0 means no limit.
func (q *RateQueue) ChangeRate(now, delay time.Duration, oldRate, newRate uint64) Drain {
	if oldRate == 0 || oldRate == newRate || len(q.packets) == 0 {
		return Drain{}
	}
	d := Drain{From: now, backlog: max(0, q.packets[len(q.packets)-1].sent-now)}
	if newRate > 0 {
		d.factor = float64(oldRate) / float64(newRate)
	}
	for i, p := range q.packets {
		q.packets[i].sent = d.Arrival(p.sent)
	}
	d.From += delay
	return d
}

// Add queues a packet that arrives now.
func (q *RateQueue) Add(now time.Duration, bytes int, rate uint64) {
	start := now
	if n := len(q.packets); n > 0 {
		start = max(now, q.packets[n-1].sent)
	}
	q.packets = append(q.packets, packet{sent: start + TransmissionTime(bytes, rate), bytes: bytes})
	q.bytes += bytes
}
