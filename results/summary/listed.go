package summary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/numbers"
)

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

// When returns when the outage was: "from 10.00 to 11.80 s".
func When(s results.Summary, d results.Downtime) string {
	say := fmt.Sprintf("from %.2f to %.2f s", d.From, d.To())
	if d.Lasted {
		say += ", when the load ended"
	}
	if say += unsure(s, d); d.Scope == results.OfMember {
		say += unseen(s, d)
	}
	switch rest := d.Length - d.KeptFor; {
	case d.Kept && (rest < goneFor || d.KeptFor == 0): // older summaries do not say for how long
		say += "; a fault kept it from serving"
	case d.Kept && d.After >= goneFor && rest-d.After < goneFor:
		say += fmt.Sprintf("; a fault kept it from serving until %.2f s", d.To()-d.After/1e3)
	case d.Unable >= goneFor && s.Outages.LocalReads:
		say += "; not running, not ready or cut off from clients for at least " + amount.Length(d.Unable) + " of that"
	case d.Unable >= goneFor:
		say += "; not running or still starting, cut off, or without a majority or leader for " +
			amount.Length(d.Unable) + " of that"
	}
	if d.Unasked > 0 {
		say += "; nobody asked it for " + amount.Length(d.Unasked) + " of that"
	} else if d.Scope == results.OfMember && numbers.Unprobed(s) && d.Length-d.Unable >= slightFor {
		say += "; it may have served in the rest, unseen by a load of locks"
	}
	return say
}

// Faults says for a list of outages under which faults this one was, where the run has several: "after fault 3", or
// "overlaps faults 8 and 10 to 13; no majority for 5.08 s". Else it returns "".
func Faults(s results.Summary, d results.Downtime) string {
	switch {
	case d.Strike == nil || d.Typed != nil || d.Defragmenting != "" || len(s.Strikes) == 1:
		return ""
	case !crowded(d) && d.Heal && *s.Strikes[*d.Strike].Healed < d.From+results.JustThen/2:
		return fmt.Sprintf("after the end of fault %d", *d.Strike+1)
	case d.Heal, wellBefore(s, d):
	case s.Strikes[*d.Strike].Restarted == d.Of && d.Of != "" && !crowded(d) && atHeal(s.Strikes[*d.Strike], d):
		return fmt.Sprintf("as reckon undid fault %d", *d.Strike+1)
	case !crowded(d) && d.Late > 0:
		return strings.TrimSuffix(fmt.Sprintf("during fault %d%s; %s", *d.Strike+1, already(d), sentTo(s, d)), "; ")
	case !crowded(d):
		return fmt.Sprintf("after fault %d", *d.Strike+1) + already(d)
	}
	by := map[bool][]int{} // whether they had ended
	for _, i := range slices.Sorted(slices.Values(append(slices.Clone(d.Others), *d.Strike))) {
		by[over(s.Strikes[i], d)] = append(by[over(s.Strikes[i], d)], i)
	}
	say := []string{ranges("overlaps ", by[false]), ranges("follows ", by[true]), lacking(d), sentTo(s, d)}
	if !crowded(d) && by[false] == nil {
		return ""
	}
	return strings.Join(slices.DeleteFunc(say, func(s string) bool { return s == "" }), "; ")
}

// atHeal reports whether the outage began as the strike ended.
func atHeal(k results.Strike, d results.Downtime) bool {
	return k.Healed != nil && math.Abs(*k.Healed-d.From) < results.JustThen
}

// ranges names the strikes, which are in order, after the verb: "overlaps faults 8 and 10 to 13"; "" for none.
func ranges(verb string, all []int) string {
	if len(all) == 0 {
		return ""
	}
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
	return verb + faultWord(len(all)) + list(say, "")
}

// already returns a clause on the members that were down before the outage, which its fault alone does not explain then.
func already(d results.Downtime) string {
	if len(d.Already) == 0 {
		return ""
	}
	return ", when " + list(d.Already, "") + be(len(d.Already)) + "down already"
}

// None returns what is said in place of a longest outage where clients had none, and the longest gap.
func None(s results.Summary) (say string, gap float64) {
	if g := s.Findings.Gap; g != nil {
		return s.Findings.NoOutage(), g.Length
	}
	return s.Findings.NoOutage(), s.Unavailability.LongestGap
}
