package numbers

import (
	"cmp"
	"math"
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

// MembersDown returns how long each member was down in all, the longest first. A possible outage counts as certain for as
// long as all clients had one, or the member did not run or had no majority.
func MembersDown(s results.Summary) (all []results.MemberDown) {
	for _, m := range s.Outages.Members {
		d := results.MemberDown{Member: m.Name, Length: m.Down, Reads: m.NoReads, Lasted: m.DownAtEnd(s.LoadEnd)}
		for i, a := range m.Absences {
			if d.Possibly += a.Unseen; i < len(m.Outages) {
				continue
			}
			at, shared := m.Possible[i-len(m.Outages)], 0.0
			for _, o := range s.Unavailability.Outages {
				shared += 1e3 * max(0, min(at[1], o.At[1])-max(at[0], o.At[0]))
				d.Lasted = d.Lasted || min(at[1], o.At[1]) >= s.LoadEnd
			}
			sure := max(shared, a.Unable)
			d.Length, d.Possibly = d.Length+sure, d.Possibly+1e3*(at[1]-at[0])-sure
		}
		if reads, writes := m.Reads.DownAtEnd(s.LoadEnd), m.Writes.DownAtEnd(s.LoadEnd); !d.Lasted && reads != writes {
			d.Lacked = map[bool]string{true: "reads", false: "writes"}[reads]
		}
		d.Length, d.Possibly = stats.Round(d.Length, 3), stats.Round(max(0, d.Possibly), 3)
		if d.Length+d.Possibly+d.Reads > 0 || d.Lacked != "" {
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
	for i, at := range slices.Concat(p.Outages, p.Possible) {
		d := results.Downtime{Scope: p.scope, Kind: p.Kind, From: at[0], Length: 1e3 * (at[1] - at[0]), Lasted: at[1] >= s.LoadEnd, Possibly: i >= len(p.Outages)}
		if p.Part != nil {
			d.Of = p.Part.Name
		}
		if p.scope != results.OfMember {
			paused(s, p, &d)
		}
		known, began, writes := s, d.From, false
		if p.scope == results.OfMember {
			d.Kept = at == p.At && p.Part.Kept > p.Length/2 // all that older summaries tell
			same := func(a results.Absence) bool { return a.From == d.From }
			if i := slices.IndexFunc(p.Part.Absences, same); i >= 0 {
				a := p.Part.Absences[i]
				if d.Kept = a.Kept > d.Length/2; d.Kept {
					d.After = a.After
				}
				d.KeptFor, d.Unasked, d.Unseen, d.Unable = a.Kept, a.Unasked, a.Unseen, a.Unable
				writes = s.Outages.LocalReads && p.Part.Reads != nil && a.NoReads < results.AsGood*d.Length
				if a.Kept > 0 && a.After < a.Unasked { // it cannot have served while a fault kept it away
					d.Unasked = map[bool]float64{true: a.After}[a.After >= 1000]
				}
				known.Strikes, began = until(s.Strikes, d.Of, a.Failed, d.To()), a.Failed
			}
		}
		if t := s.Unavailability.Total(); p.scope == results.OfMember && t.Usual != nil && !t.Outage() && len(s.Unavailability.Slow) == 0 && beyond(d, results.Downtime{From: t.At[0], Length: t.Length}) < *p.Usual {
			continue // nobody was served, for less than an outage
		}
		within := func(kind string) bool {
			of := p
			of.Kind = kind
			return slices.ContainsFunc(wider, func(w results.Downtime) bool {
				rest := beyond(d, w)
				if rest < d.Length { // they overlap
					rest -= d.Idle
				}
				return (d.Possibly || !w.Possibly) && contains(w, of) && rest < *p.Usual
			})
		}
		if within(p.Kind) || p.Kind == "" && within("reads") && within("writes") {
			continue
		}
		if writes {
			d.Kind = "writes"
		}
		if attribute(known, &d, began, *p.Usual); d.Typed == nil && (d.Strike == nil || d.Late > 0) {
			only := map[results.Scope]string{results.OfMember: d.Of}[d.Scope]
			d.Defragmenting = defragmenting(s.Defragmentations, only, d.From, d.To())
		}
		meanwhile(s, &d)
		d.Amid = amid(s, d)
		d.After, d.Already = afterFaults(s, d), alreadyDown(s, d)
		all = append(all, d)
	}
	n, ms := len(p.Outages), p.Down
	for _, d := range all {
		if !d.Possibly {
			n, ms = n-1, ms-d.Length
		}
	}
	for i := range all {
		if n > 0 && !all[i].Possibly {
			all[i].Unlisted, all[i].UnlistedFor = n, stats.Round(ms, 3)
		}
	}
	return all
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

// beyond returns for how long the first outage lasted while the second did not, in milliseconds.
func beyond(d, w results.Downtime) float64 {
	return d.Length - during(d, [2]float64{w.From, w.To()})
}

// underWay is how many seconds before a heal an outage may begin that is said to follow it, with an operation that was
// under way.
const underWay = 0.25

// attribute sets the cause of the outage. began is the time of its first failure, and floor its minimum length.
func attribute(s results.Summary, d *results.Downtime, began, floor float64) {
	late := func(cause float64) float64 {
		if ms := 1e3 * (d.From - cause); ms > floor {
			return ms
		}
		return 0
	}
	near := floor
	if d.Scope == results.OfMember { // which clients may not ask for a second
		near = max(floor, 2000)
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
