package numbers

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/outage"
	"github.com/reckon-bench/reckon/results"
)

// inFlightMargin is how many seconds an outage may begin before the heal or fault that caused it, because an operation
// was already in flight.
const inFlightMargin = 0.25

// attributeCause sets the cause of the outage. began is the time of its first failure, and floor is its minimum length.
func attributeCause(s results.Summary, d *results.Downtime, began, floor float64) {
	late := func(cause float64) float64 {
		if ms := 1e3 * (min(d.From, began) - cause); ms > floor {
			return ms
		}
		return 0
	}
	near := floor
	if d.Scope == results.OfMember { // clients may not ask a member for a second
		near = max(floor, 2000)
	} else if d.Scope != results.OfAll || (d.Kind != "" && !s.Outages.LocalReads) { // its floor may be many seconds
		near = min(floor, 2000)
	}
	of, heal := CauseOf(s.Strikes, began, near)
	if heal && *s.Strikes[of].Healed-began > inFlightMargin {
		heal = false
	}
	if i := faultOnMember(s, *d, near/2e3); i >= 0 {
		of, heal = i, false
	}
	if i := commandNear(s, d.From, floor); i >= 0 && (of < 0 || heal || math.Abs(*s.Strikes[of].Acted-d.From) > math.Abs(s.Typed[i].At-d.From)) {
		d.Typed = &i
		return
	}
	if of < 0 {
		return
	}
	d.Strike, d.Heal = &of, heal
	if k := s.Strikes[of]; !heal && d.From < *k.Struck {
		d.Restarted = k.Restarted
	}
	if d.Late = late(*s.Strikes[of].Struck); heal {
		d.Late = late(*s.Strikes[of].Healed)
	}
}

// outageOnset is outage.Began for an outage among the findings.
func outageOnset(s results.Summary, d results.Downtime) float64 {
	if d.Scope == results.OfMember || d.Unseen == 0 {
		return d.From
	}
	faults, _ := Faults(s.Strikes)
	return outage.Began(duration(d.From), duration(d.Unseen/1e3), faults).Seconds()
}

// faultsUntil returns a copy of the faults in which those that acted after at are zeroed. at is when an operation
// through the member became due that then failed. A node fault on the member is kept if it acted while that operation
// was in flight, and before end.
func faultsUntil(strikes []results.Strike, member string, at, end float64) []results.Strike {
	strikes = slices.Clone(strikes)
	for i, k := range strikes {
		if k.Acted != nil && *k.Acted > at && !(*k.Acted < min(at+inFlightMargin, end) && slices.Contains(k.Troubled, member)) {
			strikes[i] = results.Strike{}
		}
	}
	return strikes
}

// faultOnMember returns the index of the fault that hit the member itself, no more than within seconds from the start
// of its outage. A fault that stopped the member, or made it exit at once, is preferred to a partition. If there is
// neither, it returns the last node fault that lasted until about when the member came back. It returns -1 if there is
// no such fault, or if the outage is not a member's.
func faultOnMember(s results.Summary, d results.Downtime, within float64) int {
	cut, troubled := -1, -1
	for i, k := range s.Strikes {
		if d.Scope == results.OfMember && !d.Kept && k.Struck != nil && slices.Contains(k.Troubled, d.Of) {
			atOnce := func(e results.Exit) bool {
				return e.Member == d.Of && *k.Acted <= e.At && e.At < *k.Struck+inFlightMargin
			}
			if math.Abs(*k.Acted-d.From) <= within && slices.ContainsFunc(s.Outages.Exits, atOnce) {
				return i
			}
			if k.Healed == nil || (math.Abs(*k.Healed-d.To()) < within && *k.Healed > d.From) {
				troubled = i
			}
		}
		switch {
		case d.Scope != results.OfMember || k.Redundant || k.Did == nil || k.Struck == nil || math.Abs(*k.Acted-d.From) > within:
		case !slices.Contains(k.Did.Hosts, d.Of) && !cutFromLeader(s, k, d.Of):
		case k.Did.Did != results.Partitioned:
			return i
		case cut < 0:
			cut = i
		}
	}
	if cut < 0 {
		return troubled
	}
	for i, k := range s.Strikes { // a partition only prolongs an outage that began with the loss of the leader
		if k.TookLeader && k.Struck != nil && math.Abs(*k.Acted-d.From) <= inFlightMargin && *k.Acted+inFlightMargin < *s.Strikes[cut].Acted {
			return i
		}
	}
	return cut
}

// cutFromLeader reports whether the fault cut the leader off from only some members, including this one.
func cutFromLeader(s results.Summary, k results.Strike, member string) bool {
	return k.Did.Rest == "" && slices.Contains(k.Did.From, member) && slices.Contains(k.Did.Hosts, s.Leaders.At(*k.Acted))
}

// commandNear returns the index of the last typed command that began or ended about when the outage began, or -1. The
// tolerance follows from floor, the minimum outage length. It extends both ways, because an operation in flight began
// before the command acted. A command on a member is preferred, as the likelier cause.
func commandNear(s results.Summary, begin, floor float64) int {
	last, near := -1, floor/1e3
	member := func(t results.Typed) bool {
		return slices.ContainsFunc(s.Outages.Members, func(m results.Part) bool { return m.Name == t.Host })
	}
	for i, t := range s.Typed {
		if last >= 0 && member(s.Typed[last]) && !member(t) {
			continue
		}
		if slices.ContainsFunc([]float64{t.At, t.At + t.Took}, func(at float64) bool { return at-begin <= near/2 && begin-at <= near }) {
			last = i
		}
	}
	return last
}
