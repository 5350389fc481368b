package summary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/parts"
	"github.com/reckon-bench/reckon/reckon/text"
	"github.com/reckon-bench/reckon/results"
)

// cause says after what the outage began, as it follows its length: " after n1 was killed".
func cause(s results.Summary, d results.Downtime) string {
	say, dated := onset(s, d)
	if d.Strike == nil && d.Typed == nil && dated && s.FaultFrom != nil && d.To() > *s.FaultFrom {
		return from(d) + " (it began " + say + ")"
	} else if say == "" {
		return from(d)
	} else if dated {
		return from(d) + ", " + say
	}
	return " " + say
}

func from(d results.Downtime) string { return fmt.Sprintf(" from %.1f s on", d.From) }

// onset says after what the outage began, and reports whether that leaves open when. It says nothing where no fault
// stands out.
func onset(s results.Summary, d results.Downtime) (say string, dated bool) {
	switch {
	case d.Typed != nil:
		t := s.Typed[*d.Typed]
		say = "after `" + text.Line(t.Command, 60) + "` was run on " + t.Host
	case d.Defragmenting != "":
		return "while " + d.Defragmenting + " was defragmented", false
	case d.Strike == nil && s.FaultFrom == nil:
		return "without any " + known(&s) + "fault", true
	case d.Strike == nil:
		return "before any " + known(&s) + "fault", true
	case d.Amid:
		return "", true
	case d.Heal && s.Strikes[*d.Strike].Healed != nil && *s.Strikes[*d.Strike].Healed-d.From >= 0.1:
		return "just before " + ended(s, *d.Strike), true // with an operation that was under way then
	case d.Heal:
		say = "after " + ended(s, *d.Strike)
	case d.Restarted != "":
		k := s.Strikes[*d.Strike]
		say = "after reckon restarted " + list([]string{d.Restarted}, leaderAt(&s, k)) + " to prepare the fault " +
			k.Fault + ordinal(&s, *d.Strike)
	default:
		say = "after " + what(&s, *d.Strike)
	}
	if d.Late > 0 {
		return amount.Length(d.Late) + " " + say, true
	}
	return say, false
}

// known stands before "fault" where people may have made some that are not on record: in a cluster of their own, or
// by commands on hosts.
func known(s *results.Summary) string {
	if slices.Contains(s.Words, parts.ObservedTopology) || len(s.Typed) > 0 {
		return "known "
	}
	return ""
}

// sameCause reports whether both outages belong to the same fault, or both to its heal, or to none.
func sameCause(a, b results.Downtime) bool {
	if a.Strike == nil || b.Strike == nil {
		return a.Strike == b.Strike
	}
	return *a.Strike == *b.Strike && a.Heal == b.Heal
}

// crowded reports whether the outage's fault was not all that was wrong, so that it alone need not explain it.
func crowded(d results.Downtime) bool { return len(d.Others) > 0 }

// early reports whether the outage visibly began before its fault acted.
func early(s results.Summary, d results.Downtime) bool {
	return d.Strike != nil && !d.Amid && d.Typed == nil && d.Defragmenting == "" && *s.Strikes[*d.Strike].Acted-d.From >= 0.05
}

// circumstances returns sentences on what else was wrong when the outage began, and on what came during it. They have no
// full stops yet.
func circumstances(s results.Summary, d results.Downtime) (say []string) {
	var before, during []int
	began := d.From
	if d.Amid {
		began += justThen
	}
	if d.Strike != nil && !d.Heal { // which may be later, by an operation that was under way
		began = max(began, *s.Strikes[*d.Strike].Acted)
	}
	for _, i := range d.Others {
		if k := s.Strikes[i]; *k.Acted <= began {
			before = append(before, i)
		} else {
			during = append(during, i)
		}
	}
	if d.Amid {
		before = append(before, *d.Strike)
		slices.Sort(before)
	}
	var first, then, exited []string
	for _, e := range s.Findings.Exits {
		if crowded(d) && math.Abs(e.At-d.From) <= justThen && !slices.Contains(exited, e.Member) {
			exited = append(exited, e.Member)
		}
	}
	if slices.SortFunc(exited, link.CompareHosts); len(exited) > 0 {
		first = append(first, list(exited, "")+" exited")
	}
	down := slices.DeleteFunc(slices.Clone(d.Already), func(m string) bool { return slices.Contains(exited, m) })
	if len(down) > 0 && len(Acted(s)) > 1 {
		first = append(first, list(down, "")+be(len(down))+map[bool]string{false: "already", true: "still"}[d.Heal]+" down")
	}
	if len(before) > 0 {
		first = append(first, faults(s, d, before)+be(len(before))+"in force"+among(s, d, before))
	}
	vague := len(exited) > 0 || d.Unseen > 0 || began-d.From >= 0.05
	if len(first) > 0 {
		say = append(say, map[bool]string{false: "When it began, ", true: "Around its beginning, "}[vague]+clauses(first))
	}
	if len(during) > 0 {
		then = append(then, faults(s, d, during)+" began"+among(s, d, during))
	}
	if none := lacking(d); none != "" {
		then = append(then, "there was "+none)
	}
	if len(then) > 0 {
		say = append(say, "During it, "+clauses(then))
	}
	return say
}

// lacking says for how long of the outage there was no majority, and no leader where that was longer; "" for neither.
func lacking(d results.Downtime) string {
	var say []string
	if d.NoMajority >= goneFor {
		say = append(say, "no majority for "+amount.Length(d.NoMajority))
	}
	if d.NoLeader >= d.NoMajority+goneFor {
		say = append(say, "no leader for "+amount.Length(d.NoLeader))
	}
	return list(say, "")
}

// justThen is by how many seconds an exit or a fault may miss the beginning of an outage, and be said to come with it.
const justThen = 0.5

// clauses joins them: "a, b, and c".
func clauses(all []string) string {
	if last := len(all) - 1; last > 0 {
		return strings.Join(all[:last], ", ") + ", and " + all[last]
	}
	return all[0]
}

// mostNamed is how many faults a clause names.
const mostNamed = 4

// faults names some strikes beside the outage's own, "faults 3 (lossy) and 7 (n2 paused)", or counts them.
func faults(s results.Summary, d results.Downtime, strikes []int) string {
	if len(strikes) > mostNamed {
		return fmt.Sprintf("%d %sfaults", len(strikes), map[bool]string{false: "other "}[slices.Contains(strikes, *d.Strike)])
	}
	var say []string
	for _, i := range strikes {
		say = append(say, fmt.Sprintf("%d (%s)", i+1, briefly(s, d, i)))
	}
	return faultWord(len(say)) + list(say, "")
}

func faultWord(n int) string { return map[bool]string{true: "fault ", false: "faults "}[n == 1] }

// briefly says what the strike did: "n2 paused", "full-disk on the leader n3", "lossy". A member that had lost the lead
// before the outage is not called the leader.
func briefly(s results.Summary, d results.Downtime, i int) string {
	k := s.Strikes[i]
	leader := leaderAt(&s, k)
	if s.Outages.LocalReads || *k.Acted < d.From && s.Leaders.At(d.From) != leader {
		leader = ""
	}
	hosts := func(all []string) string {
		if slices.Equal(all, []string{leader}) {
			return "the leader " + leader
		}
		return list(all, "")
	}
	switch d := k.Did; {
	case d != nil && d.Did == results.Partitioned && d.Rest == "":
		return hosts(d.Hosts) + " partitioned from " + hosts(d.From)
	case d != nil:
		return hosts(d.Hosts) + " " + string(d.Did)
	case len(k.Troubled) > 0:
		return k.Fault + " on " + hosts(k.Troubled)
	case k.TookLeader && leader != "":
		return k.Fault + " on the leader"
	}
	return k.Fault
}

// among names the gravest of strikes that are too many to name.
func among(s results.Summary, d results.Downtime, strikes []int) string {
	if len(strikes) <= mostNamed {
		return ""
	}
	rank := func(i int) int {
		k := s.Strikes[i]
		down := slices.ContainsFunc(k.Troubled, func(m string) bool {
			return slices.Contains(d.Already, m) || slices.ContainsFunc(s.Findings.Exits, func(e results.Exit) bool { return e.Member == m })
		})
		switch {
		case k.Clock || k.Redundant:
			return 3
		case k.TookLeader || k.TookMajority || k.Did != nil && k.Did.Did != results.Partitioned:
			return 0
		case k.HarmedLeader || k.Did != nil || down:
			return 1
		}
		return 2
	}
	grave := slices.SortedStableFunc(slices.Values(strikes), func(a, b int) int { return rank(a) - rank(b) })[:mostNamed]
	slices.Sort(grave)
	return ", among them " + faults(s, d, grave)
}

// Faults says for a list of outages under which faults this one was, where the run has several: "after fault 3", or
// "overlaps faults 8 and 10 to 13; no majority for 5.08 s". Else it returns "".
func Faults(s results.Summary, d results.Downtime) string {
	switch {
	case d.Strike == nil || d.Typed != nil || d.Defragmenting != "" || len(s.Strikes) == 1:
		return ""
	case d.Scope == results.OfMember && !d.Heal && !s.Strikes[*d.Strike].Clock && slices.Contains(s.Strikes[*d.Strike].Troubled, d.Of):
		return fmt.Sprintf("after fault %d (%s)", *d.Strike+1, briefly(s, d, *d.Strike))
	case !crowded(d) && d.Heal:
		return fmt.Sprintf("after the end of fault %d", *d.Strike+1)
	case !crowded(d) && d.Late > 0:
		return fmt.Sprintf("during fault %d", *d.Strike+1)
	case !crowded(d):
		return fmt.Sprintf("after fault %d", *d.Strike+1)
	}
	all := slices.Clone(d.Others)
	if !d.Heal {
		all = append(all, *d.Strike)
	}
	slices.Sort(all)
	var say []string
	for first := 0; first < len(all); first++ {
		last := first
		for last+1 < len(all) && all[last+1] == all[last]+1 {
			last++
		}
		if say = append(say, fmt.Sprint(all[first]+1)); last > first+1 {
			say[len(say)-1] += fmt.Sprintf(" to %d", all[last]+1)
			first = last
		}
	}
	during := "overlaps " + faultWord(len(all)) + list(say, "")
	if none := lacking(d); none != "" {
		during += "; " + none
	}
	return during
}

// afterHeal returns a clause if service came back only because the fault had ended.
func afterHeal(s results.Summary, d results.Downtime) string {
	if d.Scope != results.OfAll || d.Lasted || crowded(d) {
		return ""
	}
	for _, r := range s.Unavailability.Recoveries {
		if r.Kind != results.RecoveredAfterHeal || r.Prolonged || r.Gap == nil {
			continue
		}
		after := *r.AfterHeal + 1e3*(d.To()-r.Gap[1]) // an outage of writes may end later than that of all
		if after > 0 && r.Gap[0] < d.To() && d.From < r.Gap[1] {
			return ", until " + amount.Length(after) + " after the fault had ended"
		}
	}
	return ""
}
