package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
)

// outages is what people quote: for how long service was away, for whom, and after what. It begins with the longest
// outage. It has no last full stop yet; it is "" where nothing was asked.
func outages(s results.Summary) string {
	if s.Ops.Offered == 0 {
		return ""
	}
	load := joined(slices.DeleteFunc(slices.Clone(s.Findings.Outages), func(d results.Downtime) bool {
		return d.Scope == results.OfMember || d.Chance != ""
	}))
	worstFirst(load)
	head, more := []string{""}, []string(nil)
	if len(load) == 0 {
		head[0], more = noOutage(s), []string{unfelt(s, nil)}
	} else {
		head = longest(s, alike(load, load[0]))
		more = slices.Concat([]string{unfelt(s, alike(load, load[0])), possibly(s, load)}, otherParts(s, load), []string{others(s, load)})
	}
	more = append(more, withWaits(s), short(s))
	if s.Findings.Rare != "" {
		more = append(more, kindOf(s, s.Findings.Rare)+" were too rare to tell")
	}
	if slow := s.Findings.Slow; slow > 0 {
		more = append(more, "answers were slow while the fault lasted (median "+amount.Length(slow)+")")
	}
	say, apart := strings.Join(head, ". "), len(head) > 1 || several(s)
	for _, clause := range slices.Concat(more, members(s, load), []string{byChance(s)}) {
		switch {
		case clause == "":
		case apart:
			say += ". " + upper(clause)
		default:
			say += "; " + clause
		}
	}
	return say
}

// withWaits returns a clause on the outages that clients had if their waits for each other's locks count.
func withWaits(s results.Summary) string {
	all := s.Findings.WithWaits
	if len(all) == 0 {
		return ""
	}
	say := "if waits for other clients' locks count, " + subject(s, all[0])
	if len(all) > 1 && all[0].Length < s.Unavailability.Total().Length+goneFor {
		return say + inAll(all) + stillDown(all)
	}
	say += howLong(all) + map[bool]string{true: ","}[len(all) > 1] + from(all[0]) + untilEnd(all)
	if faults := Faults(s, all[0]); faults != "" {
		say += " (" + faults + ")"
	}
	return say
}

// byChance returns a clause on the longest outage that a client had by chance.
func byChance(s results.Summary) string {
	for _, d := range s.Findings.Outages {
		if d.Chance != "" {
			return subject(s, d) + " for " + amount.Length(d.Length) + from(d) + ", as by chance many went through " + d.Chance
		}
	}
	return ""
}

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
			d.Scope != results.OfAll && first.Scope == results.OfAll && leaderless(s, d)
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
		if d.Through != "" {
			say = append(say, "in the outage"+from(d)+", "+sentTo(s, d))
		}
		for _, long := range chained(s, alike(load, d)) {
			if d.Scope == results.OfAll && s.Outages.LocalReads {
				say = append(say, lower(long))
			}
		}
	}
	return append(say, both(s, load), each)
}

// both returns a clause on the times in which reads and writes of all clients were down together, where members
// answer reads alone and the two have outages of their own.
func both(s results.Summary, load []results.Downtime) string {
	var all []results.Downtime
	for _, r := range alike(load, results.Downtime{Scope: results.OfAll, Kind: "reads"}) {
		for _, w := range alike(load, results.Downtime{Scope: results.OfAll, Kind: "writes"}) {
			if ms := results.Overlap(r.Span(), w.Span()); ms >= goneFor && s.Outages.LocalReads {
				all = append(all, results.Downtime{From: max(r.From, w.From), Length: ms})
			}
		}
	}
	if len(all) == 0 {
		return ""
	}
	slices.SortStableFunc(all, func(a, b results.Downtime) int { return cmp.Compare(b.Length, a.Length) })
	return "reads and writes were down together" + howLong(all) + map[bool]string{true: ","}[len(all) > 1] + from(all[0])
}

// addsLittle reports whether the outage, of all reads or all writes, adds little to those of all operations that the answer
// begins with: it joins some of them, and its kind was hardly down for longer in all.
func addsLittle(s results.Summary, load []results.Downtime, d results.Downtime) bool {
	if d.Scope != results.OfAll || d.Kind == "" || load[0].Scope != results.OfAll || load[0].Kind != "" {
		return false
	}
	all := s.Unavailability.Total()
	return results.Overlap(d.Span(), all.Outages...) >= d.Length-2*goneFor && results.AsGood*(length(alike(load, d))+d.UnlistedFor) <= all.Down
}

// leaderless reports whether the outage of a part is longer than those of all clients only as it has times in which nobody
// led. Nobody else was served then either.
func leaderless(s results.Summary, d results.Downtime) bool {
	none := results.Overlap(d.Span(), s.Findings.Unfelt...)
	return none > 0 && d.Length-none-results.Overlap(d.Span(), s.Unavailability.Total().Outages...) < slightFor
}

// within reports whether most of the outage of a part lies in the slow gap of all clients.
func within(d results.Downtime, g results.SlowGap) bool {
	return (g.Kind == "" || g.Kind == d.Kind) && results.Overlap(d.Span(), g.At) >= 0.8*d.Length
}

// slightFor is below how many milliseconds the outage of a part is only listed, beside a longer one among
// overlapping faults.
const slightFor = 2000

// unfelt returns a clause on the time without a leader or a majority that no outage of all clients has, nor one of those
// that the answer begins with.
func unfelt(s results.Summary, first []results.Downtime) string {
	all := slices.DeleteFunc(slices.Clone(s.Findings.Unfelt), func(at [2]float64) bool {
		return slices.ContainsFunc(first, func(d results.Downtime) bool { return !d.Possibly && d.From < at[0] && at[1] < d.To() })
	})
	if len(all) == 0 {
		return ""
	}
	ms, longest := 0.0, slices.MaxFunc(all, func(a, b [2]float64) int { return cmp.Compare(a[1]-a[0], b[1]-b[0]) })
	for _, at := range all {
		ms += 1e3 * (at[1] - at[0])
	}
	when := fmt.Sprintf("%s (%sfrom %.1f s on)", amount.Length(ms), map[bool]string{true: "the longest part "}[len(all) > 1], longest[0])
	if down := s.Unavailability.Down; down > 0 && len(first) > 0 && first[0].Scope == results.OfAll && first[0].Kind == "" {
		return "for another " + when + " there was no leader or no majority, which makes " + amount.Length(down+ms) + " together"
	}
	return "for " + when + " there was no leader or no majority"
}

// possibly returns a clause on the possible outages of the operations that the answer begins with, but for the times that
// unfelt has.
func possibly(s results.Summary, load []results.Downtime) string {
	maybe, ms := load[0], 0.0
	maybe.Possibly = true
	for _, d := range alike(load, maybe) {
		ms += d.Length - results.Overlap(d.Span(), s.Findings.Unfelt...)
	}
	if load[0].Possibly || ms < goneFor {
		return ""
	}
	return subject(s, maybe) + " for " + amount.Length(ms) + " more (too few operations to be sure)"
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
		say = append(say, amount.Length(p.Length)+" for "+Place(s, p))
	}
	if len(all) > mostMembers {
		say = append(say, fmt.Sprintf("less for %d more", len(all)-mostMembers))
	}
	d.Of = ""
	return "in all, " + subject(s, d) + " " + list(say, "")
}

// short returns a clause on the gaps that fell short of outages.
func short(s results.Summary) string {
	all := s.Findings.Short
	if len(all) == 0 {
		return ""
	}
	g, total := all[0], 0.0
	say := fmt.Sprintf("for %s from %.1f s on, only %s of the %s were answered in that time", amount.Length(g.Length()), g.At[0],
		amount.Share(g.Answered), cmp.Or(g.Kind, "operations"))
	if g.Lost > 0 {
		say += ", and " + amount.Share(g.Lost) + " never were"
	}
	var down []string
	for _, d := range s.Findings.Outages {
		if part := d.Scope == results.OfClient || d.Scope == results.OfRegion; part && !d.Possibly && within(d, g) {
			down = append(down, subject(s, d)+" for "+amount.Length(d.Length))
		}
	}
	switch {
	case len(down) > 0:
		say += "; " + clauses(down[:min(len(down), mostMembers)])
	case g.Lost >= manyLost:
		say += "; that is just short of an outage"
	default:
		say += "; that counts as slow, not down"
	}
	for _, x := range all {
		if x.Kind == g.Kind {
			total += x.Length()
		}
	}
	if total > g.Length() {
		say += " (" + amount.Length(total) + " of such gaps in all)"
	}
	return say
}

// besides returns a clause on the outages of other operations than those of the one before, without what has been said
// of that. Total: no later clause says how long they were down in all.
func besides(s results.Summary, all []results.Downtime, before results.Downtime, total bool) string {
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
	if after, dated := onset(s, d); !dated && !sameCause(d, before) && (!crowded(before) || grave(s, d)) {
		if when += ", " + after; crowded(d) { // so that fault alone need not explain it
			when += ", overlapping " + faults(s, d, d.Others)
			if none := lacking(d); none != "" {
				when += ", with " + none
			}
		}
	}
	if d.Scope == results.OfAll && length(all)+d.UnlistedFor < results.AsGood*s.Unavailability.Down && !s.Outages.LocalReads {
		total = false // they may be too rare to show the outages of all operations
	}
	if when += untilEnd(all[:1]); d.Unlisted > 0 && total {
		when += ", and for " + amount.Length(length(all)+d.UnlistedFor) + " in all"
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

// grave reports whether the fault of the outage stopped members, or took the leader.
func grave(s results.Summary, d results.Downtime) bool {
	if d.Strike == nil || d.Heal {
		return false
	}
	k := s.Strikes[*d.Strike]
	return k.TookLeader && !s.Outages.LocalReads || k.Stops() != nil
}

// whose says which operations were not answered: "Down", "Writes were down", "For c2 reads were down".
func whose(s results.Summary, d results.Downtime) string {
	say := down(d)
	if d.Kind != "" {
		say = kindOf(s, d.Kind) + " were " + say
	} else if d.Of != "" {
		say = "it was " + say
	} else if s.Findings.LockWait > 0 {
		say = "operations under locks were " + say
	}
	if d.Scope == results.OfMember {
		say = "through " + d.Of + " " + say
	} else if d.Of != "" {
		say = "for " + Place(s, d) + " " + say
	}
	return upper(say)
}

// subject is whose for the middle of a sentence: "it was down".
func subject(s results.Summary, d results.Downtime) string {
	if d.Of == "" && d.Kind == "" && s.Findings.LockWait == 0 {
		return "it was " + down(d)
	}
	return lower(whose(s, d))
}

// kindOf returns what people call the operations of the kind.
func kindOf(s results.Summary, kind string) string {
	if s.Outages.KeepAlives {
		return strings.Replace(kind, "reads", "keep-alives", 1)
	}
	return kind
}

// one returns what people call a single operation of the kind.
func one(s results.Summary, kind string) string {
	if kind == "" || kind == readsAndWrites {
		return "operation"
	}
	return strings.TrimSuffix(kindOf(s, kind), "s")
}

func down(d results.Downtime) string {
	if d.Possibly {
		return "possibly down"
	}
	return "down"
}

// others says what became of the operations that had no outage, where others had one.
func others(s results.Summary, load []results.Downtime) string {
	ofAll := func(d results.Downtime) bool { return d.Scope == results.OfAll }
	if first := load[0]; !slices.ContainsFunc(load, ofAll) {
		if g := s.Findings.Gap; g == nil || g.Unclear != "" {
			return "the longest gap of all clients together was " + amount.Length(s.Unavailability.LongestGap)
		}
		return "never down for all clients at once"
	} else if first.Scope == results.OfAll && first.Kind != readsAndWrites && s.Load.InFlight == 0 { // callers that wait ask nothing more
		for i, gap := range []*results.Gap{s.Outages.Reads, s.Outages.Writes} {
			kind := []string{"reads", "writes"}[i]
			named := slices.ContainsFunc(load, func(d results.Downtime) bool { return d.Kind == kind })
			if gap != nil && gap.Length < min(goneFor, first.Length/2) && kind != s.Findings.Rare && !named {
				return kindOf(s, kind) + " had no outage"
			}
		}
	}
	return ""
}

// noOutage says that nothing was long enough to be an outage, or why nobody can tell.
func noOutage(s results.Summary) string {
	g := s.Findings.Gap
	if g == nil || g.Unclear == results.UnclearNone {
		return "No operation was acknowledged"
	}
	say := "Never down"
	if g.Unclear != "" {
		say = "Not clearly down"
	}
	if s.Findings.Away() != nil { // by chance
		say += " for all clients at once"
	}
	if g.Strike != nil {
		say += " after " + what(&s, *g.Strike)
	} else if words := faultWords(s); several(s) && len(words) <= mostNamed {
		say += " under " + list(words, "")
	}
	say += ": the longest gap was " + amount.Length(g.Length)
	return say + map[results.Unclear]string{
		results.UnclearEnd:   ", and service had not come back when the load ended",
		results.UnclearRare:  ", and operations were too rare to tell",
		results.UnclearUsual: ", and there had been long ones before any fault",
	}[g.Unclear]
}
