package userspace

import "time"

// A spinner decides how long before a packet is due the switch stops sleeping and spins, and how
// long it spins after a packet arrived. Waking an idle CPU takes from a few microseconds to
// hundreds, most of all in a virtual machine, so the lead follows how late the timer has woken the
// switch. A spinner is pure: it reads no clock.
type spinner struct {
	mean, spread  int64 // lateness of wake-ups in nanoseconds, smoothed as RFC 6298 smooths round-trip times
	credit        int64 // nanoseconds that may be spun for nothing
	last          int64 // when earn was last called
	oneCPU        bool  // the machine has one CPU, which spinning would keep from everybody else
	lastContended int64 // when more threads were last seen ready to run than there are CPUs; 0 if never
	lastSampled   int64 // when that was last looked up
}

const (
	minLead     = int64(60 * time.Microsecond) // taken whatever the credit, unless the CPUs are contended
	maxLead     = int64(400 * time.Microsecond)
	afterPacket = int64(50 * time.Microsecond) // how long to spin after a packet, for its answer

	// Spinning beyond minLead may take one part in creditShare of a CPU; unused credit
	// accumulates up to maxCredit.
	creditShare = 20
	maxCredit   = int64(5 * time.Millisecond)

	// The switch checks for CPU contention every sampleInterval, and does not spin for contentionBackoff after it saw
	// some. A busy CPU wakes the switch in a few microseconds anyway; only an idle one is slow to wake.
	sampleInterval    = int64(2 * time.Millisecond)
	contentionBackoff = int64(20 * time.Millisecond)
)

// observe records how late the timer woke the switch.
func (s *spinner) observe(late int64) {
	late = min(late, maxLead) // the host may have taken the CPU away for milliseconds: no lead helps against that
	if s.mean == 0 {
		s.mean = late
		s.spread = late / 2
		return
	}
	s.spread += (max(late-s.mean, s.mean-late) - s.spread) / 4
	s.mean += (late - s.mean) / 8
}

// shouldSample reports whether it is time to check for CPU contention.
func (s *spinner) shouldSample(now int64) bool { return now-s.lastSampled >= sampleInterval }

// recordSample records whether the CPUs are contended.
func (s *spinner) recordSample(now int64, contended bool) {
	s.lastSampled = now
	if contended {
		s.lastContended = now
	}
}

// cpuIsContended reports whether the CPUs were contended recently.
func (s *spinner) cpuIsContended() bool {
	return s.lastContended > 0 && s.lastSampled-s.lastContended < contentionBackoff
}

// canSpend reports whether the switch may spin: it has credit left, there are several CPUs, and they are not contended.
func (s *spinner) canSpend() bool { return s.credit > 0 && !s.oneCPU && !s.cpuIsContended() }

// lead returns how long before a packet is due the switch should wake.
func (s *spinner) lead() int64 {
	if s.cpuIsContended() {
		return 0
	}
	if !s.canSpend() {
		return minLead
	}
	return min(max(s.mean+4*s.spread, minLead), maxLead)
}

// staysAwake reports whether the switch should spin at time now, if the last packet arrived at time
// packet.
func (s *spinner) staysAwake(now, packet int64) bool {
	return s.canSpend() && now-packet < afterPacket
}

// earn adds credit for the time since the last call.
func (s *spinner) earn(now int64) {
	s.credit = min(s.credit+(now-s.last)/creditShare, maxCredit)
	s.last = now
}

// spend deducts wasted spin time from the credit. Spinning for minLead may make the credit negative, down to a limit.
func (s *spinner) spend(ns int64) { s.credit = max(s.credit-ns, -maxCredit) }
