package network

import "time"

// This file is Linux's TCP sender: selective acknowledgements, loss detection by RACK and tail loss probes (RFC 8985),
// proportional rate reduction (RFC 6937), and the retransmission timeout (RFC 6298).
//
// The window shrinks only for a segment that was really lost. Linux sometimes takes a late one for lost, and then
// undoes the reduction.

const (
	minRTO     = 200 * time.Millisecond // above the round trip
	maxRTO     = 2 * time.Minute
	maxRetries = 15                   // net.ipv4.tcp_retries2
	minTimer   = 2 * time.Millisecond // TCP_TIMEOUT_MIN_US
	jiffy      = 4 * time.Millisecond // the unit of the kernel's timers (CONFIG_HZ=250)
	dupThresh  = 3                    // so many segments behind a gap show that it is no reordering
)

type segment struct {
	size, end int           // of its payload, in bytes, and its offset
	sent      time.Duration // the last time
	order     int           // of that transmission, among all of the stream
	arrives   time.Duration // its first copy, or never
	state     segmentState
}

type segmentState uint8

const (
	inFlight segmentState = iota
	markedLost
	delivered
)

type congestionState uint8

const (
	open         congestionState = iota
	fastRecovery                 // the window is being reduced
	afterTimeout                 // slow start from one segment
)

type sender struct {
	window   window
	segments fifo[segment] // from the first that is not acknowledged
	counts   [3]int        // of the segments, by state

	transmissions int
	lastSent      time.Duration
	dropEnd       int // from this segment on, neither a segment nor an acknowledgement was dropped

	srtt, rttVar, minRTT time.Duration
	newest               ack           // of the latest transmission that is known to have arrived
	lossAt               time.Duration // when RACK next takes a segment for lost, or never

	state                        congestionState
	recoveryEnd                  int // the state is open again once the segments before this one are acknowledged
	priorSize, prrAcked, prrSent int

	// The timer is for a probe or for the timeout.
	timerSet, timerLength time.Duration
	timerProbes           bool
	probeEnd              int  // the number after the segment of an unanswered probe, or 0
	probeRepairs          bool // that segment was lost
	timeouts              int  // in a row
	firstTimeout          time.Duration

	// The use of the window in the round trip that ends with the segment before usageEnd.
	usageEnd, maxOutstanding int
	windowLimited            bool
}

func (s *sender) hasLoss() bool { return s.segments.first < s.dropEnd }

func (s *sender) setState(g *segment, to segmentState) {
	s.counts[g.state]--
	s.counts[to]++
	g.state = to
}

// flush sends what the window allows: lost segments first, and then new data.
func (s *stream) flush() {
	s.admit()
	if s.timeouts > 0 || s.redialAt != 0 {
		return
	}
	for i := s.segments.first; s.counts[markedLost] > 0 && s.counts[inFlight] < s.window.size; i++ {
		if s.segments.at(i).state == markedLost {
			s.retransmit(i)
		}
	}
	if s.sent == s.written {
		return
	}
	now := s.now()
	wasIdle := s.segments.len() == 0
	before := s.sent
	if wasIdle {
		s.window.resume(now, now-s.lastSent, s.rto())
	}
	s.extendLastSegment()
	for s.sent < s.written && s.counts[inFlight] < s.window.size {
		s.sendNewSegment()
	}
	if s.sent > before && (wasIdle || s.mayProbe()) {
		s.setTimer(now, s.segments.front().sent)
	}
	s.noteUsage()
}

// extendLastSegment adds the unsent bytes to a segment of the same instant, if they fit. Programs write such messages
// in one go. A segment whose size has decided its fate stays as it is.
func (s *stream) extendLastSegment() {
	if s.segments.len() == 0 || s.route.isRateLimited() || s.route.shape.MTU > 0 {
		return
	}
	g := s.segments.back()
	more := s.written - s.sent
	if g.sent == s.now() && g.size+more <= mss && !s.hasLoss() {
		g.size = g.size + more
		g.end = s.written
		s.sent = s.written
		s.route.counters.Bytes += uint64(more)
		s.route.arrived.Bytes += uint64(more) // a little early, but no rate limits this path
		s.gap = min(s.gap, s.segments.end-1)
		s.scheduleArrivals()
	}
}

func (s *stream) sendNewSegment() {
	size := min(mss, s.written-s.sent)
	s.sent += size
	*s.segments.push() = segment{size: size, end: s.sent, arrives: never}
	s.counts[inFlight]++
	s.transmit(s.segments.end - 1)
}

func (s *stream) retransmit(number int) {
	s.setState(s.segments.at(number), inFlight)
	s.transmit(number)
	if number == s.segments.first {
		s.setTimeout(s.now())
	}
}

// transmit puts a segment on the wire.
func (s *stream) transmit(number int) {
	g := s.segments.at(number)
	now := s.now()
	s.transmissions++
	s.prrSent++
	s.route.segments++
	if g.order > 0 {
		s.route.retransmitted++
	}
	g.sent = now
	g.order = s.transmissions
	s.lastSent = now
	arrives := s.route.transmit(now, headerSize+g.size)
	if arrives == never {
		s.dropEnd = max(s.dropEnd, number+1)
		s.traceLoss(g)
		return
	}
	g.arrives = min(g.arrives, arrives)
	s.scheduleArrivals()
	mayDelay := s.gap == number+1 && s.gap == s.segments.end && g.arrives == arrives && s.sent < s.written
	s.acknowledge(ack{made: arrives, number: number, order: g.order, sent: now}, mayDelay)
}

// readAcks handles the acknowledgements that have arrived, each as of its own time.
func (s *stream) readAcks() {
	for now := s.now(); s.nextAck() <= now; s.acks.pop() {
		if s.redialAt == 0 {
			s.handleAck(s.acks.front())
		}
	}
}

func (s *stream) handleAck(a *ack) {
	now := a.arrives
	first := s.segments.first
	newly := s.markDelivered(a)
	if newly == 0 {
		return
	}
	s.noteRTT(now - a.sent)
	if a.order > s.newest.order {
		s.newest = *a
	}
	if s.isBufferFull() {
		s.bufferSize = max(s.bufferSize, s.window.size*bufferPerSegment)
	}
	for s.segments.len() > 0 && s.segments.front().state == delivered {
		s.forget(s.segments.front().end)
		s.segments.pop()
		s.counts[delivered]--
	}
	advanced := s.segments.first > first
	s.timeouts = 0
	s.endRecovery()
	foundLoss := s.detectLosses(now)
	switch {
	case s.state == fastRecovery:
		s.reduceWindow(newly, advanced && !foundLoss)
	case advanced && s.needsLargerWindow():
		s.window.grow(now, s.minRTT, newly)
	}
	if advanced {
		s.setTimer(now, now)
	}
}

// markDelivered marks the segments that the acknowledgement covers, and returns how many of them are new.
func (s *sender) markDelivered(a *ack) (newly int) {
	for i := s.segments.first; i < s.segments.end; i++ {
		switch g := s.segments.at(i); {
		case g.state == delivered:
		case g.arrives <= a.made:
			s.setState(g, delivered)
			newly++
		case i > a.number && g.arrives != never:
			return newly // later segments have their own acknowledgements
		}
		if i >= a.number && !s.hasLoss() {
			break
		}
	}
	return newly
}

func (s *sender) noteRTT(rtt time.Duration) {
	s.rttVar += ((rtt - s.srtt).Abs() - s.rttVar) / 4
	s.srtt += (rtt - s.srtt) / 8
	s.minRTT = min(s.minRTT, rtt)
	s.window.noteRTT(rtt, s.minRTT)
}

// endRecovery returns to the open state once all is acknowledged that was outstanding at the loss.
func (s *sender) endRecovery() {
	if s.probeEnd != 0 && s.segments.first >= s.probeEnd {
		if s.probeEnd = 0; s.probeRepairs {
			s.window.noteLoss()
			s.window.size = s.window.threshold
		}
	}
	if s.state != open && s.segments.first >= s.recoveryEnd {
		if s.state == fastRecovery {
			s.window.size = s.window.threshold
		}
		s.state = open
	}
}

// detectLosses marks the segments that a later one has overtaken for long enough, and begins fast recovery. It reports
// whether it found any.
func (s *sender) detectLosses(now time.Duration) (found bool) {
	s.lossAt = never
	wait := s.newest.arrives - s.newest.sent
	if s.state == open && s.counts[delivered] < dupThresh {
		wait += s.minRTT / 4
	}
	for i := s.segments.first; i < s.dropEnd; i++ {
		switch g := s.segments.at(i); {
		case g.state != inFlight || g.arrives != never || g.order > s.newest.order:
		case g.sent+wait <= now:
			s.setState(g, markedLost)
			found = true
		default:
			s.lossAt = min(s.lossAt, g.sent+wait+minTimer)
		}
	}
	if found && s.state == open {
		s.priorSize = s.window.size
		s.prrAcked = 0
		s.prrSent = 0
		s.window.noteLoss()
		s.state = fastRecovery
		s.recoveryEnd = s.segments.end
		s.probeEnd = 0
	}
	return found
}

// reduceWindow spreads the reduction of the window over the acknowledgements of one round trip.
func (s *sender) reduceWindow(newly int, progress bool) {
	s.prrAcked += newly
	room := s.window.threshold - s.counts[inFlight]
	var allowed int
	if room < 0 {
		allowed = (s.window.threshold*s.prrAcked+s.priorSize-1)/s.priorSize - s.prrSent
	} else {
		if allowed = max(s.prrAcked-s.prrSent, newly); progress {
			allowed++
		}
		allowed = min(allowed, room)
	}
	if s.prrSent == 0 {
		allowed = max(allowed, 1) // the fast retransmission
	}
	s.window.size = s.counts[inFlight] + max(allowed, 0)
}

// noteUsage records how much of the window the sender uses (tcp_cwnd_validate).
func (s *sender) noteUsage() {
	outstanding := s.segments.len()
	limited := s.counts[inFlight] >= s.window.size
	if limited || s.segments.first >= s.usageEnd || (!s.windowLimited && outstanding > s.maxOutstanding) {
		s.windowLimited = limited
		s.maxOutstanding = outstanding
		s.usageEnd = s.segments.end
	}
}

// needsLargerWindow reports whether the window may grow: it was full, or in slow start more than half full.
func (s *sender) needsLargerWindow() bool {
	return s.windowLimited || (s.window.size < s.window.threshold && s.window.size < 2*s.maxOutstanding)
}

// rto returns the retransmission timeout, in whole jiffies.
func (s *sender) rto() time.Duration {
	return min(((s.srtt+max(minRTO, 4*s.rttVar))/jiffy+1)*jiffy<<s.timeouts, maxRTO)
}

func (s *sender) mayProbe() bool { return s.state == open && s.counts[delivered] == 0 }

func (s *sender) setTimeout(now time.Duration) {
	s.timerSet, s.timerLength, s.timerProbes = now, s.rto(), false
}

// setTimer sets the timer for a probe if one may be sent, and else for the timeout. A probe is due no later than a
// timeout that is counted from since.
func (s *sender) setTimer(now, since time.Duration) {
	s.setTimeout(now)
	if !s.mayProbe() {
		return
	}
	length := 2*s.srtt + minTimer
	if s.segments.len() == 1 {
		length = 2*s.srtt + minRTO // its acknowledgement may be delayed
	}
	if left := since + s.timerLength - now; left > 0 {
		length = min(length, left)
	}
	s.timerLength = length
	s.timerProbes = true
}

// timerDeadline returns when the timer fires, or never. The longer a timer, the coarser the instants at which it can
// fire, and none fires early (kernel/time/timer.c).
func (s *stream) timerDeadline() time.Duration {
	if !s.hasLoss() {
		return never
	}
	grain := jiffy
	for from := 63 * jiffy; s.timerLength >= from; from *= 8 {
		grain *= 8
	}
	booted := s.network.booted
	return min(((booted+s.timerSet+s.timerLength)/grain+1)*grain-booted, s.userDeadline())
}

// userDeadline returns when the sender gives up (TCP_USER_TIMEOUT), or never.
func (s *stream) userDeadline() time.Duration {
	if s.timeouts == 0 || s.messages.front().Patience == 0 {
		return never
	}
	return s.firstTimeout + s.messages.front().Patience
}

func (s *stream) runTimers() {
	now := s.now()
	if now >= s.lossAt {
		wasOpen := s.state == open
		if s.detectLosses(now) && wasOpen {
			s.reduceWindow(1, false)
		}
	}
	switch {
	case now < s.timerDeadline():
	case s.timerProbes:
		s.probe()
		s.setTimeout(now)
	case s.timeouts == maxRetries || now >= s.userDeadline():
		s.abort()
	default:
		s.timeOut(now)
	}
}

// probe sends one segment beyond the window, whose acknowledgement shows what is missing.
func (s *stream) probe() {
	if s.probeEnd != 0 || !s.mayProbe() {
		return
	}
	s.probeRepairs = s.sent == s.written && s.segments.back().arrives == never
	if s.sent < s.written {
		s.sendNewSegment()
	} else {
		s.transmit(s.segments.end - 1)
	}
	s.probeEnd = s.segments.end
}

// timeOut sends the first segment again. Nothing else is sent until an acknowledgement arrives, so after a cut the
// connection stays silent until the next timeout.
func (s *stream) timeOut(now time.Duration) {
	if s.timeouts++; s.timeouts == 1 {
		s.firstTimeout = now
	}
	for i := s.gap; i < s.dropEnd; i++ {
		if g := s.segments.at(i); g.arrives == never {
			s.setState(g, markedLost)
		}
	}
	if s.counts[markedLost] > 0 {
		if s.state == open {
			s.window.noteLoss()
		}
		s.window = window{size: 1, threshold: s.window.threshold, epoch: never}
		s.state = afterTimeout
		s.recoveryEnd = s.segments.end
	}
	s.probeEnd = 0
	s.lossAt = never
	s.retransmit(s.segments.first)
}
