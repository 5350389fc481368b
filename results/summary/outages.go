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
	load := ofLoad(s)
	head, more := []string{""}, []string(nil)
	if len(load) == 0 {
		head[0], more = noOutage(s), []string{unfelt(s, nil)}
	} else {
		head = longest(s, alike(load, load[0]))
		head = append(head, evidence(s)...)
		more = slices.Concat([]string{unfelt(s, alike(load, load[0])), possibly(s, load)}, otherParts(s, load), []string{others(s, load)})
	}
	more = append(more, cutOff(s, load), withWaits(s), short(s))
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

// evidence returns sentences on what shows that the store was down for less than the load's longest outage, or for longer.
// They have no full stops yet.
func evidence(s results.Summary) (say []string) {
	for _, d := range s.Findings.Outages {
		if d.Probed != nil {
			say = append(say, probed(s, d))
		}
		if at := d.Unwritten; at != nil {
			say = append(say, fmt.Sprintf("No write was acknowledged for %s from %.1f s on; keep-alives, which need no log, "+
				"were answered for a part of that", amount.Length(1e3*(at[1]-at[0])), at[0]))
		}
	}
	return say
}

// probed says which members answered the prober in the outage, and where callers may have hung meanwhile.
func probed(s results.Summary, d results.Downtime) string {
	p, how, when := d.Probed, "sooner than the load shows", "in time, the first at %.1f s"
	if p.Always {
		how, when = "while the load was stuck", "whenever it asked, first at %.1f s"
	}
	who, hung := "The store", s.Load.InFlight > 0 || s.Findings.LockWait > 0
	var down []string
	for _, m := range s.Outages.Members {
		if hung && !slices.Contains(p.Members, m.Name) && 2*results.Overlap(d.Span(), m.Outages...) > d.Length {
			down = append(down, m.Name)
		}
	}
	failed := slices.DeleteFunc(slices.Clone(p.Failed), func(m string) bool { return slices.Contains(down, m) })
	if when = fmt.Sprintf(when, p.From); len(failed) > 0 {
		who, when = "Some members", when+", and "+list(failed, "")+" left it unanswered"
	}
	say := fmt.Sprintf("%s served reads %s: in the outage from %.1f to %.1f s, %s answered the prober %s",
		who, how, d.From, d.To(), list(p.Members, ""), when)
	switch were := be(len(down)) + "down"; {
	case s.Findings.LockWait > 0 && down != nil:
		say += "; an operation under a lock is several requests, of which any may go to " +
			list(down, "") + ", which" + were
	case s.Findings.LockWait == 0 && down != nil:
		say += "; the callers waited for requests that hung, and " + list(down, "") + were
	case s.Findings.LockWait == 0 && hung:
		say += "; the callers waited for requests that hung"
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
	say += howLongFrom(all) + untilEnd(all)
	if faults := Faults(s, all[0]); faults != "" {
		say += " (" + faults + ")"
	}
	return say
}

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
		return "outside the outages there was no leader or no majority for " + when +
			"; with them that makes " + amount.Length(down+ms)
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

// short returns a clause on the gaps that fell short of outages.
func short(s results.Summary) string {
	all := s.Findings.Short
	if len(all) == 0 {
		return ""
	}
	g, sum := all[0], 0.0
	say := fmt.Sprintf("for %s from %.1f s on, only %s of the %s were answered in that time", amount.Length(g.Length()), g.At[0],
		amount.Share(g.Answered), cmp.Or(g.Kind, "operations"))
	if g.Lost > 0 {
		say += ", and " + amount.Share(g.Lost) + " never were"
	}
	var down []string
	for _, d := range s.Findings.Outages {
		if part := d.Scope == results.OfClient || d.Scope == results.OfRegion; part && !d.Possibly && within(d, g) {
			down = append(down, subject(s, d)+" for "+amount.Length(d.Length)+from(d))
		}
	}
	switch {
	case len(down) > 3:
		say += fmt.Sprintf("; %s, %s, and there were %d more such outages", down[0], down[1], len(down)-2)
	case len(down) > 0:
		say += "; " + clauses(down)
	case g.Lost >= manyLost:
		say += "; that is just short of an outage"
	default:
		say += "; that counts as slow, not down"
	}
	for _, x := range all {
		if x.Kind == g.Kind {
			sum += x.Length()
		}
	}
	if sum > g.Length() {
		say += " (" + amount.Length(sum) + " of such gaps in all)"
	}
	return say
}

// others says what became of the operations that had no outage, where others had one.
func others(s results.Summary, load []results.Downtime) string {
	ofAll := func(d results.Downtime) bool { return d.Scope == results.OfAll }
	if first := load[0]; !slices.ContainsFunc(load, ofAll) {
		if g := s.Findings.Gap; g == nil || g.Unclear != "" {
			return "the longest gap of all clients together was " + amount.Length(s.Unavailability.LongestGap)
		}
		return "never down for all clients at once"
	} else if kind := s.Findings.Served; kind != "" && first.Scope == results.OfAll {
		say, other, g := kindOf(s, kind)+" had no outage", "writes", s.Outages.Writes
		if kind == other {
			other, g = "reads", s.Outages.Reads
		}
		if first.Kind == "" && g != nil && g.Outage() { // which is a part of that of all operations, and not listed
			say = kindOf(s, other) + " were down for " + amount.Length(g.Down) + ", and " + say
		}
		return say
	}
	return ""
}

// noOutage says that nothing was long enough to be an outage, or why nobody can tell.
func noOutage(s results.Summary) string {
	g := s.Findings.Gap
	if g == nil || g.Unclear == results.UnclearNone {
		return "No operation was acknowledged"
	}
	if g.Unclear == results.UnclearLeader {
		say := "Possibly down for " + amount.Length(g.Length)
		if g.Strike != nil {
			say += " after " + what(&s, *g.Strike)
		}
		return say + ", which is too short for this load to be sure"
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
	} else if words := faultWords(s); len(words) == 2 && len(Acted(s)) == 2 {
		say += " under " + numbered(s, results.Downtime{}, Acted(s))
	} else if several(s) && len(words) <= mostNamed {
		say += " under " + list(words, "")
	}
	say += ": the longest gap was " + amount.Length(g.Length)
	return say + map[results.Unclear]string{
		results.UnclearEnd:   ", and service had not come back when the load ended",
		results.UnclearRare:  ", and operations were too rare to tell",
		results.UnclearUsual: ", and gaps a third as long had occurred before any fault",
	}[g.Unclear]
}
