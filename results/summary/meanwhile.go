package summary

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// crowded reports whether the outage's fault was not all that was wrong, so that it alone need not explain it.
func crowded(d results.Downtime) bool { return len(d.Others) > 0 }

// circumstances returns sentences on what else was wrong when the outage began, and on what came during it. They have no
// full stops yet.
func circumstances(s results.Summary, d results.Downtime) (say []string) {
	others := byTime(s, d)
	if first := atFirst(s, d, others); first != "" {
		say = append(say, first)
	}
	var then []string
	if len(others.during) > 0 {
		then = append(then, faults(s, d, others.during)+" began"+among(s, d, others.during))
	}
	if gone := exitedIn(s, d, d.From+results.JustThen, d.To()-results.JustThen/2); gone != "" {
		then = append(then, gone)
	}
	if none := lacking(d); none != "" {
		then = append(then, "there was "+none)
	}
	if sent := sentTo(s, d); sent != "" {
		then = append(then, sent)
	}
	if d.Spared != nil {
		then = append(then, list(d.Spared, "")+" had no outage")
	}
	if len(then) > 0 {
		say = append(say, "During it, "+clauses(then))
	}
	if d.After >= slowReturn*2/3 && crowded(d) && d.Probed == nil {
		say = append(say, "It went on for "+map[bool]string{true: "at least "}[d.Lasted]+amount.Length(d.After)+" after the last of these faults had ended")
	}
	return say
}

// sentTo returns a clause if the outage may come of where clients sent their operations.
func sentTo(s results.Summary, d results.Downtime) string {
	if d.Through == "" {
		return ""
	}
	who := map[bool]string{false: "clients", true: d.Of}[d.Scope == results.OfClient]
	to := append([]string{d.Through}, d.ThroughToo...)
	state := be(len(to)) + "down"
	if d.Kind == "writes" && s.Outages.LocalReads {
		state = " took none"
	}
	return who + " sent nearly all " + one(s, d.Kind) + "s to " + list(to, "") + ", which" + state +
		", while another member was up"
}

// timing sorts the strikes beside an outage by when they acted.
type timing struct {
	ended, before, with, during []int
	until                       float64 // when the beginning of the outage is over
}

func byTime(s results.Summary, d results.Downtime) timing {
	t, all := timing{until: d.From}, d.Others
	if d.Amid {
		t.until, all = t.until+results.JustThen, slices.Sorted(slices.Values(append([]int{*d.Strike}, all...)))
	}
	if d.Strike != nil && !d.Heal { // which may be later, by an operation that was under way
		t.until = max(t.until, *s.Strikes[*d.Strike].Acted)
	}
	explained := len(all) > 0 && !s.Outages.LocalReads && (s.Strikes[*d.Strike].TookLeader || 2*d.NoMajority >= d.Length)
	for _, i := range all {
		k := s.Strikes[i]
		switch mild := (k.Clock || k.Redundant) && i != *d.Strike; {
		case k.Clock && mild && explained:
		case over(k, d) && i != *d.Strike:
			t.ended = append(t.ended, i)
		case *k.Acted > t.until+0.05:
			t.during = append(t.during, i)
		case *k.Acted > d.From || *k.Acted >= d.From-results.JustThen && !mild:
			t.with = append(t.with, i)
		default:
			t.before = append(t.before, i)
		}
	}
	late := func(i int) bool { return *s.Strikes[i].Acted >= d.To()-results.JustThen/2 }     // it has hardly prolonged the outage
	if named := slices.DeleteFunc(slices.Clone(t.during), late); len(named) <= mostNamed+1 { // a count has all
		t.during = named
	}
	return t
}

// atFirst returns a sentence on the failed members, faults and exits at the start of the outage; "" if there were none.
func atFirst(s results.Summary, d results.Downtime, t timing) string {
	var say []string
	if down := d.Already; len(down) > 0 && several(s) {
		did := map[bool]string{false: " had already stopped serving", true: " did not serve yet"}
		ran := func(m results.Part) bool {
			before := func(at [2]float64) bool { return at[0] <= d.From-results.JustThen && d.From < at[1] }
			return slices.Contains(down, m.Name) && !slices.ContainsFunc(m.Unable, before)
		}
		if s.Outages.LocalReads && d.Kind != "reads" && slices.ContainsFunc(s.Outages.Members, ran) { // it may answer reads
			did = map[bool]string{false: " had already stopped taking writes", true: " took no writes yet"}
		}
		say = append(say, list(down, "")+did[d.Heal])
	}
	if len(t.before) > 0 {
		say = append(say, faults(s, d, t.before)+be(len(t.before))+"in force"+among(s, d, t.before))
	}
	if len(t.ended) > 0 {
		say = append(say, faults(s, d, t.ended)+" had just ended")
	}
	if len(t.with) > 0 {
		say = append(say, faults(s, d, t.with)+" began"+among(s, d, t.with))
	}
	exited := exitedIn(s, d, d.From-2*results.JustThen, d.From+results.JustThen)
	if exited != "" {
		say = append(say, exited)
	}
	switch {
	case len(say) == 0:
		return ""
	case len(t.with)+len(exited) > 0 || d.Unseen > 0 || t.until-d.From >= 0.05:
		return "Around its beginning, " + clauses(say)
	}
	return "When it began, " + clauses(say)
}

// exitedIn returns a clause on the members that exited in that time of an outage among several faults, unless that is no
// news of one that was down already.
func exitedIn(s results.Summary, d results.Downtime, from, to float64) string {
	var exited []string
	for _, e := range s.Findings.Exits {
		known := slices.Contains(d.Already, e.Member) && (e.AtStart || from < d.From)
		if crowded(d) && from <= e.At && e.At <= to && !known {
			exited = append(exited, e.Member)
		}
	}
	if slices.SortFunc(exited, link.CompareHosts); len(exited) == 0 {
		return ""
	}
	return list(slices.Compact(exited), "") + " exited"
}

// over reports whether the strike had ended when the outage began.
func over(k results.Strike, d results.Downtime) bool { return k.Healed != nil && *k.Healed <= d.From }

// lacking says for how long of the outage there was no majority, and no leader; "" for neither.
func lacking(d results.Downtime) string {
	var say []string
	if d.NoMajority >= goneFor {
		say = append(say, "no majority for "+amount.Length(d.NoMajority))
	}
	if d.NoLeader >= goneFor {
		say = append(say, "no leader seen for "+amount.Length(d.NoLeader))
	}
	return list(say, "")
}

// clauses joins them: "a, b, and c".
func clauses(all []string) string {
	if last := len(all) - 1; last > 0 {
		return strings.Join(all[:last], ", ") + ", and " + all[last]
	}
	return all[0]
}

// mostNamed is how many faults a clause names; one more, if that is all of them.
const mostNamed = 4

// faults names some strikes beside the outage's own, "faults 3 (lossy) and 7 (n2 paused)", or counts them.
func faults(s results.Summary, d results.Downtime, strikes []int) string {
	if len(strikes) > mostNamed+1 {
		return fmt.Sprintf("%d %sfaults", len(strikes), map[bool]string{false: "other "}[slices.Contains(strikes, *d.Strike)])
	}
	return numbered(s, d, strikes)
}

// numbered names them, however many they are.
func numbered(s results.Summary, d results.Downtime, strikes []int) string {
	var say []string
	for _, i := range strikes {
		say = append(say, fmt.Sprintf("%d (%s)", i+1, briefly(s, d, i)))
	}
	return faultWord(len(say)) + list(say, "")
}

func faultWord(n int) string { return map[bool]string{true: "fault ", false: "faults "}[n == 1] }

// briefly says what the strike did: "n2 paused", "full-disk on the leader n3", or what its record says. A member that had lost
// the lead before the outage is not called the leader.
func briefly(s results.Summary, d results.Downtime, i int) string {
	k := s.Strikes[i]
	leader := leaderAt(&s, k)
	if s.Outages.LocalReads || *k.Acted < d.From && s.Leaders.At(d.From) != leader {
		leader = ""
	}
	hosts := func(all []string) string {
		if i := slices.Index(all, leader); i >= 0 && (len(all) == 1 || len(all) < len(s.Outages.Members)) {
			all = slices.Clone(all)
			all[i] = "the leader " + leader
		}
		return list(all, "")
	}
	switch d := k.Did; {
	case d != nil && d.Did == results.Partitioned && d.Rest == "":
		return hosts(d.Hosts) + " partitioned from " + hosts(d.From)
	case slices.ContainsFunc(s.Outages.Clients, func(c results.Part) bool { return k.CutOff(c.Name) }):
		return hosts(d.Hosts) + " partitioned from all others"
	case d != nil && d.Rest == "all others":
		return hosts(d.Hosts) + " partitioned, also from clients"
	case d != nil && d.Did == results.Partitioned && len(d.Hosts) > 1:
		return hosts(d.Hosts) + " partitioned from the rest"
	case d != nil && d.More:
		return k.Fault + ": " + k.Detail
	case d != nil:
		return hosts(d.Hosts) + " " + string(d.Did)
	case len(k.Troubled) > 0 && k.Restarted != "":
		return k.Fault + " on " + hosts(k.Troubled) + ", with a restart"
	case len(k.Troubled) > 0:
		return k.Fault + " on " + hosts(k.Troubled)
	case k.Marked:
		return k.Fault
	case k.TookLeader && leader != "":
		return cmp.Or(k.Detail, k.Fault) + "; " + leader + " led"
	}
	return cmp.Or(k.Detail, k.Fault)
}

// among names the gravest of strikes that are too many to name.
func among(s results.Summary, d results.Downtime, strikes []int) string {
	if len(strikes) <= mostNamed+1 {
		return ""
	}
	harm := func(i int) float64 { // how long it lasted in the outage, times a weight for what it did
		k, to := s.Strikes[i], d.To()
		if k.Healed != nil {
			to = min(to, *k.Healed)
		}
		weight := 1
		switch {
		case k.Clock || k.Redundant:
			weight = 0
		case k.Did != nil && (k.Did.Did != results.Partitioned || k.Did.Rest != ""):
			weight = 3 * len(k.Did.Hosts)
		case k.Did != nil || len(k.Troubled) > 0 || k.TookLeader:
			weight = 2
		}
		if k.TookLeader {
			weight *= 2
		}
		if weight > 0 && (i == *d.Strike || math.Abs(*k.Acted-d.From) <= results.JustThen/2) { // it may have begun the outage
			return math.Inf(1)
		}
		return float64(weight) * max(results.JustThen, to-max(*k.Acted, d.From))
	}
	grave := slices.SortedStableFunc(slices.Values(strikes), func(a, b int) int { return cmp.Compare(harm(b), harm(a)) })[:mostNamed]
	if harm(grave[0]) > 0 {
		grave = slices.DeleteFunc(grave, func(i int) bool { return harm(i) == 0 })
	}
	slices.Sort(grave)
	return ", among them " + faults(s, d, grave)
}
