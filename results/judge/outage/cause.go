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
	// Impaired is true if the fault hit the leader's disk or process without stopping it.
	Impaired bool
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
	margin := floor / 2
	candidates := candidateFaults(faults, begin, margin)
	c := Cause{Fault: -1, Since: begin}
	if i := nearFault(faults, candidates, begin, margin); i >= 0 {
		c = Cause{Fault: i, Since: faults[i].Acted}
	} else if i := lastActiveFault(faults, candidates, begin, margin); i >= 0 {
		c = Cause{Fault: i, Since: faults[i].Acted}
	} else if i := lastHealedFault(faults, candidates, begin, margin); i >= 0 {
		c = Cause{Fault: i, Heal: true, Since: faults[i].Healed}
	}
	if c.Since < begin-floor {
		c.Since = begin
	}
	return c
}

// candidateFaults returns the indexes of the faults that may be the cause of an outage that began at begin. It leaves
// out redundant faults, and mild ones if another fault was active within margin of begin.
func candidateFaults(faults []Fault, begin, margin time.Duration) (candidates []int) {
	severeActive := slices.ContainsFunc(faults, func(f Fault) bool {
		return !f.Mild && f.Acted-margin <= begin && begin-margin <= f.Healed
	})
	for i, f := range faults {
		if f.Redundant || (f.Mild && severeActive) {
			continue
		}
		candidates = append(candidates, i)
	}
	return candidates
}

// nearFault returns the candidate that rules 1 to 5 of CauseOf select, or -1.
func nearFault(faults []Fault, candidates []int, begin, margin time.Duration) int {
	leaderLost := -1
	memberExited := -1
	leaderHit := -1
	before := -1
	after := -1
	for _, i := range candidates {
		f := faults[i]
		switch near := (f.Acted - begin).Abs() <= margin; {
		case near && f.Leader:
			leaderLost = i
		case f.Felled > 0 && (f.Felled-begin).Abs() <= margin:
			memberExited = i
		case near && f.Impaired:
			if leaderHit < 0 || f.Acted <= begin {
				leaderHit = i
			}
		case near && f.Acted <= begin:
			if before < 0 || f.Healed > begin || faults[before].Healed <= begin {
				before = i
			}
		case near && after < 0:
			after = i
		}
	}
	for _, i := range []int{leaderLost, memberExited, leaderHit, before, after} {
		if i >= 0 {
			return i
		}
	}
	return -1
}

// lastActiveFault returns the last candidate that acted before begin and was still active margin after it, or -1.
func lastActiveFault(faults []Fault, candidates []int, begin, margin time.Duration) int {
	for _, i := range slices.Backward(candidates) {
		if faults[i].Acted < begin && begin+margin < faults[i].Healed {
			return i
		}
	}
	return -1
}

// lastHealedFault returns the candidate that was healed last, but at most margin after begin, or -1.
func lastHealedFault(faults []Fault, candidates []int, begin, margin time.Duration) int {
	last := -1
	for _, i := range candidates {
		if healed := faults[i].Healed; healed-margin <= begin && (last < 0 || healed >= faults[last].Healed) {
			last = i
		}
	}
	return last
}

// Began returns the time at which to look for the cause of an outage of the load. That is normally from, the start of
// the outage. The load may have paused just before, so that no service was observed. If a fault took the leader or the
// majority in that pause and was still active, Began returns when that fault acted.
func Began(from, pause time.Duration, faults []Fault) time.Duration {
	for _, f := range faults {
		actedInPause := from-pause < f.Acted && f.Acted < from
		if (f.Leader || f.Majority) && actedInPause && from < f.Healed {
			return f.Acted
		}
	}
	return from
}
