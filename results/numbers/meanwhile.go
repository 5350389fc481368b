package numbers

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

// meanwhile finds the other faults in force during the outage, except those that ended as it began; those that linger; and
// those that took the leader or the majority in a pause of the load before it. It also finds the time without either.
func meanwhile(s results.Summary, d *results.Downtime) {
	from, pause := d.From+underWay, 0.0
	if d.Scope != results.OfMember && d.Strike != nil && !d.Heal {
		from = min(from, max(d.From, *s.Strikes[*d.Strike].Acted))
	}
	if d.Scope != results.OfMember {
		pause = d.Unseen / 1e3
	}
	for i, k := range s.Strikes {
		if d.Strike == nil || *d.Strike == i || k.Struck == nil || k.Nothing || *k.Acted >= d.To() {
			continue
		}
		if k.Healed == nil || *k.Healed > from || lingers(s, k, *d) ||
			pause > 0 && *k.Healed > d.From-pause && (k.TookLeader || k.TookMajority) {
			d.Others = append(d.Others, i)
		}
	}
	if s.Outages.LocalReads && d.Scope == results.OfAll && d.Kind == "reads" {
		for _, m := range s.Outages.Members {
			if m.Ops.OK > 0 && results.Overlap(d.Span(), slices.Concat(m.Outages, m.Possible, m.Unable)...) == 0 {
				d.Spared = append(d.Spared, m.Name)
			}
		}
	}
	if len(d.Others) > 0 && d.Scope != results.OfMember && !s.Outages.LocalReads {
		d.NoMajority, d.NoLeader = results.Overlap(d.Span(), s.Outages.NoMajority...), results.Overlap(d.Span(), noLeader(s.Leaders.List, s.LoadEnd)...)
	}
}

// lingers reports whether the strike ended within two seconds before the outage of the load, and a member that it hit was
// not back yet. Of those that hit only its links, the last counts.
func lingers(s results.Summary, k results.Strike, d results.Downtime) bool {
	away := func(at [2]float64) bool { return *k.Acted-1 <= at[0] && at[0] < *k.Healed && at[1] > d.From+underWay }
	hit := func(k results.Strike, member string) bool {
		if k.Did != nil {
			return names(k.Did, member)
		}
		return !k.Clock && (slices.Contains(k.Troubled, member) || slices.Contains(k.LinksOf, member))
	}
	return d.Scope != results.OfMember && *k.Healed >= d.From-2 &&
		slices.ContainsFunc(s.Outages.Members, func(m results.Part) bool {
			later := func(o results.Strike) bool {
				return o.Healed != nil && *o.Healed > *k.Healed+results.JustThen && *o.Healed <= d.From && hit(o, m.Name)
			}
			last := k.Hit() != nil || !slices.ContainsFunc(s.Strikes, later) // a restart may take long by itself
			return last && hit(k, m.Name) && slices.ContainsFunc(m.Outages, away)
		})
}

// amid reports whether no fault stands out among those that were in force as the outage began.
func amid(s results.Summary, d results.Downtime) bool {
	if d.Strike == nil || d.Heal || d.Typed != nil || d.Defragmenting != "" {
		return false
	}
	k, began := s.Strikes[*d.Strike], onset(s, d)
	near := func(at float64) bool { return math.Abs(at-began) <= results.JustThen }
	rival := func(i int) bool { return near(*s.Strikes[i].Acted) && !s.Strikes[i].Clock && !s.Strikes[i].Redundant }
	earlier := func(i int) bool { return rival(i) && *s.Strikes[i].Acted < *k.Acted-0.01 }
	stopped := len(k.Stops())
	switch {
	case len(d.Others) == 0:
		return false
	case d.Late > 0 || *k.Acted > began+results.JustThen:
		return true
	case 2*stopped > len(s.Outages.Members) && stopped > 1 && *k.Acted <= began+underWay: // which is enough
		return false
	case s.Outages.LocalReads: // where no leader matters
		return true
	case k.TookLeader && stopped > 0:
		return slices.ContainsFunc(d.Others, earlier)
	}
	if slices.ContainsFunc(s.Unavailability.Outages, func(o results.Outage) bool {
		return o.At[1] <= d.From && d.From-o.At[1] < results.JustThen
	}) && d.Scope != results.OfMember && !k.TookLeader && !k.TookMajority {
		return true // service had hardly been back
	}
	grave := k.TookLeader || k.HarmedLeader || k.TookMajority && k.Felled == nil || k.Felled != nil && near(*k.Felled)
	return !grave || slices.ContainsFunc(d.Others, rival)
}

// Unfelt returns when there was no leader or no majority during the load, outside the outages of all clients, for half a
// second or more.
func Unfelt(s results.Summary) (spans [][2]float64) {
	if s.Outages.LocalReads {
		return nil
	}
	for _, at := range united(s.LoadEnd, noLeader(s.Leaders.List, s.LoadEnd), s.Outages.NoMajority) {
		for _, o := range s.Unavailability.Outages {
			if o.At[0] < at[1] && at[0] < o.At[1] {
				spans, at[0] = append(spans, [2]float64{at[0], o.At[0]}), o.At[1]
			}
		}
		spans = append(spans, at)
	}
	return lasting(spans)
}

// paused notes how much of an outage of the load rests on few operations, and how many were answered in it.
func paused(s results.Summary, p part, d *results.Downtime) {
	if i := slices.IndexFunc(p.Pauses, func(x results.Pause) bool { return x.From == d.From }); i >= 0 {
		none := results.Overlap(d.Span(), s.Outages.NoMajority...)
		if s.Outages.LocalReads {
			none = 0
		}
		d.Unseen = p.Pauses[i].Before
		if idle := min(p.Pauses[i].In, d.Length-max(none, results.Overlap(d.Span(), noLeader(s.Leaders.List, s.LoadEnd)...))); idle >= 1000 {
			d.Idle = stats.Round(idle, 3)
		}
	}
	for i, share := range p.Answered {
		if p.Outages[i][0] == d.From && share >= someAnswered {
			d.Answered = share
		}
	}
}

// someAnswered is from which share on it is worth a word that operations were answered in an outage.
const someAnswered = 0.1

// alreadyDown returns the members that had failed before the fault of an outage of clients acted, and had not come back
// when the outage began. If no fault stands out, it is all that had failed by then.
func alreadyDown(s results.Summary, d results.Downtime) (members []string) {
	if d.Scope == results.OfMember || d.Strike == nil {
		return nil
	}
	since := d.From
	if !d.Heal && !d.Amid {
		since = min(since, *s.Strikes[*d.Strike].Acted)
	}
	then := func(at [2]float64) bool { return at[0] < since-results.JustThen && at[1] > d.From+underWay }
	for _, m := range s.Outages.Members {
		i := slices.IndexFunc(m.Outages, then) // outages come first among the absences
		reads := d.Kind != "reads" || m.Reads != nil && slices.ContainsFunc(m.Reads.Outages, then) ||
			slices.ContainsFunc(m.Unable, then)
		if reads && i >= 0 && i < len(m.Absences) && m.Absences[i].Failed < since &&
			(!unaskedAt(m.Absences[i], d.From) || slices.ContainsFunc(m.Unable, then)) {
			members = append(members, m.Name)
		}
	}
	return members
}

// often reports whether the member was asked ten times a second, so that its silence shows that it is down at any one
// instant. One that is asked less often may have been able to serve for seconds since it failed.
func often(s results.Summary, m results.Part) bool { return float64(m.Ops.Offered) >= 10*s.LoadEnd }

// unaskedAt reports whether the instant lies in the time in which nobody asked the member.
func unaskedAt(a results.Absence, at float64) bool {
	return a.UnaskedFrom <= at && at < a.UnaskedFrom+a.Unasked/1e3-underWay
}

// afterFaults returns results.Downtime.After. For a member it counts from the end of any fault that may have kept it from
// serving: one that cuts it from the leader alone, or harms its disk, leaves it a majority.
func afterFaults(s results.Summary, d results.Downtime) float64 {
	if d.Strike == nil {
		return d.After
	}
	if !d.Kept && len(d.Others) > 0 {
		d.After = d.Length
	}
	for _, i := range append([]int{*d.Strike}, d.Others...) {
		k := s.Strikes[i]
		hit := k.Hit()
		if k.Did != nil && k.Did.Rest != "" && !k.TookLeader && !k.TookMajority { // it cut off a minority
			hit = k.Did.Hosts
		}
		switch elsewhere := d.Scope == results.OfMember && len(hit) > 0 && !slices.Contains(hit, d.Of); {
		case elsewhere && i != *d.Strike:
		case k.Healed != nil:
			d.After = min(d.After, 1e3*(d.To()-*k.Healed))
		default:
			return 0
		}
	}
	return stats.Round(max(0, d.After), 3)
}
