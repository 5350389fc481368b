// Package linklimit defines the limits of emulated links, for every fabric and the simulator.
//
// The queue in front of a rate limit is limited in bytes, and holds only packets that wait for transmission. A packet
// that is being delayed is on the wire, and takes no room.
package linklimit

import (
	"math"
	"time"
)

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

// A Queue counts the bytes that wait for a rate. It reads no clock: times are from any fixed origin. The zero Queue is
// empty.
type Queue struct {
	packets []packet
	bytes   int
}

type packet struct {
	sent  time.Duration // when its last byte has been transmitted
	bytes int
}

// HasRoom reports whether a packet that arrives now fits into the queue.
func (q *Queue) HasRoom(now time.Duration, bytes int, rate uint64) bool {
	q.removeSent(now)
	return q.bytes+bytes <= QueueBytes(rate)
}

func (q *Queue) removeSent(now time.Duration) {
	for len(q.packets) > 0 && q.packets[0].sent <= now {
		q.bytes -= q.packets[0].bytes
		q.packets = q.packets[1:]
	}
}

// Recount counts the waiting packets as sent at the rate from now on, unless their own rate sends them sooner. It
// returns how long it then takes until the queue is empty.
func (q *Queue) Recount(now time.Duration, rate uint64) time.Duration {
	q.removeSent(now)
	end := now
	for i, p := range q.packets {
		end = min(p.sent, end+TransmissionTime(p.bytes, rate))
		q.packets[i].sent = end
	}
	return end - now
}

// Add queues a packet that arrives now. Packets that already wait keep the rate that they were added with.
func (q *Queue) Add(now time.Duration, bytes int, rate uint64) {
	start := now
	if n := len(q.packets); n > 0 {
		start = max(now, q.packets[n-1].sent)
	}
	q.packets = append(q.packets, packet{sent: start + TransmissionTime(bytes, rate), bytes: bytes})
	q.bytes += bytes
}
