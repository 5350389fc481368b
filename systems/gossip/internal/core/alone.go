package core

import (
	"cmp"
	"slices"
	"time"
)

// clockCheck tracks a member's writes between its start and its first contact with others, when it has only its own
// clock. If that clock proves wrong, the writes are restamped with the times at which they were made. Otherwise the
// others would refuse stamps that are ahead, and prefer older writes to stamps that are behind.
type clockCheck struct {
	verified  bool          // the clock has been verified
	peerEpoch uint64        // wall time in ms at monotonic time 0, according to a member that is sure of its time
	deadline  time.Duration // when the member stops waiting and uses the clocks that it knows
	newest    Stamp         // of members that are not sure of their time either
	draining  bool          // it waits for the disk queue to drain; writes are refused meanwhile
	started   Time
	first     Stamp // of the writes
	writes    map[string]timedWrite
}

// timedWrite is a write and its Time.Mono.
type timedWrite struct {
	entry *Entry
	at    time.Duration
}

// hasUnverifiedWrites reports whether the member has stamped writes with a clock that may be wrong. They are not sent
// to others until the clock is verified.
func (n *Node) hasUnverifiedWrites() bool {
	return !n.clockCheck.verified && len(n.clockCheck.writes) > 0
}

// trackUnverifiedWrite records one of the member's own writes while its clock is unverified.
func (n *Node) trackUnverifiedWrite(e *Entry) {
	if n.clockCheck.verified {
		return
	}
	if len(n.clockCheck.writes) == 0 {
		n.clockCheck.writes = map[string]timedWrite{}
		n.clockCheck.first = e.Time
	}
	n.clockCheck.writes[e.Key] = timedWrite{e, n.now.Mono}
}

// clockWaitTimeouts is how many request timeouts a member waits for one that is sure of its time, before it uses the
// clocks that it knows.
const clockWaitTimeouts = 10

// recordPeerClock records the time in another member's greeting. A member that is sure of its own time ignores members
// that are not.
func (n *Node) recordPeerClock(id uint64, g greeting, asked time.Duration) {
	if n.clockCheck.verified && !g.sure {
		return
	}
	if n.clockCheck.deadline == 0 {
		n.clockCheck.deadline = n.now.Mono + n.cfg.Request
	}
	peerWall := g.clock.Milliseconds() - g.ahead // 0 if the peer knows that its clock is wrong
	if peerWall == 0 {
		n.clockCheck.newest = max(n.clockCheck.newest, g.clock)
	} else if n.clocks.Heard(id, peerWall, asked, n.now.Mono) && g.sure {
		n.clockCheck.peerEpoch = peerWall - uint64((asked+n.now.Mono).Milliseconds()/2)
	}
}

// verifyClock corrects the member's stamps once it knows enough clocks: that of one member that is sure of its time, or
// else a majority. A joining member knows none until it gets a response, and a forgotten one must join first.
func (n *Node) verifyClock() {
	others := len(n.others())
	enough := n.clockCheck.peerEpoch > 0 || (n.joined && n.clocks.Known() >= min(others, others/2+1))
	timedOut := n.clockCheck.deadline != 0 && n.now.Mono >= n.clockCheck.deadline
	canDecide := enough || timedOut
	if n.clockCheck.verified || n.members[n.id].Forgotten || !canDecide {
		return
	}
	began := n.now.Wall - uint64(n.now.Mono.Milliseconds())
	if n.clockCheck.peerEpoch > 0 {
		began = n.clockCheck.peerEpoch
	}
	stampAt := func(mono time.Duration) Stamp { return stampOf(uint64(int64(began) + mono.Milliseconds())) }
	tolerance := 2 * n.cfg.MaxOffset // both the clocks and the estimate may be off
	ahead := n.clock.Last() > stampAt(n.now.Mono+tolerance)
	var behind []timedWrite
	for _, w := range n.clockCheck.writes {
		ahead = ahead || w.entry.Time > stampAt(w.at+tolerance)
		if stampAt(w.at-tolerance) > w.entry.Time {
			behind = append(behind, w)
		}
	}
	wrong := ahead || len(behind) > 0
	unsure := !enough || (ahead && n.clockCheck.peerEpoch == 0)
	if wrong && unsure {
		if others > 0 && n.now.Mono < n.clockCheck.deadline+clockWaitTimeouts*n.cfg.Request {
			return // a member whose stamps are right will be sure of its time first
		}
		if ahead {
			n.continueFromNewestStamp()
			return
		}
	}
	if wrong {
		if n.clockCheck.draining = len(n.queue) > 0; n.clockCheck.draining {
			return
		}
		n.note("the clock of this machine was wrong when the member started: what it wrote is stamped again")
	}
	if ahead {
		n.rewindClock(stampAt)
	}
	n.restampForward(behind, stampAt)
	if stampAt(n.now.Mono) > stampOf(n.wall+uint64(tolerance.Milliseconds())) {
		n.clock.Restore(stampAt(n.now.Mono)) // so that this machine's clock is known to be wrong
	}
	n.clockCheck = clockCheck{verified: true, started: n.clockCheck.started}
	n.clocks.Settle(began) // the members heard so far may have started alone too
}

// continueFromNewestStamp continues time from the newest stamp, when that is ahead of the clock and no member knows
// better. Either all clocks were ahead before the restart, or there is no other member. Restamping would need a member
// that serves.
func (n *Node) continueFromNewestStamp() {
	n.clock.Restore(n.clockCheck.newest)
	last := max(n.clock.Last().Milliseconds(), n.clockCheck.started.Wall)
	n.note("the newest stamps on disk are ahead of this machine's clock, and no other member knows better: " +
		"time goes on from them")
	n.clocks.Settle(last - uint64(n.clockCheck.started.Mono.Milliseconds()))
	n.clockCheck = clockCheck{verified: true, started: n.clockCheck.started}
}

// restampForward gives new stamps to writes whose stamps are too early.
func (n *Node) restampForward(writes []timedWrite, at func(time.Duration) Stamp) {
	if len(writes) > 0 {
		n.giveUpPushes() // they have the old stamps
	}
	slices.SortFunc(writes, func(a, b timedWrite) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.entry.Key, b.entry.Key))
	})
	for _, w := range writes {
		e := *w.entry
		e.Time = at(w.at)
		e.Origin = n.id
		if e.Wins(n.latest(e.Key)) {
			n.clock.Restore(e.Time)
			n.store(&e, true, nil, nil)
		}
	}
}

// rewindClock sets the clock back and restamps all entries from the future. A member's stamps may only rise, so it
// rejoins under a new identity. Writes from before the start are dated as if the clock had the same error then.
func (n *Node) rewindClock(at func(time.Duration) Stamp) {
	newest := n.horizon
	began := n.clockCheck.started
	var future []*Entry
	n.data.Ascend("", func(e *Entry) bool {
		w, unverified := n.clockCheck.writes[e.Key]
		if e.Time > at(n.now.Mono+n.cfg.MaxOffset) || (unverified && w.entry == e && e.Time > at(w.at)) {
			future = append(future, e)
		} else {
			newest = max(newest, e.Time)
		}
		return true
	})
	n.booted = at(began.Mono)
	n.rejoin(n.joining.active && n.joining.foreign)
	if len(n.clockCheck.writes) > 0 {
		n.joining.since = n.booted
	}
	for _, old := range future {
		e := *old
		millisBeforeStart := max(began.Wall, e.Time.Milliseconds()) - e.Time.Milliseconds()
		writtenAt := began.Mono - time.Duration(millisBeforeStart)*time.Millisecond
		if w := n.clockCheck.writes[e.Key]; w.entry == old {
			writtenAt = w.at
		}
		e.Time = at(writtenAt)
		e.Origin = n.id
		newest = max(newest, e.Time)
		n.seq++
		e.Mod = n.seq
		n.pending[e.Key] = &e
		n.write(recordAgain(old, &e), func() {
			n.noteReplaced(old)
			n.data.Drop(old)
			n.apply(&e)
		})
	}
	oldLast := n.clock.Last()
	retry := clockCheck{started: began, first: n.clockCheck.first, writes: n.clockCheck.writes}
	n.resetClock(newest)
	n.enqueue(recordClock(newest), queuedRecord{failed: []func(error){func(error) { // the disk is full: it is tried again
		n.clock.Restore(oldLast)
		n.clockCheck = retry
	}}})
}

// resetClock restarts the clock from the stamp.
func (n *Node) resetClock(last Stamp) {
	n.clock = newClock(last, n.cfg.MaxOffset)
	n.ceiling = 0
	n.column = 0
	n.newestTombstone = min(n.newestTombstone, last)
}
