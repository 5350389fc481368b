package outage

import (
	"slices"
	"time"
)

// Never is when something happens that does not.
const Never = time.Duration(1<<63 - 1)

// A Fault is what a cause is looked for among.
type Fault struct {
	Acted, Healed time.Duration // since the run's epoch; Healed may be Never
	// Leader: it took the leader from a majority: killed or paused it, or cut it off.
	Leader bool
	// Majority: a majority ran and was connected before it, and none after.
	Majority bool
	// Harmed: it harmed the leader's disk or process without stopping it.
	Harmed bool
	// Felled is when a member exited under it, and left no majority or no leader; 0 for never.
	Felled time.Duration
	// Redundant: other faults did all that it did, so it is the cause of nothing.
	Redundant bool
	// Mild: it stops nobody, as a wrong clock does, so it is the cause only where no other fault is in force or near.
	Mild bool
}

// A Cause is what an outage belongs to.
type Cause struct {
	Fault int  // its place among the faults; -1 where there is none
	Heal  bool // not the fault itself but its heal
	// Since is when the cause acted, and from when on the time to recover counts: the beginning of the
	// outage where that came more than a floor later.
	Since time.Duration
}

// CauseOf returns what an outage belongs to that began at the instant: of the faults that acted within half
// a floor of it, the last one that took the leader from a majority, or else under which a member exited then, or else
// that harmed the leader; else the last that acted before it
// (one in force first), or the first after; else the last that is still in force half a floor later; else the last that was healed.
// The faults are in the order in which they acted.
//
// Why half a floor on both sides: an operation that is under way as a leader is killed, or as a heal causes an
// election, began before that, and the load cannot tell two faults apart that act at almost the same time.
//
// A fault that acts during an outage may prolong it, and does not own it.
func CauseOf(begin time.Duration, faults []Fault, floor time.Duration) Cause {
	leader, felled, harmed, last, next, force, healed := -1, -1, -1, -1, -1, -1, -1
	others := slices.ContainsFunc(faults, func(f Fault) bool { return !f.Mild && f.Acted-floor/2 <= begin && begin-floor/2 <= f.Healed })
	for i, f := range faults {
		if f.Redundant || f.Mild && others {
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

// Began returns where to look for the cause of an outage of the load: at its beginning or, where the load had paused, at a
// fault that took the leader or the majority in that pause and was still in force. No service was seen in between.
func Began(from, pause time.Duration, faults []Fault) time.Duration {
	for _, f := range faults {
		if (f.Leader || f.Majority) && from-pause < f.Acted && f.Acted < from && from < f.Healed {
			return f.Acted
		}
	}
	return from
}
