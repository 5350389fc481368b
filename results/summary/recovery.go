package summary

import (
	"fmt"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
)

// RecoveryWords says how long service took to come back from the i-th strike, and whether it did so only
// after the heal; "" where that was not measured.
func RecoveryWords(s results.Summary, i int) string {
	u := s.Unavailability
	if i >= len(u.Recoveries) || u.Recoveries[i].Took == nil {
		return ""
	}
	back, end := u.Recoveries[i], s.Strikes[i].Did.Undone()
	if s.Strikes[i].Marked { // reckon does not know that it was healed
		end = "marked as over"
	}
	if d := s.Findings.Away(); d != nil && s.Findings.Served != "" && d.Scope == results.OfAll && d.Kind != "" &&
		!s.Outages.LocalReads && d.Strike != nil && (*d.Strike == i || slices.Contains(d.Others, i)) {
		return ofKind(s, i, *d)
	}
	if back.Kind == results.RecoveredNoOutage {
		return unharmed(s, i)
	}
	say := amount.Length(*back.Took)
	at := slices.IndexFunc(s.Findings.Outages, func(d results.Downtime) bool {
		return d.Scope == results.OfAll && d.From == back.Gap[0] && math.Abs(d.To()-back.Gap[1]) < 1e-3
	})
	again, shared, amid := "", false, false
	if at >= 0 {
		d := s.Findings.Outages[at]
		if to := unbroken(s, d); to > d.To() {
			again = fmt.Sprintf("; down again within half a second, until %.2f s", to)
		}
		if !crowded(d) && !d.Heal && several(s) {
			again = already(d) + again
		}
		if shared, amid = crowded(d), d.Amid || d.Heal && crowded(d); d.Strike != nil && *d.Strike != i && over(s.Strikes[i], d) {
			return fmt.Sprintf("not measured; it had ended before the outage from %.2f s on", d.From)
		}
	}
	switch {
	case shared && back.Prolonged && back.Kind != results.NotRecovered:
		return fmt.Sprintf("not measured alone; it came %s before the end of the outage from %.2f to %.2f s%s",
			amount.Length(1e3*(back.Gap[1]-*s.Strikes[i].Acted)), back.Gap[0], back.Gap[1], again)
	case amid && back.Kind != results.NotRecovered: // no fault stands out, so none has the time to itself
		return fmt.Sprintf("not measured alone; it shares the outage from %.2f to %.2f s with other faults%s",
			back.Gap[0], back.Gap[1], again)
	case shared && back.Kind != results.NotRecovered: // so this fault need not be what began it, nor its end what helped
		return fmt.Sprintf("%s, to the end of the outage from %.2f to %.2f s, shared with other faults%s", say, back.Gap[0], back.Gap[1], again)
	case back.Kind == results.NotRecovered && *back.Took > 1e3*(back.Gap[1]-back.Gap[0])+goneFor &&
		*s.Strikes[i].Acted+*back.Took/1e3 < back.Gap[0]: // that is the time of an earlier outage
		return fmt.Sprintf("%s at first, and down again from %.2f s until the load ended", say, back.Gap[0])
	case back.Kind == results.NotRecovered:
		say = "more than " + say + ", as the load ended before"
		if shared {
			return say + "; shared with other faults"
		}
	case back.Kind == results.RecoveredAfterHeal && back.AfterHeal != nil:
		say += ", " + amount.Length(*back.AfterHeal) + " after it was " + end
	case back.Kind == results.RecoveredFromHeal:
		if late := longAfter(*s.Strikes[i].Healed, back.Gap[0], *u.Usual); late > 0 {
			return say + ", in an outage that began " + amount.Length(late) + " after the fault had ended"
		}
		return say + " from when it was " + end
	}
	if late := longAfter(*s.Strikes[i].Struck, back.Gap[0], *u.Usual); late > 0 && back.Kind != results.NotRecovered {
		say += ", in an outage that began " + amount.Length(late) + " after the fault"
	}
	if back.Prolonged && back.Gap[0] < *s.Strikes[i].Acted {
		say += " (the outage had begun before)"
	} else if back.Prolonged {
		say += " (the outage is that of another fault)"
	}
	return say + again
}

// ofKind is RecoveryWords for a strike in an outage of reads alone, or of writes, while the other kind was served.
func ofKind(s results.Summary, i int, d results.Downtime) string {
	kind, k := kindOf(s, d.Kind), s.Strikes[i]
	switch say := amount.Length(d.Length) + " for " + kind; {
	case *d.Strike != i || d.Amid:
		return fmt.Sprintf("not measured alone; it shares the outage of %s from %.2f to %.2f s", kind, d.From, d.To())
	case d.Lasted:
		return "more than " + say + ", as the load ended before"
	case k.Healed != nil && *k.Healed-results.JustThen < d.To():
		return say + ", which came back only with the fault's end"
	default:
		return say
	}
}

// unharmed says what is known of the i-th strike, after which all clients together had no outage until the next.
func unharmed(s results.Summary, i int) string {
	u, k := s.Unavailability, s.Strikes[i]
	for _, at := range s.Findings.Unfelt {
		if at[0] < *k.Acted+2*results.JustThen && *k.Acted < at[1] {
			return fmt.Sprintf("not measured; there was no leader or no majority from %.2f to %.2f s", at[0], at[1])
		}
	}
	if from, overlaps := overlapped(s, i); overlaps {
		return fmt.Sprintf("not measured alone; it shares the outage from %.2f s on with other faults", from)
	}
	gap := u.Recoveries[i].Gap
	say, longest := "no outage", 1e3*(gap[1]-gap[0])
	if longest >= goneFor || gap[1] >= s.LoadEnd && 3*longest >= *u.Usual || unclear(s) { // as the answer has it
		say = "no clear outage"
	}
	own := slices.ContainsFunc(s.Findings.Outages, func(d results.Downtime) bool {
		return d.Scope != results.OfMember && !d.Possibly && d.Strike != nil && *d.Strike == i
	})
	if away := s.Findings.Away(); own || away != nil && (away.Scope != results.OfAll || s.Findings.Gap != nil) { // of a part
		say += " of all operations together"
	} else if slices.ContainsFunc(s.Outages.Members, func(m results.Part) bool { return under(k, m.Outages) }) {
		say += " of all clients"
	}
	next := math.Inf(1)
	for _, j := range Acted(s) {
		if at := *s.Strikes[j].Acted; at > *k.Acted {
			next = min(next, at)
		}
	}
	if next-*k.Acted < 0.05 {
		return "not measured alone; it came together with another fault"
	} else if k.Healed != nil && next < *k.Healed {
		say += " until the next fault, " + amount.Length(1e3*(next-*k.Acted)) + " later"
	}
	return say + "; the longest gap was " + amount.Length(longest)
}

// under reports whether the strike was in force in one of the spans.
func under(k results.Strike, spans [][2]float64) bool {
	return slices.ContainsFunc(spans, func(at [2]float64) bool { return *k.Acted < at[1] && (k.Healed == nil || at[0] < *k.Healed) })
}

// overlapped returns when the first outage of all clients began that overlaps the i-th strike and others.
func overlapped(s results.Summary, i int) (from float64, so bool) {
	for _, d := range s.Findings.Outages {
		its := slices.Contains(d.Others, i) && !over(s.Strikes[i], d) || crowded(d) && *d.Strike == i
		if d.Scope == results.OfAll && !d.Possibly && its && (!so || d.From < from) {
			from, so = d.From, true
		}
	}
	return from, so
}

// longAfter returns how long after its cause, a fault or its end, an outage began, in milliseconds, if that is longer
// than an outage is at least: then there was service in between. Else it returns 0.
func longAfter(cause, begin, shortest float64) float64 {
	if late := 1e3 * (begin - cause); late > shortest {
		return late
	}
	return 0
}

// unclear reports whether an outage may have passed unseen.
func unclear(s results.Summary) bool {
	g := s.Findings.Gap
	return g != nil && (g.Unclear == results.UnclearRare || g.Unclear == results.UnclearNone)
}

// StillHeld returns the strike that kept all members stopped which the i-th had stopped, when that ended.
func StillHeld(s results.Summary, i int) (by int, held bool) {
	k := s.Strikes[i]
	if k.Stops() == nil || k.Healed == nil {
		return 0, false
	}
	for _, j := range Acted(s) {
		other := s.Strikes[j]
		if j == i || *other.Acted > *k.Healed {
			continue
		}
		free := func(m string) bool { return !slices.Contains(other.Stops(), m) }
		longer := other.Healed == nil || *other.Healed > *k.Healed+results.JustThen
		if longer && other.Stops() != nil && !slices.ContainsFunc(k.Stops(), free) && other.Did.Undone() == k.Did.Undone() {
			return j, true
		}
	}
	return 0, false
}

// ServedAgain returns when members were seen to serve after the heal of the i-th strike, without those that the load
// shows to have served before it. A stray answer, after which the member is down again at once, does not count.
func ServedAgain(s results.Summary, i int) (all []results.ServedAgain) {
	k := s.Strikes[i]
	if _, held := StillHeld(s, i); held {
		return nil
	}
	for _, m := range k.Served {
		at := slices.IndexFunc(s.Outages.Members, func(p results.Part) bool { return p.Name == m.Member })
		if at < 0 || k.Healed == nil || s.Kubernetes != nil {
			all = append(all, m)
			continue
		}
		p := s.Outages.Members[at]
		down := slices.Contains(k.Stops(), m.Member) ||
			slices.ContainsFunc(slices.Concat(p.Outages, p.Possible), func(o [2]float64) bool { return o[0] < m.At && *k.Healed <= o[1] })
		struck := slices.ContainsFunc(Acted(s), func(j int) bool { // again, so that the answer was no stray one
			return *k.Healed < *s.Strikes[j].Acted && math.Abs(*s.Strikes[j].Acted-m.At) < results.JustThen
		})
		m.After = min(m.After, max(0, m.At-*k.Healed)) // a heal of several steps counts from its last
		for _, o := range p.Outages {
			if o[0] < m.At+0.05 && m.At+0.05 < o[1] && !struck {
				m.At, m.After, down = o[1], m.After+o[1]-m.At, down && o[1] < s.LoadEnd
			}
		}
		if down {
			all = append(all, m)
		}
	}
	return all
}
