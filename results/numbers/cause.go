package numbers

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/outage"
	"github.com/reckon-bench/reckon/results"
)

// underWay is how many seconds before a heal an outage may begin that is said to follow it, with an operation that was
// under way.
const underWay = 0.25

// attribute sets the cause of the outage. began is the time of its first failure, and floor its minimum length.
func attribute(s results.Summary, d *results.Downtime, began, floor float64) {
	late := func(cause float64) float64 {
		if ms := 1e3 * (min(d.From, began) - cause); ms > floor {
			return ms
		}
		return 0
	}
	near := floor
	if d.Scope == results.OfMember { // which clients may not ask for a second
		near = max(floor, 2000)
	} else if d.Scope != results.OfAll || d.Kind != "" && !s.Outages.LocalReads { // whose floor may be many seconds
		near = min(floor, 2000)
	}
	of, heal := CauseOf(s.Strikes, began, near)
	if heal && *s.Strikes[of].Healed-began > underWay {
		heal = false
	}
	if i := hit(s, *d, near/2e3); i >= 0 {
		of, heal = i, false
	}
	if i := typedAt(s, d.From, floor); i >= 0 && (of < 0 || heal || math.Abs(*s.Strikes[of].Acted-d.From) > math.Abs(s.Typed[i].At-d.From)) {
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

// onset is outage.Began for an outage among the findings.
func onset(s results.Summary, d results.Downtime) float64 {
	if d.Scope == results.OfMember || d.Unseen == 0 {
		return d.From
	}
	faults, _ := Faults(s.Strikes)
	return outage.Began(duration(d.From), duration(d.Unseen/1e3), faults).Seconds()
}

// until returns the strikes as if those that acted after the instant never had, at which an operation through the member
// became due and failed. One that harmed the member while that was under way, and before the end of its outage, stays.
func until(strikes []results.Strike, member string, at, end float64) []results.Strike {
	strikes = slices.Clone(strikes)
	for i, k := range strikes {
		if k.Acted != nil && *k.Acted > at && !(*k.Acted < min(at+underWay, end) && slices.Contains(k.Troubled, member)) {
			strikes[i] = results.Strike{}
		}
	}
	return strikes
}

// hit returns the strike that did something to the member itself, within so many seconds of when its outage began: one
// that stopped it, or under which it exited at once, rather than one that cut it off. Else it is the last that troubled
// the member until about when it came back. It is -1 where there is none, or the outage is no member's.
func hit(s results.Summary, d results.Downtime, within float64) int {
	cut, troubled := -1, -1
	for i, k := range s.Strikes {
		if d.Scope == results.OfMember && !d.Kept && k.Struck != nil && slices.Contains(k.Troubled, d.Of) {
			atOnce := func(e results.Exit) bool { return e.Member == d.Of && *k.Acted <= e.At && e.At < *k.Struck+underWay }
			if math.Abs(*k.Acted-d.From) <= within && slices.ContainsFunc(s.Outages.Exits, atOnce) {
				return i
			}
			if k.Healed == nil || math.Abs(*k.Healed-d.To()) < within && *k.Healed > d.From {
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
	for i, k := range s.Strikes { // a cut only prolongs an outage that began as the leader was taken
		if k.TookLeader && k.Struck != nil && math.Abs(*k.Acted-d.From) <= underWay && *k.Acted+underWay < *s.Strikes[cut].Acted {
			return i
		}
	}
	return cut
}

// cutFromLeader reports whether the strike cut the leader from some members only, and this is one of them.
func cutFromLeader(s results.Summary, k results.Strike, member string) bool {
	return k.Did.Rest == "" && slices.Contains(k.Did.From, member) && slices.Contains(k.Did.Hosts, s.Leaders.At(*k.Acted))
}

// typedAt returns the last command on a host that began or ended about when the outage began; -1 where there was
// none. How near that must be follows from the shortest outage; an operation that is under way as a command acts
// began before. What was run on a member is the likelier cause.
func typedAt(s results.Summary, begin, floor float64) int {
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
