package check

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Live runs Revisions on a run that is still being recorded. It knows neither the store's change log nor later
// operations, so it never reports a run as valid. Anything that a write of unknown outcome, a lease or a lock may
// explain is left to Revisions.
//
// An operation is applied once none with a lower revision can still arrive. An operation recorded from now on was
// called at most one window ago, so it has at least the revision that had been returned by then.
type Live struct {
	sweep  *sweep
	window time.Duration

	taken     int32           // operations so far
	now       time.Duration   // their latest return
	highest   []place         // responses with increasing revisions, in order of return
	highestAt []time.Duration // when each of them had returned
	settled   place           // the response with the highest revision before the window
	stopped   bool            // nothing more is checked
}

// liveStep is the minimum spacing of the responses in Live.highest.
const liveStep = 20 * time.Millisecond

// NewLive returns a Live for a run whose operations are recorded within window of their call. It rereads soFar for the
// evidence of a violation.
func NewLive(soFar Recording, window time.Duration) *Live {
	s := newSweep(soFar)
	s.keys.briefAnswers = true
	return &Live{sweep: s, window: window}
}

// Take adds the next recorded operation and returns the violation that it reveals, or nil. Checking stops after the
// first violation.
func (l *Live) Take(o *history.Op) *Result {
	i := l.taken
	l.taken++
	if l.stopped {
		return nil
	}
	l.now = max(l.now, o.Return)
	if o.Return < o.Call || (isDataOp(o) && l.sweep.collectDataOp(o, i) != nil) {
		l.stopped = true // a validity check failed; Revisions will report it
		return nil
	}
	var found *Result
	placesOf(o, i, func(p place) {
		if p.revision >= l.settled.revision {
			l.sweep.queue.push(p)
		} else if r := l.checkLateAnswer(&p); r != nil {
			found = r
		}
	})
	l.trackHighest(o, i)
	if found == nil && l.advanceWindow() {
		found = l.sweep.advance(l.settled.revision)
	}
	if found == nil || l.stopped {
		return nil
	}
	l.stopped = true
	found.Name = "revisions"
	return found
}

// checkLateAnswer checks a response whose revision is below those already applied. If that is legal, the response can
// no longer be checked.
func (l *Live) checkLateAnswer(p *place) *Result {
	o := p.o
	first := l.settled.o
	readsPast := p.revision != o.Store || p.action >= 0
	if readsPast || answeredLocally(o) {
		return nil
	}
	if first.Return < o.Call {
		return staleRevision(p, &l.settled)
	}
	l.stopped = true // it was recorded later than the window allows
	return nil
}

// trackHighest keeps the response if its revision is the highest so far.
func (l *Live) trackHighest(o *history.Op, i int32) {
	n := len(l.highest)
	isHighest := o.Store > l.settled.revision && (n == 0 || o.Store > l.highest[n-1].revision)
	if o.Outcome != history.OK || !isHighest {
		return
	}
	p := place{revision: o.Store, o: o, op: i}
	at := o.Return
	if n > 0 {
		at = max(at, l.highestAt[n-1])
	}
	if n > 1 && at-l.highestAt[n-2] < liveStep {
		l.highest = l.highest[:n-1]
		l.highestAt = l.highestAt[:n-1]
	}
	l.highest = append(l.highest, p)
	l.highestAt = append(l.highestAt, at)
}

// advanceWindow raises l.settled to the highest revision that was seen before the window began. It reports whether
// l.settled advanced, in which case more operations can be applied.
func (l *Live) advanceWindow() (further bool) {
	for len(l.highestAt) > 0 && l.highestAt[0] < l.now-l.window {
		l.settled = l.highest[0]
		further = true
		l.highest = l.highest[1:]
		l.highestAt = l.highestAt[1:]
	}
	return further
}
