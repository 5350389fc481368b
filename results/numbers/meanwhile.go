package numbers

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

// meanwhile finds the other faults in force during the outage, except those that ended as it began, and the time
// without a majority.
func meanwhile(s results.Summary, d *results.Downtime) {
	from := d.From + underWay
	if d.Scope != results.OfMember && d.Unseen > 0 {
		from = d.From - d.Unseen/1e3
	}
	for i, k := range s.Strikes {
		other := d.Strike != nil && *d.Strike != i && k.Struck != nil && !k.Nothing
		if other && *k.Acted < d.To() && (k.Healed == nil || *k.Healed > from) {
			d.Meanwhile, d.Others = d.Meanwhile+1, append(d.Others, i)
		}
	}
	if d.Meanwhile == 0 || d.Scope == results.OfMember || s.Outages.LocalReads {
		return
	}
	d.NoLeader = noLeader(s, *d)
	known := true
	for _, at := range s.Outages.NoMajority {
		part := min(at[1], d.To()) - max(at[0], d.From)
		if d.NoMajority += stats.Round(1e3*max(0, part), 3); part < telling {
			continue
		}
		i := slices.IndexFunc(s.Strikes, func(k results.Strike) bool {
			acted := k.Struck != nil && *k.Acted <= at[0] && at[0] <= *k.Struck+1e-6
			return k.TookMajority && (acted || k.Felled != nil && *k.Felled == at[0])
		})
		known, d.TookMajority = known && i >= 0, append(d.TookMajority, i)
	}
	if !known {
		d.TookMajority = nil
	}
	d.HitLeader = hitLeader(s, *d)
}

// noLeader returns for how many milliseconds of the outage no member was seen to lead.
func noLeader(s results.Summary, d results.Downtime) (ms float64) {
	for i, l := range s.Leaders.List {
		to := d.To()
		if i+1 < len(s.Leaders.List) {
			to = min(to, s.Leaders.List[i+1].At)
		}
		if l.Node == "" {
			ms += 1e3 * max(0, to-max(l.At, d.From))
		}
	}
	return stats.Round(ms, 3)
}

// paused notes how much of an outage of the load rests on few operations, and whether others were slow meanwhile.
func paused(s results.Summary, p part, d *results.Downtime) {
	overlap := func(at [2]float64) float64 { return 1e3 * max(0, min(at[1], d.To())-max(at[0], d.From)) }
	if i := slices.IndexFunc(p.Pauses, func(x results.Pause) bool { return x.From == d.From }); i >= 0 {
		none := 0.0
		for _, at := range s.Outages.NoMajority {
			none += overlap(at)
		}
		if s.Outages.LocalReads {
			none = 0
		}
		d.Unseen = p.Pauses[i].Before
		if idle := min(p.Pauses[i].In, d.Length-max(none, noLeader(s, *d))); idle >= 1000 {
			d.Idle = stats.Round(idle, 3)
		}
	}
	d.AllSlow = p.scope != results.OfAll && slices.ContainsFunc(s.Unavailability.Slow, func(at [2]float64) bool {
		return overlap(at) >= results.AsGood*d.Length
	})
}

// hitLeader returns the first other strike that took the leader as the outage began or during it, or else harmed it; nil
// for none.
func hitLeader(s results.Summary, d results.Downtime) (harmed *int) {
	for i, k := range s.Strikes {
		switch {
		case i == *d.Strike || !slices.Contains(d.Others, i) || *k.Acted <= d.From-underWay || *k.Acted+telling >= d.To():
		case len(s.Leaders.List) > 0 && s.Leaders.Leading(*k.Acted) == "":
		case k.TookLeader && (k.Did == nil || slices.Contains(slices.Concat(k.Did.Hosts, k.Did.From), s.Leaders.At(*k.Acted))):
			return &i // and not only the leader's last follower
		case harmed == nil && k.HarmedLeader:
			harmed = &i
		}
	}
	return harmed
}

// telling is for how many seconds of an outage another fault must have mattered, to be named.
const telling = 0.5

// alreadyDown returns the members that had failed before the fault of an outage of clients acted, and had not come back
// when the outage began. If that was long after the fault, it is all that had failed by then.
func alreadyDown(s results.Summary, d results.Downtime) (members []string) {
	if d.Scope == results.OfMember || d.Strike == nil {
		return nil
	}
	since := d.From
	if !d.Heal && (d.Late == 0 || len(d.Others) == 0) {
		since = min(since, *s.Strikes[*d.Strike].Acted)
	}
	during := func(at [2]float64) bool { return at[0] < since && at[1] > d.From+underWay }
	for _, m := range s.Outages.Members {
		i := slices.IndexFunc(m.Outages, during) // outages come first among the absences
		reads := d.Kind != "reads" || m.Reads != nil && slices.ContainsFunc(m.Reads.Outages, during)
		if reads && i >= 0 && i < len(m.Absences) && m.Absences[i].Failed < since {
			members = append(members, m.Name)
		}
	}
	return members
}

// afterFaults returns d.After, but no more than the time since the end of any fault that may have kept the member from
// serving: one that cuts it from the leader alone, or harms its disk, leaves it a majority.
func afterFaults(s results.Summary, d results.Downtime) float64 {
	if d.Strike == nil {
		return d.After
	}
	for _, i := range append([]int{*d.Strike}, d.Others...) {
		k := s.Strikes[i]
		hit := k.Troubled
		if k.Did != nil && k.Did.Did != results.Partitioned {
			hit = k.Did.Hosts
		}
		switch elsewhere := k.Clock || len(hit) > 0 && !slices.Contains(hit, d.Of); {
		case elsewhere && i != *d.Strike:
		case k.Healed != nil:
			d.After = min(d.After, 1e3*(d.To()-*k.Healed))
		case i != *d.Strike:
			return 0
		}
	}
	return stats.Round(max(0, d.After), 3)
}
