package fleet

import (
	"sync"
	"sync/atomic"
	"time"
)

// endpointRing selects a member of etcd. One member is used until it fails. Then all requests and watches go to the
// next.
//
// etcd's client uses round robin instead. While one of three members is paused, every third request
// would time out, and an operation is a sequence of requests. That would last for the 13 s after
// which gRPC gives up the connection.
type endpointRing struct {
	mu              sync.Mutex
	endpoints       []string
	index           int
	adaptiveTimeout time.Duration // the adaptive timeout; it applies when it is above minAttemptTimeout
	fastest         atomic.Int64  // the shortest time that a request took; 0 before the first
	fleetSize       atomic.Int64  // nodes of the last operation; 0 if unknown

	answered      bool      // the current member has answered since it was selected
	watchesLag    bool      // open watches may still be at an earlier member
	watchMoves    watermark // counts how often they were told to follow
	nextWatchMove time.Time // the earliest time to tell them again
}

// fleetDelay returns how long a healthy etcd may need for one request of every node. All nodes act at once, so a
// shorter wait is no reason to probe or to repeat a request.
func (r *endpointRing) fleetDelay() time.Duration {
	const perNode, maxNodes = 3 * time.Millisecond, 5000
	return time.Duration(min(r.fleetSize.Load(), maxNodes)) * perNode
}

// linkDelay returns how long the links alone may delay an answer on a new connection. The fastest request took at
// least one round trip.
func (r *endpointRing) linkDelay() time.Duration {
	const roundTrips = 5
	return min(roundTrips*time.Duration(r.fastest.Load()), 2*maxAttemptTimeout)
}

// current returns the member to which requests go now.
func (r *endpointRing) current() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.index
}

// timeout returns how long a member may take to answer. If the next member is just as slow, all are overloaded, and
// switching again and again would add load until no lease is renewed. So the timeout doubles with each failover after a
// timeout, and halves with each fast response.
func (r *endpointRing) timeout() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.timeoutLocked()
}

func (r *endpointRing) timeoutLocked() time.Duration {
	return max(minAttemptTimeout, r.adaptiveTimeout, r.fleetDelay(), r.linkDelay())
}

// recordLatency halves the timeout after a response that took less than an eighth of it.
func (r *endpointRing) recordLatency(took time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if fastest := r.fastest.Load(); fastest == 0 || int64(took) < fastest {
		r.fastest.Store(int64(took))
	}
	if took < r.adaptiveTimeout/8 {
		r.adaptiveTimeout /= 2
	}
}

// failOver switches from the member at index from to the next, unless another request has already done so.
func (s store) failOver(from int, timedOut bool) {
	s.ring.mu.Lock()
	defer s.ring.mu.Unlock()
	if from != s.ring.index {
		return
	}
	if timedOut {
		s.ring.adaptiveTimeout = min(2*max(minAttemptTimeout, s.ring.adaptiveTimeout), maxAttemptTimeout)
	}
	if len(s.ring.endpoints) == 1 {
		return
	}
	s.ring.index = (from + 1) % len(s.ring.endpoints)
	if s.client != nil {
		s.client.SetEndpoints(s.ring.endpoints[s.ring.index])
	}
	s.ring.watchesLag = true
	if s.ring.answered { // otherwise two members in a row have failed, and the next may be no better
		s.ring.moveWatchesLocked()
	}
	s.ring.answered = false
}

// recordAnswer notes that the member at index from has answered. Watches that stayed behind then follow.
func (r *endpointRing) recordAnswer(from int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if from == r.index {
		r.answered = true
		r.moveWatchesLocked()
	}
}

// moveWatchesLocked tells open watches to follow the requests. gRPC leaves a stream at its member. If that is cut off
// from the leader, it delivers no changes, but it reports its progress for three more election timeouts.
//
// A watch that opens again reads its state again, which adds to an overload. So watches move at most once in a
// timeout, and stay where they are while no member answers.
func (r *endpointRing) moveWatchesLocked() {
	now := time.Now()
	if !r.watchesLag || now.Before(r.nextWatchMove) {
		return
	}
	r.watchesLag = false
	r.nextWatchMove = now.Add(r.timeoutLocked())
	r.watchMoves.update(func(n int64) int64 { return n + 1 })
}
