package outage

import (
	"slices"
	"time"
)

// Never is the time of an event that does not happen.
const Never = time.Duration(1<<63 - 1)

// Fault is an injected fault, as a candidate for the cause of an outage.
type Fault struct {
	Acted, Healed time.Duration // since the run's epoch; Healed may be Never
	// Leader is true if the fault killed or paused the leader, or cut it off from a majority.
	Leader bool
	// Majority is true if a majority was running and connected before the fault, and none was after it.
	Majority bool
	// Harmed is true if the fault hit the leader's disk or process without stopping it.
	Harmed bool
	// Felled is when a member exited under the fault, leaving no majority or no leader. It is 0 if none did.
	Felled time.Duration
	// Redundant is true if other faults did everything that this one did. Such a fault is never a cause.
	Redundant bool
	// Mild is true if the fault stops no member, like a wrong clock. Such a fault is the cause only if no other fault
	// is active or near.
	Mild bool
}

// Cause is the fault or heal that an outage is attributed to.
type Cause struct {
	Fault int  // index into the faults; -1 if there is no cause
	Heal  bool // the cause is the fault's heal, not the fault itself
	// Since is when the time to recover starts. That is when the cause acted, or the start of the outage if it began
	// more than a floor later.
	Since time.Duration
}

// CauseOf returns the cause of an outage that began at begin. The faults must be in the order in which they acted.
// floor is the minimum outage length, and "near" means within half a floor of begin. The cause is the first of these
// that exists:
//
//  1. the last near fault that separated the leader from a majority
//  2. the last fault under which a member exited near begin
//  3. a near fault that hit the leader's disk or process
//  4. the last near fault that acted before begin, preferring one that is still active
//  5. the first near fault that acted after begin
//  6. the last earlier fault that is still active half a floor after begin
//  7. the last heal
//
// The margin extends both ways, because an operation that is in flight when a leader is killed, or when a heal causes
// an election, began earlier. The load also cannot tell apart two faults that act at almost the same time.
//
// A fault that acts later in an outage may prolong it, but is not its cause.
func CauseOf(begin time.Duration, faults []Fault, floor time.Duration) Cause {
	leader, felled, harmed, last, next, force, healed := -1, -1, -1, -1, -1, -1, -1
	others := slices.ContainsFunc(faults, func(f Fault) bool { return !f.Mild && f.Acted-floor/2 <= begin && begin-floor/2 <= f.Healed })
	for i, f := range faults {
		if f.Redundant || (f.Mild && others) {
			continue
		}
		switch near := (f.Acted - begin).Abs() <= floor/2; {
		case near && f.Leader:
			leader = i
		case f.Felled > 0 && (f.Felled-begin).Abs() <= floor/2:
			felled = i
		case near && f.Harmed:
			if harmed < 0 || f.Acted <= begin {
				harmed = i
			}
		case near && f.Acted <= begin:
			if last < 0 || f.Healed > begin || faults[last].Healed <= begin {
				last = i
			}
		case near && next < 0:
			next = i
		}
		if f.Acted < begin && begin+floor/2 < f.Healed {
			force = i
		}
		if f.Healed-floor/2 <= begin && (healed < 0 || f.Healed >= faults[healed].Healed) {
			healed = i
		}
	}
	c := Cause{Fault: -1, Since: begin}
	for _, i := range []int{leader, felled, harmed, last, next, force} {
		if i >= 0 {
			c.Fault, c.Since = i, faults[i].Acted
			break
		}
	}
	if c.Fault < 0 && healed >= 0 {
		c.Fault, c.Heal, c.Since = healed, true, faults[healed].Healed
	}
	if c.Since < begin-floor {
		c.Since = begin
	}
	return c
}

// Began returns the time at which to look for the cause of an outage of the load. That is normally from, the start of
// the outage. The load may have paused just before, so that no service was observed. If a fault took the leader or the
// majority in that pause and was still active, Began returns when that fault acted.
func Began(from, pause time.Duration, faults []Fault) time.Duration {
	for _, f := range faults {
		if (f.Leader || f.Majority) && from-pause < f.Acted && f.Acted < from && from < f.Healed {
			return f.Acted
		}
	}
	return from
}
