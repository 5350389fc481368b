package numbers

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

// Downtimes returns the outages that a report names, the longest first, and what were possibly outages after them; those
// through members follow. It needs a
// summary's numbers and not the record, so it also tells of runs whose record is gone.
func Downtimes(s results.Summary) []results.Downtime {
	var load, members []results.Downtime
	for _, p := range loadParts(s) {
		load = append(load, unnamed(s, p, load)...)
	}
	for i := range s.Outages.Members {
		m := &s.Outages.Members[i]
		members = append(members, unnamed(s, part{results.OfMember, "", results.PartGap{Part: m, Gap: &m.Gap}}, load)...)
	}
	longest := func(a, b results.Downtime) int {
		if a.Possibly != b.Possibly {
			return map[bool]int{true: 1, false: -1}[a.Possibly]
		}
		return cmp.Compare(b.Length, a.Length)
	}
	slices.SortStableFunc(load, longest)
	slices.SortStableFunc(members, longest)
	return append(load, members...)
}

// DowntimesOf returns the outages of one part of the load, whether or not they lie in those of a wider one.
func DowntimesOf(s results.Summary, scope results.Scope, p results.PartGap) []results.Downtime {
	return unnamed(s, part{scope, "", p}, nil)
}

// MembersDown returns how long each member was down in all, the longest first. Whether it was asked or not, it is down
// while nobody leads, or it does not run or has no majority, for half a second or more.
func MembersDown(s results.Summary) (all []results.MemberDown) {
	load := results.Downtime{Length: 1e3 * s.LoadEnd}
	ends := func(spans [][2]float64) bool { return len(spans) > 0 && spans[len(spans)-1][1] >= s.LoadEnd }
	leaderless := noLeader(s)
	for _, m := range s.Outages.Members {
		unable := lasting(united(s.LoadEnd, m.Unable, leaderless))
		sure := united(s.LoadEnd, m.Outages, unable)
		long := united(s.LoadEnd, slices.DeleteFunc(slices.Clone(m.Outages), func(at [2]float64) bool { return at[1]-at[0] < 1 }), unable)
		most := united(s.LoadEnd, sure, m.Possible)
		lasted := ends(most)
		for _, a := range m.Absences {
			most = append(most, a.Widest)
		}
		most = united(s.LoadEnd, most)
		d := results.MemberDown{
			Member: m.Name, Length: during(load, sure...), Possibly: during(load, most...),
			Lasted: ends(sure), PossiblyLasted: lasted && !ends(sure),
		}
		for i, a := range m.Absences {
			if i < len(m.Outages) { // which come first
				d.Reads += a.NoReads
				d.Unasked += unasked(a, 1e3*(m.Outages[i][1]-m.Outages[i][0]))
			}
		}
		d.Possibly = stats.Round(d.Possibly-d.Length, 3)
		if s.Outages.LocalReads && m.Reads != nil { // nor does it answer any outside its outages, while it is unable to
			d.Reads = stats.Round(d.Reads+d.Length-during(load, m.Outages...), 3)
		}
		if brief := d.Length - during(load, long...); brief >= 1000 {
			d.Brief = stats.Round(brief, 3)
		}
		if reads, writes := m.Reads.DownAtEnd(s.LoadEnd), m.Writes.DownAtEnd(s.LoadEnd); !d.Lasted && reads != writes {
			d.Lacked = map[bool]string{true: "reads", false: "writes"}[reads]
		}
		if d.Length+d.Possibly > 0 || d.Lacked != "" {
			all = append(all, d)
		}
	}
	slices.SortStableFunc(all, func(a, b results.MemberDown) int { return cmp.Compare(b.Length, a.Length) })
	return all
}

// A part of the load.
type part struct {
	scope  results.Scope
	region string // that the client belongs to, where regions are parts
	results.PartGap
}

// loadParts returns the parts of the load, wider ones first. Regions are parts where some have several clients.
func loadParts(s results.Summary) []part {
	total, o := s.Unavailability.Total(), s.Outages
	all := part{results.OfAll, "", results.PartGap{Gap: &total}}
	if o.LocalReads && o.Reads != nil && o.Writes != nil {
		all.Kind = "writes"
	}
	parts := []part{all, {results.OfAll, "", results.PartGap{Kind: "writes", Gap: o.Writes}}, {results.OfAll, "", results.PartGap{Kind: "reads", Gap: o.Reads}}}
	add := func(scope results.Scope, of []results.Part, region bool) {
		for i := range of {
			p := part{scope, "", results.PartGap{Part: &of[i], Gap: &of[i].Gap}}
			if region {
				p.region = of[i].Region
			}
			if o.LocalReads && of[i].Writes != nil {
				p.Kind = "writes"
			}
			parts = append(parts, p)
			writes, reads := p, p
			writes.Kind, writes.Gap = "writes", of[i].Writes
			reads.Kind, reads.Gap = "reads", of[i].Reads
			parts = append(parts, writes, reads)
		}
	}
	regions := len(o.Regions) > 1 && len(o.Regions) < len(o.Clients)
	if regions {
		add(results.OfRegion, o.Regions, false)
	}
	add(results.OfClient, o.Clients, regions)
	return parts
}

// unnamed returns the outages of the part that lie in none of a wider part.
func unnamed(s results.Summary, p part, wider []results.Downtime) (all []results.Downtime) {
	if p.Gap == nil || p.Usual == nil {
		return nil
	}
	unlisted, unlistedFor := 0, 0.0
	for i, at := range slices.Concat(p.Outages, p.Possible) {
		d := results.Downtime{
			Scope: p.scope, Kind: p.Kind, From: at[0], Length: 1e3 * (at[1] - at[0]), Lasted: at[1] >= s.LoadEnd,
			Possibly: i >= len(p.Outages),
		}
		if p.Part != nil {
			d.Of = p.Part.Name
		}
		if p.scope != results.OfMember {
			paused(s, p, &d)
		}
		switch {
		case !covered(s, p, d, wider):
			explain(s, p, &d)
			all = append(all, d)
		case !d.Possibly:
			unlisted, unlistedFor = unlisted+1, unlistedFor+d.Length
		}
	}
	for i := range all {
		if !all[i].Possibly {
			all[i].Unlisted, all[i].UnlistedFor = unlisted, stats.Round(unlistedFor, 3)
		}
	}
	return all
}

// covered reports whether the outage of the part is the same event as one of a wider part.
func covered(s results.Summary, p part, d results.Downtime, wider []results.Downtime) bool {
	t := s.Unavailability.Total()
	if p.scope == results.OfMember && t.Usual != nil && !t.Outage() && len(s.Unavailability.Slow) == 0 &&
		d.Length-during(d, t.At) < *p.Usual {
		return true // nobody was served, for less than an outage
	}
	within := func(kind string) bool {
		of := p
		of.Kind = kind
		return slices.ContainsFunc(wider, func(w results.Downtime) bool {
			both := during(d, [2]float64{w.From, w.To()})
			if both > 0 {
				both += d.Idle
			}
			return (d.Possibly || !w.Possibly) && contains(w, of) && d.Length-both < *p.Usual
		})
	}
	return within(p.Kind) || p.Kind == "" && within("reads") && within("writes")
}

// explain adds what the outage belongs to, and what else was wrong.
func explain(s results.Summary, p part, d *results.Downtime) {
	known, began := s, onset(s, *d)
	if p.scope == results.OfMember {
		d.Kept = d.From == p.At[0] && p.Part.Kept > p.Length/2 // all that older summaries tell
		if i := slices.IndexFunc(p.Part.Absences, func(a results.Absence) bool { return a.From == d.From }); i >= 0 {
			a := p.Part.Absences[i]
			absent(d, a)
			if s.Outages.LocalReads && p.Part.Reads != nil && a.NoReads < max(results.AsGood*d.Length, d.Length-1000) {
				d.Kind = "writes"
			}
			known.Strikes, began = until(s.Strikes, d.Of, a.Failed, d.To()), a.Failed
		}
	}
	if attribute(known, d, began, *p.Usual); d.Typed == nil && (d.Strike == nil || d.Late > 0) {
		only := map[results.Scope]string{results.OfMember: d.Of}[d.Scope]
		d.Defragmenting = defragmenting(s.Defragmentations, only, d.From, d.To())
	}
	meanwhile(s, d)
	d.Amid = amid(s, *d)
	d.After, d.Already = afterFaults(s, *d), alreadyDown(s, *d)
}

// absent adds what faults did to the member of the outage.
func absent(d *results.Downtime, a results.Absence) {
	if d.Kept = a.Kept > d.Length/2; d.Kept {
		d.After = a.After
	}
	d.KeptFor, d.Unasked, d.Unseen, d.Unable = a.Kept, unasked(a, d.Length), a.Unseen, a.Unable
}

// unasked returns a.Unasked, but for no more of the absence's length than the member ran and had a majority.
func unasked(a results.Absence, length float64) float64 {
	if ms := stats.Round(min(a.Unasked, length-a.Unable), 3); ms >= 1000 {
		return ms
	}
	return 0
}

// contains reports whether the operations that the outage is of have those of the part among them.
func contains(w results.Downtime, p part) bool {
	if w.Kind != "" && w.Kind != p.Kind {
		return false
	}
	switch w.Scope {
	case results.OfAll:
		return true
	case results.OfRegion:
		return p.region == w.Of || p.scope == results.OfRegion && p.Part.Name == w.Of
	}
	return p.scope == w.Scope && p.Part.Name == w.Of
}
