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
	s      *sweep
	window time.Duration

	n       int32         // operations so far
	now     time.Duration // the latest return of those
	highest []place       // answers of an ever higher revision, in order of return
	at      []time.Duration
	passed  place // the highest answer older than the window
	over    bool  // nothing more is judged
}

// liveStep is the minimum spacing of the responses in Live.highest.
const liveStep = 20 * time.Millisecond

// NewLive returns a Live for a run whose operations are recorded within window of their call. It rereads soFar for the
// evidence of a violation.
func NewLive(soFar Recording, window time.Duration) *Live {
	s := newSweep(soFar)
	s.keys.brief = true
	return &Live{s: s, window: window}
}

// Take adds the next recorded operation and returns the violation that it reveals, or nil. Checking stops after the
// first violation.
func (l *Live) Take(o *history.Op) *Result {
	i := l.n
	l.n++
	if l.over {
		return nil
	}
	l.now = max(l.now, o.Return)
	if o.Return < o.Call || (o.Verb == history.Data && o.Stage != history.Probing && l.s.collectDataOp(o, i) != nil) {
		l.over = true // a validity check failed; Revisions will report it
		return nil
	}
	var found *Result
	placesOf(o, i, func(p place) {
		if p.revision >= l.passed.revision {
			l.s.queue.push(p)
		} else if r := l.checkLateAnswer(&p); r != nil {
			found = r
		}
	})
	l.trackHighest(o, i)
	if found == nil && l.advanceWindow() {
		found = l.s.advance(l.passed.revision)
	}
	if found == nil || l.over {
		return nil
	}
	l.over = true
	found.Name = "revisions"
	return found
}

// checkLateAnswer checks a response whose revision is below those already applied. If that is legal, the response can
// no longer be checked.
func (l *Live) checkLateAnswer(p *place) *Result {
	o, first := p.o, l.passed.o
	if p.revision != o.Store || p.action >= 0 || o.Serializable || o.Verb == history.KeepAlive {
		return nil
	}
	if first.Return < o.Call {
		return staleRevision(p, &l.passed)
	}
	l.over = true // it was recorded later than the window allows
	return nil
}

// trackHighest keeps the response if its revision is the highest so far.
func (l *Live) trackHighest(o *history.Op, i int32) {
	n := len(l.highest)
	if o.Outcome != history.OK || o.Store <= l.passed.revision || (n > 0 && o.Store <= l.highest[n-1].revision) {
		return
	}
	p, at := place{revision: o.Store, o: o, op: i}, o.Return
	if n > 0 {
		at = max(at, l.at[n-1])
	}
	if n > 1 && at-l.at[n-2] < liveStep {
		l.highest, l.at = l.highest[:n-1], l.at[:n-1]
	}
	l.highest, l.at = append(l.highest, p), append(l.at, at)
}

// advanceWindow moves l.passed up to the start of the window, and reports whether more operations can be applied.
func (l *Live) advanceWindow() (further bool) {
	for len(l.at) > 0 && l.at[0] < l.now-l.window {
		l.passed, further = l.highest[0], true
		l.highest, l.at = l.highest[1:], l.at[1:]
	}
	return further
}
