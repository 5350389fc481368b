package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/numbers"
)

// members returns clauses on the outages of single members, beside those of the load.
func members(s results.Summary, load []results.Downtime) []string {
	if several(s) {
		return []string{allMembers(s), oneKind(s), lateReturn(s, load)}
	}
	return []string{throughMember(s, load), oneKind(s), lateReturn(s, load), keptMembers(s, load)}
}

// wholly reports whether the outage is that of a member as a whole, and not of its reads or writes beside that.
func wholly(s results.Summary, d results.Downtime) bool {
	return d.Scope == results.OfMember && (d.Kind == "" || s.Outages.LocalReads)
}

// oneKind names the reads of a member, or its writes, that were down the longest beyond the member as a whole, and the
// other members that fared about as badly.
func oneKind(s results.Summary) string {
	var each [][]results.Downtime
	for _, d := range s.Findings.Outages {
		if all := alike(s.Findings.Outages, d); d.Scope == results.OfMember && !wholly(s, d) && all[0].From == d.From {
			each = append(each, all)
		}
	}
	slices.SortStableFunc(each, func(a, b []results.Downtime) int { return cmp.Compare(total(b), total(a)) })
	if each == nil || several(s) && length(each[0]) < slightFor {
		return ""
	}
	say := ofOneKind(s, each[0])
	for _, all := range each[1:min(len(each), mostMembers)] {
		if peers(all[0], each[0][0]) && total(all) >= results.AsGood*total(each[0]) {
			say += ", and through " + all[0].Of + " for " + amount.Length(total(all)) + " in all"
		}
	}
	return say
}

// ofOneKind returns a clause on the downtime of one member for one kind of operation, reads or writes.
func ofOneKind(s results.Summary, all []results.Downtime) string {
	d := all[0]
	say, once := subject(s, d), amount.Length(d.Length)+from(d)+unsure(s, d)+untilEnd(all)
	brief := slices.DeleteFunc(slices.Clone(all), func(d results.Downtime) bool { return d.Length >= 1000 })
	switch {
	case d.Kind == "reads" && s.Outages.Reads == nil && s.Outages.Writes != nil:
		return say + " for at least " + once + " (only the prober read, and it pauses while writes are answered)"
	case total(all) < d.Length+goneFor/5:
		return say + " for " + once
	case d.Length < 1000:
		return say + " or slow for " + amount.Length(total(all)) + " in all"
	case length(brief) >= 1000:
		say += " or slow"
	}
	return say + " for " + amount.Length(total(all)) + " in all, including " + once
}

// several reports whether more than one fault acted.
func several(s results.Summary) bool { return len(Acted(s)) > 1 }

// mostMembers is how many members a clause names.
const mostMembers = 5

// allMembers says how long each member was down. Under several faults, no one outage would do.
func allMembers(s results.Summary) string {
	all := slices.DeleteFunc(slices.Clone(s.Findings.Members), func(m results.MemberDown) bool {
		// It was only possibly down, for reads that it took over from a member on which they had hung.
		return m.Length == 0 && m.Lacked == "" && slices.ContainsFunc(s.Findings.Outages, func(d results.Downtime) bool {
			return d.Probed != nil && d.Probed.Always && slices.Contains(d.Probed.Members, m.Member)
		})
	})
	verb := " was down"
	apart := s.Outages.LocalReads && slices.ContainsFunc(all, func(m results.MemberDown) bool {
		return m.Reads < max(results.AsGood*m.Length, m.Length-goneFor) || m.Possibly >= goneFor // which is of writes
	})
	if apart {
		verb = " took no writes"
	}
	var each, slow, reads, lasted, maybe, lacked []string
	for i, m := range all {
		if m.Lasted {
			lasted = append(lasted, m.Member)
		} else if m.Lacked != "" {
			lacked = append(lacked, m.Member+" still answered no "+kindOf(s, m.Lacked))
		} else if m.PossiblyLasted {
			maybe = append(maybe, m.Member)
		}
		if i >= mostMembers {
			continue
		}
		if onlySlow(m) {
			slow = append(slow, m.Member+slowFor(m))
		} else if m.Length+m.Possibly > 0 {
			each, verb = append(each, m.Member+verb+" for "+between(m)), ""
		}
		if apart && m.Reads > 0 {
			reads = append(reads, m.Member+map[bool]string{true: " answered no reads"}[reads == nil]+" for "+
				map[bool]string{true: "at least "}[m.Possibly >= goneFor]+amount.Length(m.Reads))
		}
	}
	if len(all) == 0 {
		return ""
	} else if len(all) > mostMembers {
		each = append(each, fmt.Sprintf("%d more for less", len(all)-mostMembers))
	}
	said := append([]string{list(each, ""), list(reads, "")}, slow...)
	said = slices.DeleteFunc(said, func(s string) bool { return s == "" })
	say := "in all, " + strings.Join(said, "; ")
	if numbers.Unprobed(s) {
		say = "a load of locks shows too little of single members to say how long each was down in all"
		lacked, maybe = nil, nil
	}
	if slices.SortFunc(lasted, link.CompareHosts); len(lasted) > 0 {
		lacked = slices.Insert(lacked, 0, list(lasted, "")+be(len(lasted))+"still down")
	}
	if slices.SortFunc(maybe, link.CompareHosts); len(maybe) > 0 {
		lacked = append(lacked, list(maybe, "")+be(len(maybe))+"possibly still down")
	}
	if len(lacked) > 0 {
		say += "; " + clauses(lacked) + " when the load ended"
	}
	if least := all[len(all)-1]; least.Length < s.Unavailability.Down-goneFor/2 && !numbers.Unprobed(s) {
		say += " (a member that answers some operations, or is not asked, may count as down for less than the service)"
	}
	return say
}

// onlySlow reports whether all the member's outages were waits of less than a second.
func onlySlow(m results.MemberDown) bool { return m.Brief > 0 && m.Length+m.Possibly-m.Brief < 1 }

func slowFor(m results.MemberDown) string {
	return " was slow, with " + amount.Length(m.Brief) + " in waits of less than a second"
}

// between says how long the member was down, and how much less or more that may have been.
func between(m results.MemberDown) string {
	most := amount.Length(m.Length + m.Possibly)
	var may []string
	if m.Brief > 0 {
		may = append(may, amount.Length(m.Brief)+" of that in waits of less than a second")
	}
	if m.Unasked > 0 {
		may = append(may, "nobody asked it for "+amount.Length(m.Unasked)+" of that")
	}
	if m.Possibly >= goneFor {
		may = append(may, "possibly "+most)
	}
	switch {
	case m.Length == 0:
		return "possibly " + most
	case len(may) > 0:
		return amount.Length(m.Length) + " (" + strings.Join(may, "; ") + ")"
	}
	return amount.Length(m.Length)
}

// throughMember names the member that was away for longer than any part of the load, though no fault kept it from
// serving for most of that.
func throughMember(s results.Summary, load []results.Downtime) string {
	for _, d := range s.Findings.Outages {
		longer := len(load) == 0 || d.Length >= load[0].Length/results.AsGood+goneFor
		if wholly(s, d) && !d.Kept && !d.Possibly && longer {
			if i := slices.IndexFunc(s.Findings.Members, func(m results.MemberDown) bool { return m.Member == d.Of }); i >= 0 {
				if m := s.Findings.Members[i]; onlySlow(m) {
					return "through " + m.Member + " it" + slowFor(m)
				}
			}
			why := cause(s, d)
			onlyFault := d.Strike != nil && d.Defragmenting == ""
			if onlyFault || len(load) > 0 && why == cause(s, load[0]) {
				why = "" // it has been said
			}
			all := slices.DeleteFunc(alike(s.Findings.Outages, d), func(d results.Downtime) bool { return d.Kept })
			if len(all)+d.Unlisted > 1 && why != "" {
				why = "," + why
			}
			say := lower(whose(s, d)) + howLong(all) + unasked(d) + unseen(s, d) + why + untilEnd(all)
			if kept := length(alike(s.Findings.Outages, d)) - length(all); kept >= goneFor {
				say += ", and for " + amount.Length(kept) + " more when a fault kept it away"
			}
			return say + likewise(s, d)
		}
	}
	return ""
}

// likewise returns a clause on the other members that had much the same outage.
func likewise(s results.Summary, d results.Downtime) (say string) {
	for _, o := range s.Findings.Outages {
		if peers(o, d) && !o.Kept && results.Overlap(o.Span(), d.Span()) >= 0.75*d.Length {
			say += ", and through " + o.Of + " for " + amount.Length(o.Length)
		}
	}
	return say
}

// keptAway returns the outages of the member if the only fault kept it from serving in the longest; else nil.
func keptAway(s results.Summary, member string) []results.Downtime {
	i := slices.IndexFunc(s.Findings.Outages, func(d results.Downtime) bool {
		return wholly(s, d) && !d.Possibly && d.Of == member
	})
	if i < 0 || several(s) || !s.Findings.Outages[i].Kept { // else another clause names it
		return nil
	}
	return alike(s.Findings.Outages, s.Findings.Outages[i])
}

// keptMembers returns a clause on the downtime of each member that the run's single fault took out of service. It
// omits members that lateReturn or missedThrough report.
func keptMembers(s results.Summary, load []results.Downtime) string {
	var say []string
	last, late := lastBack(s, load)
	for _, m := range s.Findings.Members {
		all := keptAway(s, m.Member)
		missed := s.Findings.Degraded != nil && s.Findings.Degraded.Missed == m.Member
		if all != nil && !missed && !(late && last.Of == m.Member) && len(say) < mostMembers {
			say = append(say, subject(s, all[0])+howLong(all)+untilEnd(all))
		}
	}
	if say == nil {
		return ""
	}
	return clauses(say)
}

// missedThrough returns a clause on the member through which most operations missed the SLO, if the only fault kept it
// from serving.
func missedThrough(s results.Summary, member string) string {
	all := keptAway(s, member)
	if all == nil {
		return ""
	}
	say := "; most that missed it went through " + member
	if last, late := lastBack(s, ofLoad(s)); late && last.Of == member && len(all) == 1 { // lateReturn has its length
		return say
	}
	if all[0].Kind == "" {
		return say + ", which was down" + howLong(all)
	}
	return say + ", where " + subject(s, results.Downtime{Kind: all[0].Kind}) + howLong(all)
}

// slowReturn is from how many milliseconds on it is worth a word that a member stayed down after its fault; a third
// of that, if it was still down when the load ended.
const slowReturn = 3000

// lastBack returns the outage of the member that stayed down the longest after its fault had ended, while clients were
// served; false where none did for long.
func lastBack(s results.Summary, load []results.Downtime) (last results.Downtime, late bool) {
	for _, d := range s.Findings.Outages {
		alone := !slices.ContainsFunc(load, func(w results.Downtime) bool {
			return w.Scope == results.OfAll && w.From < d.To() && d.To() < w.To()+map[bool]float64{false: goneFor / 1e3, true: slowReturn / 1e3}[crowded(d)]
		})
		if alone && wholly(s, d) && !d.Possibly && d.After > last.After {
			last = d
		}
	}
	return last, last.After >= slowReturn || last.Lasted && last.After >= slowReturn/3
}

// lateReturn names that member.
func lateReturn(s results.Summary, load []results.Downtime) string {
	last, late := lastBack(s, load)
	switch {
	case !late || several(s) && (last.Lasted && last.After < slowReturn || numbers.Unprobed(s)): // see allMembers
		return ""
	case several(s) && last.Lasted:
		return "member " + last.Of + " was not back " + amount.Length(last.After) + " after its last fault had ended" + unasked(last)
	case several(s):
		return fmt.Sprintf("only at %.1f s did %s %s again, %s after its last fault had ended", last.To(), last.Of,
			map[bool]string{false: "serve", true: "take writes"}[last.Kind == "writes"], amount.Length(last.After)) + unasked(last)
	}
	when := ", until "
	if last.Lasted {
		when = ", until the load ended, "
	}
	return lower(whose(s, last)) + " for " + amount.Length(last.Length) + when +
		amount.Length(last.After) + " after its fault had ended" + unasked(last)
}

// unasked returns a clause if the member may have served sooner than it was seen to.
func unasked(d results.Downtime) string {
	if d.Unasked == 0 {
		return ""
	}
	return " (or up to " + amount.Length(d.Unasked) + " less, in which nobody asked it)"
}

// unseen returns a clause if the member may have been down for longer than it was seen to be.
func unseen(s results.Summary, d results.Downtime) string {
	if d.Unseen < goneFor {
		return ""
	}
	only := map[bool]string{true: " for writes"}[s.Outages.LocalReads && d.Kind == ""]
	return " (or up to " + amount.Length(d.Unseen) + " more" + only + ", from its last answer to its next)"
}
