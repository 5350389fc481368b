package resultstest

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// totals recounts how long each member was down in all, and returns the outages of each.
func (rc *recount) totals(f results.Findings) map[string][]away {
	down := map[string][]away{}
	for _, m := range rc.s.Outages.Members {
		down[m.Name] = rc.certain(rc.servedTo(m.Name))
		said := results.MemberDown{}
		if i := slices.IndexFunc(f.Members, func(d results.MemberDown) bool { return d.Member == m.Name }); i >= 0 {
			said = f.Members[i]
		}
		sure, maybe, lasted := rc.memberDown(m.Name)
		rc.checkRoundedSum("the time in which "+m.Name+" was down", said.Length, sure)
		rc.checkRoundedSum("how much longer "+m.Name+" may have been down", said.Possibly, maybe)
		brief := together(slices.DeleteFunc(slices.Clone(down[m.Name]), func(a away) bool { return a.length() > time.Second }))
		rc.same("the brief waits of "+m.Name+" lie in its short outages", true, said.Brief <= brief+0.1)
		if idle := rc.pauses(rc.start, rc.end, true, rc.servedTo(m.Name)); said.Unasked > millis(idle)+0.1 {
			rc.wrong = append(rc.wrong, fmt.Sprintf("%s was not asked for %v at most, not %v ms", m.Name, idle, said.Unasked))
		}
		if rc.s.Outages.LocalReads {
			rc.checkRoundedSum("the time in which "+m.Name+" answered no reads", said.Reads, rc.noReads(m.Name, down[m.Name], sure-together(down[m.Name])))
		}
		if rc.s.Links.Backend == results.Simulated && rc.s.Outages.LockWait >= 500 {
			lasted = slices.ContainsFunc(rc.unable(rc.start, rc.end, m.Name), rc.lastsToTheEnd)
		}
		rc.same(m.Name+" is down at the end", said.Lasted, lasted)
		if said.Lacked != "" {
			its := func(o *history.Op) bool { return rc.isOf(o, results.Downtime{Of: m.Name, Kind: said.Lacked}) }
			rc.same(m.Name+" lacks "+said.Lacked+" at the end", true, slices.ContainsFunc(rc.certain(its), rc.lastsToTheEnd))
		}
	}
	return down
}

// noReads returns for how many milliseconds the member was down, half a second or more between two
// answers to reads in which it failed one or could not serve; and for how many more it was unable to serve.
func (rc *recount) noReads(member string, down []away, unable float64) (ms float64) {
	ms = unable
	read := func(o *history.Op) bool { return o.Via == member && o.Kind == history.Read }
	failing, _ := rc.findGaps(read)
	if len(failing) == 0 {
		return 0
	}
	failing = append(slices.DeleteFunc(failing, func(a away) bool { return !a.outage && !a.possibly }), rc.lacking(rc.start, rc.end, member)...)
	answers := []time.Duration{0}
	for i := range rc.h.Ops {
		if o := &rc.h.Ops[i]; read(o) && o.Outcome == history.OK && (o.Stage == history.Load || o.Stage == history.Probing) {
			answers = append(answers, o.Return)
		}
	}
	edges := slices.Clone(answers)
	for _, a := range down {
		edges = append(edges, a.from, a.to)
	}
	answers = append(answers, never)
	slices.Sort(answers)
	slices.Sort(edges)
	for i, to := range edges[1:] {
		next, _ := slices.BinarySearch(answers, to)
		inside := slices.ContainsFunc(down, func(a away) bool { return a.from <= edges[i] && to <= a.to })
		shown := func(a away) bool { return a.from < answers[next] && answers[next-1] < a.to }
		if inside && to > edges[i] && slices.ContainsFunc(failing, shown) && answers[next]-answers[next-1] >= 500*time.Millisecond {
			ms += millis(to - edges[i])
		}
	}
	return ms
}

func (rc *recount) lastsToTheEnd(a away) bool { return a.to >= rc.end }

// memberDown returns for how many milliseconds the member was down, and for how many more it may have been, and reports
// whether it was at the end.
func (rc *recount) memberDown(member string) (sure, maybe float64, lasted bool) {
	own, _ := rc.findGaps(rc.servedTo(member))
	all := append(slices.DeleteFunc(own, func(a away) bool { return !a.outage && !a.possibly }), rc.unable(rc.start, rc.end, member)...)
	edges := []time.Duration{rc.start, rc.end}
	for _, a := range all {
		edges = append(edges, a.from-a.sooner, a.from, a.to, a.to+a.later)
	}
	slices.Sort(edges)
	edges = slices.Compact(edges)
	for i, to := range edges[1:] {
		var certain, possible bool
		for _, a := range all {
			certain = certain || a.outage && a.from <= edges[i] && to <= a.to
			possible = possible || a.from-a.sooner <= edges[i] && to <= a.to+a.later
		}
		if lasted = certain; certain {
			sure += millis(to - edges[i])
		} else if possible {
			maybe += millis(to - edges[i])
		}
	}
	return sure, maybe, lasted
}

// wholly wants the listed outage of a member to be one of its outages, with the times next to it in which the member was
// neither asked nor able to serve.
func (rc *recount) wholly(f results.Findings, d results.Downtime) {
	if d.Kind != "" && !rc.info.LocalReads {
		rc.oneKind(f, d)
		return
	}
	own, _ := rc.findGaps(rc.servedTo(d.Of))
	for _, a := range own {
		if !a.outage && !a.possibly || rc.seconds(a.from) > d.To()-1e-5 || rc.seconds(a.to) < d.From+1e-5 {
			continue
		}
		from := a.from
		to := a.to
		for _, u := range rc.unable(rc.start, rc.h.Events[len(rc.h.Events)-1].At, d.Of) {
			if a.outage && u.from < a.from && a.from <= u.to {
				from = max(u.from, a.from-a.sooner)
			}
			if a.outage && u.from <= a.to && a.to < u.to {
				to = min(u.to, a.to+a.later)
			}
		}
		what := fmt.Sprintf("the outage of %s from %v s on", d.Of, d.From)
		rc.checkRoundedSum("the beginning of "+what, 1e3*d.From, 1e3*rc.seconds(from))
		rc.checkRoundedSum("the length of "+what, d.Length, millis(to-from))
		rc.checkRoundedSum("the unseen time around "+what, d.Unseen, millis(a.sooner+a.length()+a.later-(to-from)))
		return
	}
	rc.wrong = append(rc.wrong, fmt.Sprintf("%s had no outage from %v s on", d.Of, d.From))
}

// oneKind wants the listed outage of a member's reads, or its writes, to be one of theirs with the member's own that
// overlap it; and the listed and unlisted time to be all in which they or the member were down.
func (rc *recount) oneKind(f results.Findings, d results.Downtime) {
	its := rc.certain(func(o *history.Op) bool { return rc.isOf(o, d) })
	whole := rc.certain(rc.servedTo(d.Of))
	same := func(a away) bool {
		from := a.from
		to := a.to
		for _, w := range whole {
			if w.to > a.from && a.to > w.from {
				from = min(from, w.from)
				to = max(to, w.to)
			}
		}
		return math.Abs(rc.seconds(from)-d.From)+math.Abs(rc.seconds(to)-d.To()) < 1e-4
	}
	rc.same(fmt.Sprintf("the %s through %s are down from %v s on", d.Kind, d.Of, d.From), true, slices.ContainsFunc(its, same))
	said := d.UnlistedFor
	counted := time.Duration(0)
	until := rc.start
	for _, o := range f.Outages {
		if o.Scope == d.Scope && o.Of == d.Of && o.Kind == d.Kind {
			said += o.Length
		}
	}
	all := slices.Concat(its, whole, rc.unable(rc.start, rc.end, d.Of))
	slices.SortFunc(all, func(a, b away) int { return int(a.from - b.from) })
	for _, a := range all {
		counted = counted + max(0, a.to-max(a.from, until))
		until = max(until, a.to)
	}
	rc.checkRoundedSum(fmt.Sprintf("all the time in which the %s through %s are down", d.Kind, d.Of), said, millis(counted))
}
