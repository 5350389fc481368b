package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
)

// longest returns the sentences on the outages of some operations, of which the longest comes first: "Down for 1.80 s
// after n1 was killed". They have no full stops yet.
func longest(s results.Summary, all []results.Downtime) []string {
	d := all[0]
	switch {
	case halfServed(s, d):
		return []string{half(s, all)}
	case len(all)+d.Unlisted == 1:
		return append([]string{whose(s, d) + qualified(s, all) + cause(s, d) + untilEnd(all) + afterHeal(s, d)}, circumstances(s, d)...)
	case plainly(s, all):
		return slices.Concat([]string{whose(s, d) + lasting(s, all)}, chained(s, all), misdirected(s, all))
	}
	about := amount.Length(d.Length)
	if but := caveat(s, d); but != "" {
		about += "; " + but
	}
	say := fmt.Sprintf("The longest (%s) began at %.1f s", about, d.From)
	if after, _ := onset(s, d); early(s, d) {
		say += ", with operations that were due just before " + what(&s, *d.Strike)
	} else if after != "" {
		say += ", " + after
	}
	if d.Lasted {
		say += ", and lasted until the load ended"
	}
	more := slices.Concat(circumstances(s, d), surest(s, all), chained(s, all), misdirected(s, all[1:]))
	return append([]string{whose(s, d) + inAll(all) + certain(all) + stillDown(all[1:]), say}, more...)
}

// certain returns a clause on how much of the outages' total is certain, if the load paused in some.
func certain(all []results.Downtime) string {
	idle := 0.0
	for _, d := range all {
		idle += d.Idle
	}
	if idle == 0 {
		return ""
	}
	return " (" + amount.Length(total(all)-idle) + " of that is certain)"
}

// surest returns a sentence on the outage that is the longest without the pauses of the load, unless that is the first.
func surest(s results.Summary, all []results.Downtime) []string {
	d := slices.MaxFunc(all, func(a, b results.Downtime) int { return cmp.Compare(a.Length-a.Idle, b.Length-b.Idle) })
	if d.From == all[0].From {
		return nil
	}
	say := "The longest that is certain lasted " + amount.Length(d.Length-d.Idle) + from(d)
	if faults := Faults(s, d); faults != "" {
		say += " (" + faults + ")"
	}
	return []string{say}
}

// misdirected returns a sentence on the first of the outages that may come of where clients sent their operations, unless
// it is a slight one among overlapping faults.
func misdirected(s results.Summary, all []results.Downtime) []string {
	for _, d := range all {
		if d.Through != "" && (d.Length >= slightFor || !crowded(d)) {
			return []string{"In the outage of " + amount.Length(d.Length) + from(d) + ", " + sentTo(s, d)}
		}
	}
	return nil
}

// plainly reports whether one clause can say after what all the outages began: no other faults overlap them, and they are
// two, or have one cause.
func plainly(s results.Summary, all []results.Downtime) bool {
	mixed := func(d results.Downtime) bool { return crowded(d) || len(d.Already) > 0 && several(s) }
	if slices.ContainsFunc(all, mixed) || all[0].Unlisted > 0 && several(s) {
		return false
	}
	return oneCause(all) || len(all)+all[0].Unlisted == 2
}

func oneCause(all []results.Downtime) bool {
	return !slices.ContainsFunc(all, func(d results.Downtime) bool { return !sameCause(d, all[0]) })
}

// lasting says how long outages lasted, and after what: " for 1.80 s after n1 was killed".
func lasting(s results.Summary, all []results.Downtime) string {
	d, say := all[0], qualified(s, all)
	switch {
	case plainly(s, all) && !oneCause(all):
		each := func(d results.Downtime) string {
			only := []results.Downtime{d}
			return qualified(s, only) + cause(s, d) + untilEnd(only) + afterHeal(s, d)
		}
		return inAll(all) + ":" + each(d) + ", and" + each(all[1])
	case len(all)+d.Unlisted > 1 && !oneCause(all):
		say += ", which was" + cause(s, d)
	case d.Late > 0 && earliest(all).From < d.From:
		say += " (" + strings.TrimSpace(from(d)) + "), the first" + cause(s, earliest(all))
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

func earliest(all []results.Downtime) results.Downtime {
	return slices.MinFunc(all, func(a, b results.Downtime) int { return cmp.Compare(a.From, b.From) })
}

// half says that about half of the operations were answered from the first outage to the last.
func half(s results.Summary, all []results.Downtime) string {
	u := s.Unavailability
	d, last := earliest(all), u.Outages[len(u.Outages)-1]
	d.Length, d.Lasted = 1e3*(last.At[1]-d.From), last.Lasted
	say := fmt.Sprintf("For %s only %s of the operations were answered,", amount.Length(d.Length), amount.Share(*u.Answered))
	return say + cause(s, d) + untilEnd([]results.Downtime{d})
}

// halfServed reports whether the outage is of all operations, and about half of them were answered all the time from the
// first outage to the last: chance then decides how many there were, and how long.
func halfServed(s results.Summary, d results.Downtime) bool {
	share := s.Unavailability.Answered
	return d.Scope == results.OfAll && d.Kind == "" && share != nil && *share >= 0.4 && *share <= 0.65
}

// qualified is howLong, and says how much of the longest outage is not certain.
func qualified(s results.Summary, all []results.Downtime) string {
	return howLong(all) + unsure(s, all[0])
}

// unsure returns the outage's caveat in parentheses, if it has one.
func unsure(s results.Summary, d results.Downtime) string {
	if say := caveat(s, d); say != "" {
		return " (" + say + ")"
	}
	return ""
}

// caveat returns a clause if the load paused in or before the outage, or if a good part of it was answered.
func caveat(s results.Summary, d results.Downtime) string {
	var say []string
	if d.Unseen > 0 && d.Scope != results.OfMember {
		say = append(say, "the "+amount.Length(d.Unseen)+" before")
	}
	if d.Idle > 0 && d.Possibly {
		say = append(say, amount.Length(d.Idle)+" of it")
	} else if d.Idle > 0 {
		say = append(say, amount.Length(d.Idle)+" of it, so only "+amount.Length(d.Length-d.Idle)+" is certain")
	}
	switch {
	case len(say) > 0 && s.Findings.LockWait > 0: // their turn comes when they have waited
		return "operations only waited for locks in " + strings.Join(say, ", and in ")
	case len(say) > 0:
		return "no " + one(s, d.Kind) + " became due in " + strings.Join(say, ", nor in ")
	case d.Unsent > 0:
		return "no write was sent to it for " + amount.Length(d.Unsent) + " of that"
	case d.Answered > 0:
		return amount.Share(d.Answered) + " were still answered in it"
	}
	return ""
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

// howLongFrom is howLong, and says when the longest began.
func howLongFrom(all []results.Downtime) string {
	if len(all) > 1 {
		return howLong(all) + "," + from(all[0])
	}
	return howLong(all) + from(all[0])
}

// inAll counts several outages, with those that the same operations had as parts of wider ones.
func inAll(all []results.Downtime) string {
	return " " + often(len(all)+all[0].Unlisted) + ", for " + amount.Length(total(all)) + " in all"
}

// length returns how long the outages lasted together, in milliseconds.
func length(all []results.Downtime) (ms float64) {
	for _, d := range all {
		ms += d.Length
	}
	return ms
}

// total is length, with the outages that the same operations had as parts of wider ones.
func total(all []results.Downtime) float64 {
	if len(all) == 0 {
		return 0
	}
	return length(all) + all[0].UnlistedFor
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

// chained returns a sentence on outages that followed each other so closely that together they were longer than the
// longest.
func chained(s results.Summary, all []results.Downtime) []string {
	span := func(d results.Downtime) float64 { return 1e3 * (unbroken(s, d) - d.From) }
	first := slices.MaxFunc(slices.Concat(all, unfeltAs(s, all[0])), func(a, b results.Downtime) int { return cmp.Compare(span(a), span(b)) })
	if span(first) < all[0].Length+goneFor/2 {
		return nil
	}
	what := "outages"
	if results.Overlap([2]float64{first.From, unbroken(s, first)}, s.Findings.Unfelt...) > 0 && len(unfeltAs(s, first)) > 0 {
		what += " and times without a leader or majority"
	}
	return []string{"For " + amount.Length(span(first)) + from(first) + ", " + what + " followed each other within half a second"}
}

// unbroken returns when the outage ended with those of the same operations, and the times without a leader, that followed
// it, each after a break of less than half a second.
func unbroken(s results.Summary, d results.Downtime) (to float64) {
	if d.Kind == readsAndWrites {
		d.Kind = "writes"
	}
	all := slices.Concat(s.Findings.Outages, unfeltAs(s, d))
	for to = d.To(); ; {
		i := slices.IndexFunc(all, func(x results.Downtime) bool { return same(x, d) && x.To() > to && 1e3*(x.From-to) < goneFor })
		if i < 0 {
			return to
		}
		to = all[i].To()
	}
}

// unfeltAs returns the times without a leader as if they were outages of the same operations, where these are all.
func unfeltAs(s results.Summary, d results.Downtime) (all []results.Downtime) {
	for _, at := range s.Findings.Unfelt {
		if d.Scope == results.OfAll && d.Kind == "" && !d.Possibly {
			all = append(all, results.Downtime{Scope: d.Scope, From: at[0], Length: 1e3 * (at[1] - at[0])})
		}
	}
	return all
}
