package network

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

// LimitHosts makes all that a host sends pass one queue of that many bits a second, before it enters its path. A rate
// of 0 means no limit. Packets from and to the exempt hosts bypass the queues.
func (n *Network) LimitHosts(rate uint64, exempt ...string) {
	cards := make([]*card, len(n.names))
	for i, name := range n.names {
		if rate > 0 && !slices.Contains(exempt, name) {
			cards[i] = &card{rate: rate}
		}
	}
	n.cards = cards
	for from, row := range n.paths {
		for to, r := range row {
			if r.card = nil; cards[to] != nil {
				r.card = cards[from]
			}
		}
	}
}

// A card is a queue that several paths share: that of a host, or one between regions.
type card struct {
	rate  uint64 // bits a second
	queue rateQueue
	drops uint64
}

// A rateQueue is the queue in front of a rate limit.
type rateQueue struct {
	waiting link.RateQueue
	free    time.Duration // when it has sent what is queued
}

// hasRoom reports whether a packet fits. A message outside a stream may be larger than the queue, so only its first
// wire packet must fit.
func (q *rateQueue) hasRoom(now time.Duration, size int, rate uint64) bool {
	return q.waiting.HasRoom(now, min(size, mtu), rate)
}

// add queues a packet at the time now, and returns when its last byte has been sent. Sending does not begin before
// ready. It returns never if the queue is full.
func (q *rateQueue) add(now, ready time.Duration, size int, rate uint64) time.Duration {
	if !q.hasRoom(now, size, rate) {
		return never
	}
	for left := size; left > 0; left -= mtu {
		q.waiting.Add(now, min(left, mtu), rate)
	}
	q.free = max(q.free, ready) + link.TransmissionTime(size, rate)
	return q.free
}
