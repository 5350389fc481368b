package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A node that fails every keep-alive violates no guarantee, and clients keep their leases through other nodes. It is
// stuck nevertheless. This file tells such a node from one that faults or links keep from answering.

const (
	// minFailingSeconds is in how many seconds a node must fail keep-alives while it acknowledges writes.
	minFailingSeconds = 10
	// keepAliveCost is how many times as long as a write a keep-alive may take. A follower may have to connect to the
	// leader first.
	keepAliveCost = 5
	// minRequestTimeout is how long etcd waits at least before it gives a request up, however patient the client is.
	minRequestTimeout = 5 * time.Second
)

// A nodeSecond has the outcomes of the keep-alives and writes that were sent to a node in one second.
type nodeSecond struct {
	renewed      bool // it answered a keep-alive
	failed       int  // keep-alives without an answer
	wrote        bool
	lostWrite    bool
	slowestWrite time.Duration
}

// nodeRenewals collects how each node answered keep-alives and writes. The zero value is ready to use.
type nodeRenewals struct {
	byNode      map[string]map[time.Duration]nodeSecond // by the start of the second
	longestWait time.Duration                           // the clients' timeout is no shorter
}

func (n *nodeRenewals) add(o *history.Op) {
	ofLoad := o.Stage == history.Load || o.Stage == history.Retry
	if !ofLoad || o.Kind != history.Write || o.Via == "" || o.Lock != "" { // a lock takes requests to several nodes
		return
	}
	if n.byNode == nil {
		n.byNode = map[string]map[time.Duration]nodeSecond{}
	}
	if n.byNode[o.Via] == nil {
		n.byNode[o.Via] = map[time.Duration]nodeSecond{}
	}
	at := o.Call.Truncate(time.Second)
	took := o.Return - o.Call
	s := n.byNode[o.Via][at]
	switch isKeepAlive := o.Verb == history.KeepAlive; {
	case isKeepAlive && o.Answered():
		s.renewed = true
	case isKeepAlive:
		s.failed++
	case o.Answered():
		s.wrote = true
		s.slowestWrite = max(s.slowestWrite, took)
	default:
		s.lostWrite = true
	}
	n.byNode[o.Via][at] = s
	n.longestWait = max(n.longestWait, took)
}

// stuckNode returns the first node that failed every keep-alive while it acknowledged writes, and a description. The
// failures must last until a fault begins or the load ends, because a single connection may stall for a while. It
// returns "" if there is no such node.
func (n *nodeRenewals) stuckNode(events []history.Event) (node, detail string) {
	starts, excused := keepAliveFaults(withoutSkipped(events))
	prompt := min(n.longestWait, minRequestTimeout) / keepAliveCost
	for _, node := range slices.Sorted(maps.Keys(n.byNode)) {
		var failed, seconds int
		var enoughAt time.Duration // when seconds reached the minimum
		for _, at := range slices.Sorted(maps.Keys(n.byNode[node])) {
			s := n.byNode[node][at]
			overlaps := func(f history.Span) bool { return f.From < at+time.Second && at < f.To }
			served := s.wrote && !s.lostWrite && s.slowestWrite <= prompt
			if s.renewed {
				beganSince := func(start time.Duration) bool { return enoughAt <= start && start < at+time.Second }
				if seconds >= minFailingSeconds && slices.ContainsFunc(starts, beganSince) {
					break
				}
				failed = 0
				seconds = 0
			} else if s.failed > 0 && served && !slices.ContainsFunc(excused, overlaps) {
				failed += s.failed
				seconds++
				if seconds == minFailingSeconds {
					enoughAt = at
				}
			}
		}
		if seconds >= minFailingSeconds {
			return node, fmt.Sprintf("%s answered none of %d keep-alives in %d s in which it acknowledged every write",
				node, failed, seconds)
		}
	}
	return "", ""
}

// keepAliveFaults returns when each fault began, and the spans in which faults may fail keep-alives but not writes. The
// two use different connections. Only a fault that just kills or pauses nodes cannot affect one and spare the other.
func keepAliveFaults(events []history.Event) (starts []time.Duration, excused []history.Span) {
	type fault struct {
		history.Span
		injected, stops, doesMore bool
	}
	faults := map[int]fault{}
	for _, e := range events {
		i, ofFault := e.InjectionNumber()
		if !ofFault {
			continue
		}
		f := faults[i]
		switch {
		case e.Kind == history.Injected:
			f.injected = true
			f.From = e.At - e.Injection().Took
		case e.Kind == history.Healed:
			// TCP doubles its delay with each retransmission, so a connection may stall for as long again. A short rest
			// of that is too little to count.
			f.To = e.At + max(0, e.At-f.From-minFailingSeconds*time.Second/2)
		case e.Kind == history.Held && (e.State == history.Dead || e.State == history.Paused):
			f.stops = true
		case e.Kind == history.Held, e.Kind == history.Degraded:
			f.doesMore = true
		}
		faults[i] = f
	}
	for _, f := range faults {
		if !f.injected {
			continue
		}
		starts = append(starts, f.From)
		if f.doesMore || !f.stops {
			excused = append(excused, history.Span{From: f.From, To: cmp.Or(f.To, time.Duration(afterAll))})
		}
	}
	return starts, excused
}
