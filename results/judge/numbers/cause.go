package numbers

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// inFlightMargin is how many seconds an outage may begin before the heal or fault that caused it, because an operation
// was already in flight.
const inFlightMargin = 0.25

// causeWindowMillis bounds causeWindow. It is a minimum for a member, which clients may not ask for a second. It is a
// maximum for other parts of the load, whose floor may be many seconds.
const causeWindowMillis = 2000

// causeWindow returns the width, in milliseconds, of the window around an outage's start in which its cause may lie.
func causeWindow(s results.Summary, d results.Downtime, floor float64) float64 {
	switch {
	case d.Scope == results.OfMember:
		return max(floor, causeWindowMillis)
	case d.Scope != results.OfAll || (d.Kind != "" && !s.Outages.LocalReads):
		return min(floor, causeWindowMillis)
	}
	return floor
}

// attributeCause sets the cause of the outage. began is the time of its first failure, and floor is its minimum length.
func attributeCause(s results.Summary, d *results.Downtime, began, floor float64) {
	window := causeWindow(s, *d, floor)
	cause, heal := causeOf(s.Injections, began, window)
	if heal && *s.Injections[cause].Healed-began > inFlightMargin {
		heal = false
	}
	if i := faultOnMember(s, *d, window/2e3); i >= 0 {
		cause = i
		heal = false
	}
	if i := commandNear(s, d.From, floor); i >= 0 {
		if cause < 0 || heal || math.Abs(*s.Injections[cause].Acted-d.From) > math.Abs(s.Typed[i].At-d.From) {
			d.Typed = &i
			return
		}
	}
	if cause < 0 {
		return
	}
	d.Injection = &cause
	d.Heal = heal
	k := s.Injections[cause]
	causedAt := *k.InEffect
	if heal {
		causedAt = *k.Healed
	} else if d.From < *k.InEffect {
		d.Restarted = k.Restarted
	}
	if delay := 1e3 * (min(d.From, began) - causedAt); delay > floor {
		d.Late = delay
	}
}

// outageOnset is outage.Began for an outage among the findings.
func outageOnset(s results.Summary, d results.Downtime) float64 {
	if d.Scope == results.OfMember || d.Unseen == 0 {
		return d.From
	}
	faults, _ := Faults(s.Injections)
	return outage.Began(duration(d.From), duration(d.Unseen/1e3), faults).Seconds()
}

// faultsUntil returns a copy of the faults in which those that acted after at are zeroed. at is when an operation
// through the member became due that then failed. A node fault on the member is kept if it acted while that operation
// was in flight, and before end.
func faultsUntil(injections []results.Injection, member string, at, end float64) []results.Injection {
	injections = slices.Clone(injections)
	for i, k := range injections {
		if k.Acted == nil || *k.Acted <= at {
			continue
		}
		hitInFlight := *k.Acted < min(at+inFlightMargin, end) && slices.Contains(k.Impaired, member)
		if !hitInFlight {
			injections[i] = results.Injection{}
		}
	}
	return injections
}

// faultOnMember returns the index of the fault that hit the member itself, no more than within seconds from the start
// of its outage. A fault that stopped the member, or made it exit at once, is preferred to a partition. If there is
// neither, it returns the last node fault that lasted until about when the member came back. It returns -1 if there is
// no such fault, or if the outage is not a member's.
func faultOnMember(s results.Summary, d results.Downtime, within float64) int {
	if d.Scope != results.OfMember {
		return -1
	}
	// Invariant: among the earlier injections, partition is the first partition near the outage's start, and nodeFault
	// is the last node fault that lasted until its end.
	partition := -1
	nodeFault := -1
	for i, k := range s.Injections {
		if k.InEffect == nil {
			continue
		}
		isNear := math.Abs(*k.Acted-d.From) <= within
		if impairedNode := !d.Kept && slices.Contains(k.Impaired, d.Of); impairedNode {
			if isNear && exitedAtOnce(s, k, d.Of) {
				return i
			}
			if lastedUntilEnd(k, d, within) {
				nodeFault = i
			}
		}
		hitNodeAtStart := isNear && !k.Redundant && actedOnMember(s, k, d.Of)
		switch {
		case !hitNodeAtStart:
		case k.Action.Kind != results.Partitioned:
			return i
		case partition < 0:
			partition = i
		}
	}
	if partition < 0 {
		return nodeFault
	}
	if i := leaderLossBefore(s.Injections, d.From, *s.Injections[partition].Acted); i >= 0 {
		return i // the partition only prolonged the outage
	}
	return partition
}

// lastedUntilEnd reports whether the injection was never healed, or was healed after the outage's start and less than
// within seconds from its end.
func lastedUntilEnd(k results.Injection, d results.Downtime, within float64) bool {
	if k.Healed == nil {
		return true
	}
	return *k.Healed > d.From && math.Abs(*k.Healed-d.To()) < within
}

// leaderLossBefore returns the index of the first injection that took the leader as an outage began, and clearly before
// a partition acted. It returns -1 if there is none.
func leaderLossBefore(injections []results.Injection, began, partitioned float64) int {
	return slices.IndexFunc(injections, func(k results.Injection) bool {
		if !k.TookLeader || k.InEffect == nil {
			return false
		}
		isAtStart := math.Abs(*k.Acted-began) <= inFlightMargin
		return isAtStart && *k.Acted+inFlightMargin < partitioned
	})
}

// exitedAtOnce reports whether the member exited while the fault was being injected, or just after.
func exitedAtOnce(s results.Summary, k results.Injection, member string) bool {
	return slices.ContainsFunc(s.Outages.Exits, func(e results.Exit) bool {
		return e.Member == member && *k.Acted <= e.At && e.At < *k.InEffect+inFlightMargin
	})
}

// actedOnMember reports whether the fault stopped the member, partitioned it, or cut it off from the leader.
func actedOnMember(s results.Summary, k results.Injection, member string) bool {
	return k.Action != nil && (slices.Contains(k.Action.Hosts, member) || cutFromLeader(s, k, member))
}

// cutFromLeader reports whether the fault cut the leader off from only some members, including this one.
func cutFromLeader(s results.Summary, k results.Injection, member string) bool {
	return k.Action.Rest == "" && slices.Contains(k.Action.From, member) &&
		slices.Contains(k.Action.Hosts, lastLeader(s.Leaders, *k.Acted))
}

// commandNear returns the index of the last typed command that began or ended about when the outage began, or -1. The
// tolerance follows from floor, the minimum outage length. It extends both ways, because an operation in flight began
// before the command acted. A command on a member is preferred, as the likelier cause.
func commandNear(s results.Summary, begin, floor float64) int {
	last := -1
	tolerance := floor / 1e3
	onMember := func(t results.Typed) bool {
		return slices.ContainsFunc(s.Outages.Members, func(m results.Part) bool { return m.Name == t.Host })
	}
	near := func(at float64) bool { return at-begin <= tolerance/2 && begin-at <= tolerance }
	for i, t := range s.Typed {
		if last >= 0 && onMember(s.Typed[last]) && !onMember(t) {
			continue
		}
		if near(t.At) || near(t.At+t.Took) {
			last = i
		}
	}
	return last
}
