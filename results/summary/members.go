package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// members returns clauses on the outages of single members, beside those of the load.
func members(s results.Summary, load []results.Downtime) []string {
	if several(s) {
		return []string{allMembers(s), oneKind(s), lateReturn(s, load)}
	}
	return []string{throughMember(s, load), oneKind(s), lateReturn(s, load)}
}

// wholly reports whether the outage is that of a member as a whole, and not of its reads or writes beside that.
func wholly(s results.Summary, d results.Downtime) bool {
	return d.Scope == results.OfMember && (d.Kind == "" || s.Outages.LocalReads)
}

// oneKind names the longest outage of a member's reads, or its writes, that goes beyond those of the member as a whole.
func oneKind(s results.Summary) string {
	for _, d := range s.Findings.Outages {
		if d.Scope == results.OfMember && !wholly(s, d) && (d.Length >= slightFor || !several(s)) {
			say := subject(s, d) + " for " + amount.Length(d.Length) + from(d) + untilEnd([]results.Downtime{d})
			if all := alike(s.Findings.Outages, d); len(all) > 1 {
				say += ", and for at least " + amount.Length(length(all)) + " in all"
			}
			return say
		}
	}
	return ""
}

// several reports whether more than one fault acted.
func several(s results.Summary) bool { return len(Acted(s)) > 1 }

// unprobed reports whether only operations under locks asked the members. A simulated run has no prober.
func unprobed(s results.Summary) bool {
	return s.Findings.LockWait > 0 && s.Links.Backend == results.Simulated
}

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
		if m.Brief > 0 && m.Length+m.Possibly-m.Brief < 1 {
			slow = append(slow, m.Member+" was slow, with "+amount.Length(m.Brief)+" in waits of less than a second")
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
	if unprobed(s) {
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
	if least := all[len(all)-1]; least.Length < s.Unavailability.Down-100 && !unprobed(s) {
		say += " (a member that answers some operations, or is not asked, may count as down for less than the service)"
	}
	return say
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
			return say
		}
	}
	return ""
}

// missedThrough returns a clause on the member that the only fault kept from serving while clients went on asking it.
// member is the one through which most operations missed the SLO, if there is one.
func missedThrough(s results.Summary, member string) string {
	i := slices.IndexFunc(s.Findings.Outages, func(d results.Downtime) bool {
		asked := member == "" && d.Strike != nil &&
			(s.Strikes[*d.Strike].Stops() == nil || s.Findings.Degraded.FailedDuring > 0)
		return wholly(s, d) && (d.Of == member || asked) && !d.Possibly
	})
	if i < 0 || several(s) || !s.Findings.Outages[i].Kept { // else another clause names it
		return ""
	}
	all := alike(s.Findings.Outages, s.Findings.Outages[i])
	if member == "" {
		return "; " + subject(s, all[0]) + howLong(all)
	}
	return "; most that missed it went through " + member + ", where " +
		subject(s, results.Downtime{Kind: all[0].Kind}) + howLong(all)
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
	case !late || several(s) && (last.Lasted || unprobed(s)): // see allMembers
		return ""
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
