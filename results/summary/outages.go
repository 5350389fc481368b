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
		return d.Scope == results.OfMember
	}))
	worstFirst(load)
	head, more := []string{""}, []string(nil)
	if len(load) == 0 {
		head[0] = noOutage(s)
	} else {
		head = longest(s, alike(load, load[0]))
		maybe := load[0]
		maybe.Possibly = true
		if all := alike(load, maybe); len(all) > 0 && !load[0].Possibly {
			more = append(more, subject(s, maybe)+" for "+amount.Length(length(all))+" more (too few operations to be sure)")
		}
		named := func(d results.Downtime) bool {
			return same(d, load[0]) || d.Possibly && !load[0].Possibly || peers(d, load[0])
		}
		part := load[0]
		if rest := slices.DeleteFunc(slices.Clone(load), named); len(rest) > 0 {
			more = append(more, besides(s, alike(rest, widest(rest)), load[0]))
			if part.Scope == results.OfAll {
				part = widest(rest)
			}
		}
		more = append(more, eachClient(s, load, part))
		more = append(more, others(s, load))
	}
	more = append(more, short(s))
	if none := s.Findings.Unfelt; none > 0 {
		outside := map[bool]string{true: "apart from the certain outages, "}[s.Findings.Gap == nil]
		more = append(more, outside+"there was no leader or no majority for "+amount.Length(none))
	}
	if s.Findings.Rare != "" {
		more = append(more, kindOf(s, s.Findings.Rare)+" were too rare to tell")
	}
	if slow := s.Findings.Slow; slow > 0 {
		more = append(more, "answers were slow while the fault lasted (median "+amount.Length(slow)+")")
	}
	say, apart := strings.Join(head, ". "), len(head) > 1 || slices.ContainsFunc(s.Findings.Outages, crowded)
	for _, clause := range append(more, members(s, load)...) {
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

// peers reports whether the outages are of the same operations of two clients, or of two regions.
func peers(a, b results.Downtime) bool {
	return a.Scope == b.Scope && a.Of != b.Of && a.Kind == b.Kind && a.Possibly == b.Possibly
}

// eachClient says how long each client or region was down in all, if the outage is of one and others had such outages too.
func eachClient(s results.Summary, load []results.Downtime, d results.Downtime) string {
	if d.Possibly || !slices.ContainsFunc(load, func(p results.Downtime) bool { return peers(p, d) }) {
		return ""
	}
	var all []results.Downtime
	for _, p := range map[results.Scope][]results.Part{results.OfClient: s.Outages.Clients, results.OfRegion: s.Outages.Regions}[d.Scope] {
		if g := map[string]*results.Gap{"": &p.Gap, "reads": p.Reads, "writes": p.Writes}[d.Kind]; g != nil && g.Down > 0 {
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
	say += "; that counts as slow, not down"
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

// worstFirst moves the outage to the front that the answer begins with, where that is not the longest. It is that of all
// clients, if these were down several times or among overlapping faults, and in all at least half as long. Else it is that
// of writes or reads, if it was about as long as the other's and they were down for longer in all.
func worstFirst(load []results.Downtime) {
	total := func(d results.Downtime) float64 { return length(alike(load, d)) + d.UnlistedFor }
	for i, d := range load {
		first := load[0]
		wider := d.Scope == results.OfAll && (d.Kind == "" || first.Scope != results.OfAll)
		all := wider && (len(alike(load, d)) > 1 || crowded(d)) && 2*total(d) >= total(first)
		other := d.Scope == first.Scope && d.Of == first.Of && d.Kind != "" && first.Kind != "" &&
			d.Length >= results.AsGood*first.Length && total(d) > total(first)
		if !d.Possibly && !same(d, first) && (all || other) {
			copy(load[1:i+1], load[:i])
			load[0] = d
		}
	}
}

// widest returns the first outage of all operations, else of all reads or writes, else of anybody.
func widest(all []results.Downtime) results.Downtime {
	for _, kinds := range [][]string{{"", readsAndWrites}, {"reads", "writes"}} {
		for _, d := range all {
			if d.Scope == results.OfAll && !d.Possibly && slices.Contains(kinds, d.Kind) {
				return d
			}
		}
	}
	return all[0]
}

// readsAndWrites is the kind of an outage of both, where members answer reads alone and only writes count for all.
const readsAndWrites = "reads and writes"

// joined returns the outages with those of all writes and of all reads as one, if all of them were at the same times.
func joined(load []results.Downtime) []results.Downtime {
	var both []results.Downtime
	for i, a := range load {
		with := slices.IndexFunc(load, func(b results.Downtime) bool {
			together := 1e3 * (min(a.To(), b.To()) - max(a.From, b.From))
			return b.Scope == results.OfAll && b.Kind != "" && b.Kind != a.Kind && together >= results.AsGood*max(a.Length, b.Length)
		})
		switch {
		case a.Scope != results.OfAll || a.Kind == "":
			both = append(both, a)
		case with < 0:
			return load
		case with > i:
			a.Kind = readsAndWrites
			both = append(both, a)
		}
	}
	return both
}

// same reports whether both outages are of the same operations.
func same(a, b results.Downtime) bool {
	return a.Scope == b.Scope && a.Of == b.Of && a.Kind == b.Kind && a.Possibly == b.Possibly
}

func alike(all []results.Downtime, as results.Downtime) (some []results.Downtime) {
	for _, d := range all {
		if same(d, as) {
			some = append(some, d)
		}
	}
	return some
}

// longest returns the sentences on the outages of some operations, of which the longest comes first: "Down for 1.80 s
// after n1 was killed". They have no full stops yet.
func longest(s results.Summary, all []results.Downtime) []string {
	d := all[0]
	switch {
	case halfServed(s, d):
		return []string{half(s, all)}
	case len(all)+d.Unlisted == 1:
		return append([]string{whose(s, d) + qualified(all) + cause(s, d) + untilEnd(all) + afterHeal(s, d)}, circumstances(s, d)...)
	case plainly(s, all):
		return []string{whose(s, d) + lasting(s, all)}
	}
	say := fmt.Sprintf("The longest (%s) began at %.1f s", amount.Length(d.Length), d.From)
	if after, _ := onset(s, d); early(s, d) {
		say += ", with operations that were due just before " + what(&s, *d.Strike)
	} else if after != "" {
		say += ", " + after
	}
	if d.Lasted {
		say += ", and lasted until the load ended"
	}
	say += unsure(d)
	return append([]string{whose(s, d) + inAll(all) + stillDown(all[1:]), say}, append(circumstances(s, d), chained(s, all)...)...)
}

// plainly reports whether one clause can say after what all the outages began: no other faults overlap them, and they are
// two, or have one cause.
func plainly(s results.Summary, all []results.Downtime) bool {
	if slices.ContainsFunc(all, crowded) || all[0].Unlisted > 0 && len(Acted(s)) > 1 {
		return false
	}
	return oneCause(all) || len(all)+all[0].Unlisted == 2
}

func oneCause(all []results.Downtime) bool {
	return !slices.ContainsFunc(all, func(d results.Downtime) bool { return !sameCause(d, all[0]) })
}

// lasting says how long outages lasted, and after what: " for 1.80 s after n1 was killed".
func lasting(s results.Summary, all []results.Downtime) string {
	d, say := all[0], qualified(all)
	switch {
	case plainly(s, all) && !oneCause(all):
		each := func(d results.Downtime) string {
			one := []results.Downtime{d}
			return qualified(one) + cause(s, d) + untilEnd(one) + afterHeal(s, d)
		}
		return inAll(all) + ":" + each(d) + ", and" + each(all[1])
	case len(all)+d.Unlisted > 1 && !oneCause(all):
		say += ", which was" + cause(s, d)
	case len(all)+d.Unlisted > 1:
		say += "," + cause(s, d)
	default:
		say += cause(s, d)
	}
	if d.Amid {
		say += ", under " + faults(s, d, append([]int{*d.Strike}, d.Others...))
	} else if crowded(d) {
		say += ", overlapping " + faults(s, d, d.Others)
	}
	return say + untilEnd(all) + afterHeal(s, d)
}

// besides returns a clause on the outages of other operations than those of the one before, without what has been said
// of that.
func besides(s results.Summary, all []results.Downtime, before results.Downtime) string {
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
	switch {
	case spans > 1 && d.Length > before.Length:
		return who + " for " + amount.Length(d.Length) + " in one outage," + from(d) + unsure(d) + untilEnd(all[:1])
	case d.Unlisted > 0 && spans == 0:
		return strings.TrimSuffix(who, state) + "also " + state + " for " + amount.Length(d.Length) + from(d) + unsure(d) + untilEnd(all[:1])
	case d.Unlisted > 0:
		return who + " for " + amount.Length(d.Length) + from(d) + unsure(d) + untilEnd(all[:1])
	case plainly(s, all) && !(oneCause(all) && sameCause(d, before)):
		return who + lasting(s, all)
	case !crowded(d) && cause(s, d) == cause(s, before):
		who += qualified(all)
	case len(all) > 1:
		who += qualified(all) + "," + from(d)
	default:
		who += qualified(all) + from(d)
	}
	return who + untilEnd(all) + afterHeal(s, d)
}

// half says that about half of the operations were answered from the first outage to the last.
func half(s results.Summary, all []results.Downtime) string {
	u := s.Unavailability
	d, last := slices.MinFunc(all, func(a, b results.Downtime) int { return cmp.Compare(a.From, b.From) }), u.Outages[len(u.Outages)-1]
	d.Length, d.Lasted = 1e3*(last.At[1]-d.From), last.Lasted
	say := fmt.Sprintf("For %s only %s of the operations were answered,", amount.Length(d.Length), amount.Share(*u.Answered))
	return say + cause(s, d) + untilEnd([]results.Downtime{d})
}

// qualified is howLong, and says how much of the longest outage is not certain.
func qualified(all []results.Downtime) string { return howLong(all) + unsure(all[0]) }

// unsure returns a clause if the load paused in or before the outage, or if a good part of it was answered.
func unsure(d results.Downtime) string {
	var say []string
	if d.Unseen > 0 && d.Scope != results.OfMember {
		say = append(say, "the "+amount.Length(d.Unseen)+" before")
	}
	if d.Idle > 0 {
		say = append(say, amount.Length(d.Idle)+" of it")
	}
	if len(say) > 0 {
		return " (no operation became due in " + strings.Join(say, ", nor in ") + ")"
	} else if d.Answered > 0 {
		return " (" + amount.Share(d.Answered) + " were still answered in it)"
	}
	return ""
}

// unbroken returns when the outage ended with those of the same operations that followed it, each after a break of less
// than half a second.
func unbroken(all []results.Downtime, d results.Downtime) (to float64) {
	for to = d.To(); ; {
		i := slices.IndexFunc(all, func(x results.Downtime) bool { return same(x, d) && x.To() > to && 1e3*(x.From-to) < goneFor })
		if i < 0 {
			return to
		}
		to = all[i].To()
	}
}

// chained returns a sentence on outages that followed each other so closely that together they were longer than the
// longest.
func chained(s results.Summary, all []results.Downtime) []string {
	span := func(d results.Downtime) float64 { return 1e3 * (unbroken(all, d) - d.From) }
	first := slices.MaxFunc(all, func(a, b results.Downtime) int { return cmp.Compare(span(a), span(b)) })
	if span(first) < all[0].Length+goneFor/2 {
		return nil
	}
	say := "If breaks of less than half a second do not count, the longest lasted " + amount.Length(span(first)) + from(first)
	if after, _ := onset(s, first); after != "" && first.From != all[0].From {
		say += ", " + after
	}
	return []string{say}
}

// howLong says how often and how long outages were; the longest comes first.
func howLong(all []results.Downtime) string {
	longest := amount.Length(all[0].Length)
	switch {
	case len(all)+all[0].Unlisted == 1:
		return " for " + longest
	case all[0].UnlistedFor > all[0].Length: // one of those may be longer
		return inAll(all) + ", once for " + longest
	}
	return inAll(all) + ", " + longest + " at the longest"
}

// inAll counts several outages, with those that the same operations had as parts of wider ones.
func inAll(all []results.Downtime) string {
	return " " + often(len(all)+all[0].Unlisted) + ", for " + amount.Length(length(all)+all[0].UnlistedFor) + " in all"
}

// length returns how long the outages lasted together, in milliseconds.
func length(all []results.Downtime) (ms float64) {
	for _, d := range all {
		ms += d.Length
	}
	return ms
}

// whose says which operations were not answered: "Down", "Writes were down", "For c2 reads were down".
func whose(s results.Summary, d results.Downtime) string {
	say := down(d)
	if d.Kind != "" {
		say = kindOf(s, d.Kind) + " were " + say
	} else if d.Of != "" {
		say = "it was " + say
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
	if d.Of == "" && d.Kind == "" {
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

func down(d results.Downtime) string {
	if d.Possibly {
		return "possibly down"
	}
	return "down"
}

// Place returns the name of the client, the region or the member that the outage was of, a client's with its region:
// "london (c3)".
func Place(s results.Summary, d results.Downtime) string {
	if d.Scope == results.OfClient {
		for i := range s.Outages.Clients {
			if c := &s.Outages.Clients[i]; c.Name == d.Of {
				return c.Place()
			}
		}
	}
	return d.Of
}

// others says what became of the operations that had no outage, where others had one.
func others(s results.Summary, load []results.Downtime) string {
	scope := func(scope results.Scope, kind string) bool {
		return slices.ContainsFunc(load, func(d results.Downtime) bool { return d.Scope == scope && (d.Kind == "" || d.Kind == kind) })
	}
	if first := load[0]; first.Scope != results.OfAll && !scope(results.OfAll, "reads") && !scope(results.OfAll, "writes") {
		if g := s.Findings.Gap; g == nil || g.Unclear != "" {
			return "the longest gap of all clients together was " + amount.Length(s.Unavailability.LongestGap)
		}
		return "never down for all clients at once"
	} else if first.Scope == results.OfAll && first.Kind != readsAndWrites {
		for i, gap := range []*results.Gap{s.Outages.Reads, s.Outages.Writes} {
			kind := []string{"reads", "writes"}[i]
			named := slices.ContainsFunc(load, func(d results.Downtime) bool { return d.Scope == results.OfAll && d.Kind == kind })
			if gap != nil && gap.Length < min(goneFor, first.Length/2) && kind != s.Findings.Rare && !named {
				return kindOf(s, kind) + " had no outage"
			}
		}
	}
	return ""
}

// untilEnd returns a clause if the longest outage, which comes first, or the last one had not ended when the load did.
func untilEnd(all []results.Downtime) string {
	if all[0].Lasted {
		return ", until the load ended"
	}
	return stillDown(all)
}

func stillDown(all []results.Downtime) string {
	if slices.ContainsFunc(all, func(d results.Downtime) bool { return d.Lasted }) {
		return ", and still down when the load ended"
	}
	return ""
}

// halfServed reports whether the outage is of all operations, and about half of them were answered all the time from the
// first outage to the last: chance then decides how many there were, and how long.
func halfServed(s results.Summary, d results.Downtime) bool {
	share := s.Unavailability.Answered
	return d.Scope == results.OfAll && d.Kind == "" && share != nil && *share >= 0.4 && *share <= 0.65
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
	if g.Strike != nil {
		say += " after " + what(&s, *g.Strike)
	}
	say += ": the longest gap was " + amount.Length(g.Length)
	return say + map[results.Unclear]string{
		results.UnclearEnd:   ", and service had not come back when the load ended",
		results.UnclearRare:  ", and operations were too rare to tell",
		results.UnclearUsual: ", and there had been long ones before any fault",
	}[g.Unclear]
}

// Name returns whose the outage was, in a few words: "" for all clients together, else "writes", "c2", "writes of
// london (c3)" or "through n2".
func Name(s results.Summary, d results.Downtime) string {
	switch d.Kind = kindOf(s, d.Kind); {
	case d.Scope == results.OfMember:
		return strings.TrimSpace(d.Kind + " through " + d.Of)
	case d.Of == "":
		return d.Kind
	case d.Kind != "":
		return d.Kind + " of " + Place(s, d)
	}
	return Place(s, d)
}

// When returns when the outage was: "from 10.00 to 11.80 s".
func When(s results.Summary, d results.Downtime) string {
	say := fmt.Sprintf("from %.2f to %.2f s", d.From, d.To())
	if d.Lasted {
		say += ", when the load ended"
	}
	if say += unsure(d); d.Scope == results.OfMember {
		say += unseen(d)
	}
	switch rest := d.Length - d.KeptFor; {
	case d.Kept && (rest < goneFor || d.KeptFor == 0): // older summaries do not say for how long
		say += "; a fault kept it from serving"
	case d.Kept && d.After >= goneFor && rest-d.After < goneFor:
		say += fmt.Sprintf("; a fault kept it from serving until %.2f s", d.To()-d.After/1e3)
	case d.Unable >= goneFor && s.Outages.LocalReads:
		say += "; not running for " + amount.Length(d.Unable) + " of that"
	case d.Unable >= goneFor:
		say += "; not running or without a majority for " + amount.Length(d.Unable) + " of that"
	}
	if d.Unasked > 0 {
		say += "; at the end nobody asked it for " + amount.Length(d.Unasked)
	}
	return say
}

// None returns what is said in place of a longest outage where clients had none, and the longest gap.
func None(s results.Summary) (say string, gap float64) {
	if g := s.Findings.Gap; g != nil {
		return s.Findings.NoOutage(), g.Length
	}
	return s.Findings.NoOutage(), s.Unavailability.LongestGap
}
