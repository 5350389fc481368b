package numbers

import (
	"cmp"
	"slices"
	"sync"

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
		members = append(members, oneKind(s, m)...)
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
	strikes := sync.OnceValue(func() *strikeIndex { return newStrikeIndex(s.Strikes) })
	for i, at := range slices.Concat(p.Outages, p.Possible) {
		d := results.Downtime{
			Scope: p.scope, Kind: p.Kind, From: at[0], Length: 1e3 * (at[1] - at[0]), Lasted: at[1] >= s.LoadEnd,
			Possibly: i >= len(p.Outages),
		}
		if p.Part != nil {
			d.Of = p.Part.Name
		}
		failed := d.From
		if p.scope == results.OfMember {
			failed = absent(s, p.Part, i, &d)
		} else {
			paused(s, p, &d)
		}
		switch {
		case !covered(s, p, d, wider):
			strikes().explain(s, &d, failed, *p.Usual)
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
		d.Length-results.Overlap(d.Span(), t.At) < *p.Usual {
		return true // nobody was served, for less than an outage
	}
	within := func(kind string) bool {
		of := p
		of.Kind = kind
		return slices.ContainsFunc(wider, func(w results.Downtime) bool {
			both := results.Overlap(d.Span(), w.Span())
			if both > 0 {
				both += d.Idle
			}
			return (d.Possibly || !w.Possibly) && contains(w, of) && d.Length-both < *p.Usual
		})
	}
	return within(p.Kind) || p.Kind == "" && within("reads") && within("writes")
}

// explain adds what the outage belongs to, and what else was wrong. failed is when a member had first failed in it, and
// floor how long it is at least.
func explain(s results.Summary, d *results.Downtime, failed, floor float64) {
	known, began := s, onset(s, *d)
	if d.Scope == results.OfMember && slices.ContainsFunc(s.Outages.Members, func(m results.Part) bool { return m.Absences != nil }) {
		known.Strikes, began = until(s.Strikes, d.Of, failed, d.To()), failed
	}
	if attribute(known, d, began, floor); d.Typed == nil && (d.Strike == nil || d.Late > 0) {
		only := map[results.Scope]string{results.OfMember: d.Of}[d.Scope]
		d.Defragmenting = defragmenting(s.Defragmentations, only, d.From, d.To())
	}
	for i, k := range s.Strikes {
		if k.Tried != nil && d.From-1 <= *k.Tried && *k.Tried <= d.From+underWay {
			d.Tried = &i
		}
	}
	meanwhile(s, d)
	d.Amid = amid(s, *d)
	d.After, d.Already = afterFaults(s, *d), alreadyDown(s, *d)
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
