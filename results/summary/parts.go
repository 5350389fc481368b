package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
)

// otherParts returns clauses on the outages of other operations than those that the answer begins with: the widest, and
// the longest of each kind that is longer than the first, or half as long if that is of a part too.
func otherParts(s results.Summary, load []results.Downtime) (say []string) {
	first := load[0]
	rest := slices.DeleteFunc(slices.Clone(load), func(d results.Downtime) bool {
		part := d.Scope != results.OfAll || d.Kind != "" && !s.Outages.LocalReads
		slight := part && crowded(first) && d.Length < min(slightFor, first.Length/2)
		shared := d.Scope != results.OfAll && slices.ContainsFunc(s.Findings.Short, func(g results.SlowGap) bool {
			return within(d, g) && (g == s.Findings.Short[0] || d.Length < slightFor) // short names those in the longest
		})
		return same(d, first) || d.Possibly && !first.Possibly || peers(d, first) || slight || shared || addsLittle(s, load, d) ||
			d.Scope != results.OfAll && first.Scope == results.OfAll && mostlyShared(s, d)
	})
	named := []results.Downtime{first}
	if len(rest) > 0 {
		named = append(named, widest(rest))
	}
	slices.SortStableFunc(rest, func(a, b results.Downtime) int { return cmp.Compare(b.Length, a.Length) })
	for _, d := range rest {
		like := func(n results.Downtime) bool { return same(d, n) || peers(d, n) }
		if (d.Length > first.Length || first.Scope != results.OfAll && 2*d.Length > first.Length) && !slices.ContainsFunc(named, like) {
			named = append(named, d)
		}
	}
	each, part := "", slices.IndexFunc(named, func(d results.Downtime) bool { return d.Scope != results.OfAll })
	if part >= 0 {
		each = eachClient(s, load, named[part])
	}
	for i, d := range named[1:] {
		say = append(say, besides(s, alike(load, d), first, each == "" || i+1 != part))
		if d.Through != "" && d.Through == named[i].Through && d.ThroughToo == nil && i > 0 {
			say[len(say)-1] += ", likewise through " + d.Through
		} else if d.Through != "" {
			say = append(say, "in the outage"+from(d)+", "+sentTo(s, d))
		}
		if d.Scope == results.OfAll && s.Outages.LocalReads {
			for _, long := range chained(s, alike(load, d)) {
				say = append(say, lower(long))
			}
		}
	}
	return append(say, both(s, load), each)
}

// slightFor is below how many milliseconds the outage of a part is only listed, beside a longer one among
// overlapping faults.
const slightFor = 2000

// addsLittle reports whether the outage, of all reads or all writes, adds little to those of all operations that the answer
// begins with: it joins some of them, and its kind was hardly down for longer in all.
func addsLittle(s results.Summary, load []results.Downtime, d results.Downtime) bool {
	if d.Scope != results.OfAll || d.Kind == "" || load[0].Scope != results.OfAll || load[0].Kind != "" {
		return false
	}
	all := s.Unavailability.Total()
	return results.Overlap(d.Span(), all.Outages...) >= d.Length-2*goneFor && results.AsGood*total(alike(load, d)) <= all.Down
}

// mostlyShared reports whether the outage of a part is longer than those of all clients only as it joins them, or has
// times in which nobody led. Nobody else was served then either.
func mostlyShared(s results.Summary, d results.Downtime) bool {
	none := results.Overlap(d.Span(), s.Findings.Unfelt...)
	all := results.Overlap(d.Span(), s.Unavailability.Total().Outages...)
	return none > 0 && d.Length-none-all < slightFor || d.Length-all < min(all/2, 2*goneFor)
}

// within reports whether most of the outage of a part lies in the slow gap of all clients.
func within(d results.Downtime, g results.SlowGap) bool {
	return (g.Kind == "" || g.Kind == d.Kind) && results.Overlap(d.Span(), g.At) >= 0.8*d.Length
}

// besides returns a clause on the outages of other operations than those of the one before, without what has been said
// of that. If summed is true, it adds their total downtime, because no later clause does.
func besides(s results.Summary, all []results.Downtime, before results.Downtime, summed bool) string {
	d := all[0]
	if halfServed(s, d) {
		return lower(half(s, all))
	}
	if d.Scope == results.OfAll && before.Scope != results.OfAll {
		d.Of = "all clients together" // and not those that were named before
	}
	spans := 0
	for _, w := range alike(s.Findings.Outages, before) {
		if w.From < d.To() && d.From < w.To() {
			spans++
		}
	}
	who, state := subject(s, d), down(d)
	if d.Of == "" && d.Kind == "" && before.Kind != "" {
		who = "all operations together were " + state
	}
	when := from(d) + unsure(s, d)
	if to := goesOn(s, d); d.Unlisted > 0 && to > d.To() {
		d.Length, when = 1e3*(to-d.From), when+", with breaks of less than half a second"
	}
	if after, dated := onset(s, d); !dated && !sameCause(d, before) && (!crowded(before) || grave(s, d)) {
		if when += ", " + after; crowded(d) { // so that fault alone need not explain it
			when += ", overlapping " + faults(s, d, d.Others)
			if none := lacking(d); none != "" {
				when += ", with " + none
			}
		}
	}
	if d.Scope == results.OfAll && total(all) < results.AsGood*s.Unavailability.Down && !s.Outages.LocalReads {
		summed = false // they may be too rare to show the outages of all operations
	}
	if when += untilEnd(all[:1]); d.Unlisted > 0 && summed {
		when += ", and for " + amount.Length(total(all)) + " in all"
	}
	switch {
	case spans > 1 && d.Length > before.Length:
		return who + " for " + amount.Length(d.Length) + " in one outage," + when
	case d.Unlisted > 0 && spans == 0:
		return strings.TrimSuffix(who, state) + "also " + state + " for " + amount.Length(d.Length) + when
	case d.Unlisted > 0:
		return who + " for " + amount.Length(d.Length) + when
	case plainly(s, all) && !(oneCause(all) && sameCause(d, before)):
		return who + lasting(s, all)
	case !crowded(d) && cause(s, d) == cause(s, before):
		return who + qualified(s, all) + untilEnd(all) + afterHeal(s, d)
	case len(all) > 1:
		when = "," + when
	}
	return who + howLong(all) + when + stillDown(all[1:]) + afterHeal(s, d)
}

// goesOn returns when an outage of all reads or all writes ended with those that followed it within half a second,
// also the ones that are parts of wider outages.
func goesOn(s results.Summary, d results.Downtime) (to float64) {
	g := map[string]*results.Gap{"reads": s.Outages.Reads, "writes": s.Outages.Writes}[d.Kind]
	if to = d.To(); g != nil && d.Scope == results.OfAll {
		for _, at := range g.Outages {
			if at[1] > to+1e-3 && 1e3*(at[0]-to) < goneFor {
				to = at[1]
			}
		}
	}
	return to
}

// grave reports whether the fault of the outage stopped members, or took the leader.
func grave(s results.Summary, d results.Downtime) bool {
	if d.Strike == nil || d.Heal {
		return false
	}
	k := s.Strikes[*d.Strike]
	return k.TookLeader && !s.Outages.LocalReads || k.Stops() != nil
}

// both returns a clause on the times in which reads and writes of all clients were down together, where members
// answer reads alone and the two have outages of their own.
func both(s results.Summary, load []results.Downtime) string {
	if !s.Outages.LocalReads {
		return ""
	}
	var all []results.Downtime
	for _, r := range alike(load, results.Downtime{Scope: results.OfAll, Kind: "reads"}) {
		for _, w := range alike(load, results.Downtime{Scope: results.OfAll, Kind: "writes"}) {
			if ms := results.Overlap(r.Span(), w.Span()); ms >= goneFor {
				all = append(all, results.Downtime{From: max(r.From, w.From), Length: ms})
			}
		}
	}
	whole := func(d results.Downtime) bool { return d.From == all[0].From && d.Length-all[0].Length < 1 }
	if len(all) == 0 || len(all) == 1 && slices.ContainsFunc(load, whole) { // which is named with its times
		return ""
	}
	slices.SortStableFunc(all, func(a, b results.Downtime) int { return cmp.Compare(b.Length, a.Length) })
	return "reads and writes were down together" + howLongFrom(all)
}

// eachClient says how long each client or region was down in all, if the outage is of one and others had such outages too.
func eachClient(s results.Summary, load []results.Downtime, d results.Downtime) string {
	if d.Possibly || d.Through != "" || !slices.ContainsFunc(load, func(p results.Downtime) bool { return peers(p, d) }) {
		return ""
	}
	var all []results.Downtime
	for _, p := range map[results.Scope][]results.Part{results.OfClient: s.Outages.Clients, results.OfRegion: s.Outages.Regions}[d.Scope] {
		g := map[string]*results.Gap{"": &p.Gap, "reads": p.Reads, "writes": p.Writes}[d.Kind]
		if g != nil && g.Usual != nil && *g.Usual > slightFor { // it asks so seldom that its total lacks shorter outages
			return ""
		} else if g != nil && g.Down > 0 {
			all = append(all, results.Downtime{Scope: d.Scope, Of: p.Name, Length: g.Down})
		}
	}
	slices.SortStableFunc(all, func(a, b results.Downtime) int { return cmp.Compare(b.Length, a.Length) })
	var say []string
	for _, p := range all[:min(len(all), mostMembers)] {
		say = append(say, amount.Length(p.Length)+" at "+Place(s, p))
	}
	if len(all) > mostMembers {
		say = append(say, fmt.Sprintf("less at %d more", len(all)-mostMembers))
	}
	d.Of = ""
	return "in all, " + subject(s, d) + " for " + list(say, "")
}

// cutOff returns a clause on the clients that a fault cut off, and that asked too seldom for an outage of their own.
func cutOff(s results.Summary, load []results.Downtime) string {
	var say []string
	for _, i := range Acted(s) {
		k := s.Strikes[i]
		at := [2]float64{*k.Acted, min(s.LoadEnd, *cmp.Or(k.Healed, &s.LoadEnd))}
		for _, c := range s.Outages.Clients {
			shown := func(d results.Downtime) bool {
				its := d.Scope == results.OfAll || d.Of == c.Name || d.Of == c.Region
				return its && !d.Possibly && results.Overlap(at, d.Span()) >= 500*(at[1]-at[0])
			}
			if !k.CutOff(c.Name) || s.Outages.LocalReads || slices.ContainsFunc(load, shown) || len(say) == mostMembers {
				continue
			}
			clause := "client " + c.Name + " was cut off for " + amount.Length(1e3*(at[1]-at[0]))
			if own := c.Good.During; own != nil && !several(s) {
				clause += fmt.Sprintf(", and %d of its %d operations then were within SLO", own.Good, own.Offered)
			}
			say = append(say, clause)
		}
	}
	return strings.Join(say, "; ")
}

// byChance returns a clause on the longest outage that a client had by chance.
func byChance(s results.Summary) string {
	for _, d := range s.Findings.Outages {
		if d.Chance != "" && (d.Length >= slightFor || !crowded(d)) {
			return subject(s, d) + " for " + amount.Length(d.Length) + from(d) + ", as by chance many went through " + d.Chance
		}
	}
	return ""
}
