package summary

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/parts"
	"github.com/reckon-bench/reckon/reckon/text"
	"github.com/reckon-bench/reckon/results"
)

// cause says after what the outage began, as it follows its length: " after n1 was killed".
func cause(s results.Summary, d results.Downtime) string {
	say, dated := onset(s, d)
	if d.Strike == nil && d.Typed == nil && d.Tried == nil && dated && s.FaultFrom != nil && d.To() > *s.FaultFrom {
		return from(d) + " (it began " + say + ")"
	} else if say == "" {
		return from(d)
	} else if dated || crowded(d) {
		return from(d) + ", " + say
	}
	return " " + say
}

func from(d results.Downtime) string { return fmt.Sprintf(" from %.1f s on", d.From) }

// onset says after what the outage began, and reports whether that leaves open when. It says nothing where no fault
// stands out.
func onset(s results.Summary, d results.Downtime) (say string, dated bool) {
	if say, dated = afterWhat(s, d); d.Tried == nil {
		return say, dated
	}
	tried := "while the fault " + s.Strikes[*d.Tried].Fault + ordinal(&s, *d.Tried) + " was tried in vain"
	if d.Strike == nil || say == "" {
		return tried, true
	}
	return tried + ", and " + say, true
}

// afterWhat is onset without regard to faults that failed.
func afterWhat(s results.Summary, d results.Downtime) (say string, dated bool) {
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
	case d.Amid, d.Heal && (d.Probed != nil || crowded(d)): // the store served after that heal, or it may have healed nothing
		return "", true
	case d.Heal && s.Strikes[*d.Strike].Healed != nil && (*s.Strikes[*d.Strike].Healed-d.From >= 0.1 ||
		*s.Strikes[*d.Strike].Healed > d.From && d.Through != ""):
		return "just before " + ended(s, *d.Strike), true // with an operation that was under way then
	case d.Heal:
		say = "after " + ended(s, *d.Strike)
	case d.Restarted != "" && !crowded(d):
		k := s.Strikes[*d.Strike]
		say = "after reckon restarted " + list([]string{d.Restarted}, leaderAt(&s, k)) + " to prepare the fault " +
			k.Fault + ordinal(&s, *d.Strike)
	case wellBefore(s, d):
		return "with operations that were due just before " + what(&s, *d.Strike), true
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

// early reports whether the outage visibly began before its fault acted.
func early(s results.Summary, d results.Downtime) bool {
	return d.Strike != nil && !d.Amid && d.Typed == nil && d.Defragmenting == "" && *s.Strikes[*d.Strike].Acted-d.From >= 0.05
}

// wellBefore reports whether the outage of the load began so long before its fault that "after" would be wrong.
func wellBefore(s results.Summary, d results.Downtime) bool {
	return d.Scope != results.OfMember && *s.Strikes[*d.Strike].Acted-d.From >= results.JustThen/2
}

// afterHeal returns a clause if service came back only because the fault had ended.
func afterHeal(s results.Summary, d results.Downtime) string {
	if d.Scope != results.OfAll || d.Lasted || crowded(d) {
		return ""
	}
	for i, r := range s.Unavailability.Recoveries {
		if r.Kind != results.RecoveredAfterHeal || r.Prolonged || r.Gap == nil || d.Strike == nil || *d.Strike != i {
			continue
		}
		after := *r.AfterHeal + 1e3*(d.To()-r.Gap[1]) // an outage of writes may end later than that of all
		if after > 0 && r.Gap[0] < d.To() && d.From < r.Gap[1] {
			return ", until " + amount.Length(after) + " after the fault had ended"
		}
	}
	return ""
}
