package resultstest

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// circumstances recounts what the findings say beside the lengths of single outages: totals, who was down already, and the
// time without a majority.
func (rc *recount) circumstances(f results.Findings) {
	down := rc.totals(f)
	if !rc.s.Outages.LocalReads {
		none := 0.0
		for _, at := range f.Unfelt {
			none += 1e3 * (at[1] - at[0])
		}
		rc.checkRoundedSum("the time without a leader or a majority outside the outages", none, rc.leaderlessMillis())
	}
	for _, g := range f.Short {
		rc.short(g)
	}
	rc.stillServed(f)
	rc.exits(f.Exits)
	for _, d := range f.Outages {
		from := rc.start + time.Duration(1e9*d.From)
		to := rc.start + time.Duration(1e9*d.To())
		if d.Scope == results.OfMember {
			what := fmt.Sprintf("the time in which %s could not serve from %v s on", d.Of, d.From)
			rc.checkRoundedSum(what, d.Unable, together(rc.lacking(from, to, d.Of)))
			rc.wholly(f, d)
			continue
		}
		if len(d.Others) > 0 && !rc.s.Outages.LocalReads {
			rc.checkRoundedSum(fmt.Sprintf("the time without a majority from %v s on", d.From), d.NoMajority, rc.noMajority(from, to))
		}
		if d.NoLeader > 0 {
			rc.checkRoundedSum(fmt.Sprintf("the time without a leader from %v s on", d.From), d.NoLeader, rc.noLeader(from, to))
		}
		its := func(o *history.Op) bool { return rc.isOf(o, d) }
		before := from - time.Duration(1e6*d.Unseen)
		if idle := rc.pauses(from, to, false, its); d.Idle > millis(idle)+0.1 || d.Unseen > millis(rc.pauses(before, from, false, its))+0.1 {
			rc.wrong = append(rc.wrong, fmt.Sprintf("operations became due in the pauses of the outage from %v s on", d.From))
		}
		if d.Answered > 0 {
			answered := 0.0
			for _, a := range rc.certain(its) {
				if math.Abs(rc.seconds(a.from)-d.From) < 1e-5 {
					answered, _ = rc.countAnswered(a.from, a.to, its)
				}
			}
			rc.is(fmt.Sprintf("the share that was answered from %v s on", d.From), d.Answered, answered)
		}
		rc.evidence(d)
		if d.Chance != "" {
			n := map[bool]int{}
			for _, o := range rc.load {
				if its(o) && from <= turn(o) && turn(o) < to {
					n[o.Via == d.Chance]++
				}
			}
			rc.same(fmt.Sprintf("much from %v s on went through %s", d.From, d.Chance), true, 3*n[true] >= 2*n[false])
		}
		if d.Through != "" {
			rc.sentTo(d, from, to)
		}
		for _, m := range d.Spared {
			was := slices.ContainsFunc(down[m], func(a away) bool { return a.from < to-time.Millisecond && from+time.Millisecond < a.to })
			rc.same(fmt.Sprintf("%s is down in the outage from %v s on", m, d.From), false, was)
		}
		for _, m := range d.Already {
			was := slices.ContainsFunc(down[m], func(a away) bool { return a.from < from && from < a.to })
			rc.same(fmt.Sprintf("%s is down already at %v s", m, d.From), true, was)
		}
		if !d.Possibly {
			rc.total(f, d)
		}
	}
}

// stillServed wants the kind that is said to have been served to have no outage, and answers in that of the others.
func (rc *recount) stillServed(f results.Findings) {
	if f.Served == "" {
		return
	}
	its := func(o *history.Op) bool { return rc.isOf(o, results.Downtime{Kind: f.Served}) }
	rc.same("the outages of the "+f.Served+" that were still served", 0, len(rc.certain(its)))
	d := f.Outages[slices.IndexFunc(f.Outages, func(d results.Downtime) bool { return d.Scope == results.OfAll })]
	rc.same(f.Served+" were answered in the outage", true, slices.ContainsFunc(rc.load, func(o *history.Op) bool {
		return its(o) && wasAnswered(o) && d.From <= rc.seconds(o.Due) && rc.seconds(o.Return) < d.To()
	}))
}

// exits wants each exit in the record, and the fault that it is put down to to have held the member then.
func (rc *recount) exits(said []results.Exit) {
	held := map[string]map[int]bool{}
	n := 0
	for _, e := range rc.h.Events {
		if i, isInjection := e.InjectionNumber(); isInjection && e.Kind == history.Held {
			if held[e.Subject] == nil {
				held[e.Subject] = map[int]bool{}
			}
			held[e.Subject][i] = true
		} else if e.Exited() {
			if n++; n <= len(said) {
				rc.same("the member that exited", said[n-1].Member, e.Subject)
				rc.is("the time of its exit", said[n-1].At, rc.seconds(e.At))
				if k := said[n-1].Injection; k != nil {
					rc.same(fmt.Sprintf("fault %d had hit %s before it exited", *k+1, e.Subject), true, held[e.Subject][*k])
				}
			}
		}
	}
	rc.same("the number of exits", len(said), n)
}

// sentTo wants four in five of the operations that were due in the time to have gone to the member, give or take one.
func (rc *recount) sentTo(d results.Downtime, from, to time.Duration) {
	member := d.Through
	n := 1
	all := 0
	for _, o := range rc.load {
		if from <= o.Due && o.Due < to && rc.isOf(o, d) {
			if all++; o.Via == member || slices.Contains(d.ThroughToo, o.Via) {
				n++
			}
		}
	}
	rc.same(fmt.Sprintf("nearly all from %v s on were sent to %s", rc.seconds(from), member), true, 5*n >= 4*all)
}

// short wants a gap that is no outage at that time, and counts its operations.
func (rc *recount) short(g results.SlowGap) {
	its := func(o *history.Op) bool { return rc.isOf(o, results.Downtime{Kind: g.Kind}) }
	all, _ := rc.findGaps(its)
	i := slices.IndexFunc(all, func(a away) bool { return !a.outage && math.Abs(rc.seconds(a.from)-g.At[0]) < 1e-5 })
	rc.same(fmt.Sprintf("the gap from %v s on is no outage", g.At[0]), true, i >= 0)
	if i < 0 {
		return
	}
	answered, lost := rc.countAnswered(all[i].from, all[i].to, its)
	rc.is("the end of that gap", g.At[1], rc.seconds(all[i].to))
	rc.is("the share that was answered in that gap", g.Answered, answered)
	rc.is("the share that was lost in that gap", g.Lost, lost)
}

// countAnswered returns how many of the operations were answered in the time, and how many that were due in it never were, as
// shares of those that were due.
func (rc *recount) countAnswered(from, to time.Duration, its func(*history.Op) bool) (answered, lost float64) {
	due := 0.0
	for _, o := range rc.load {
		if !its(o) || !counts(o) || rc.misrouted[o] {
			continue
		}
		if o = asFelt(o); from <= turn(o) && turn(o) < to {
			if due++; !wasAnswered(o) {
				lost++
			}
		}
		if wasAnswered(o) && from < o.Return && o.Return < to {
			answered++
		}
	}
	return answered / due, lost / due
}

// total holds the listed outages of the same operations, and the unlisted ones, against all that these had.
func (rc *recount) total(f results.Findings, d results.Downtime) {
	n := d.Unlisted
	ms := d.UnlistedFor
	for _, o := range f.Outages {
		if o.Scope == d.Scope && o.Of == d.Of && o.Kind == d.Kind && !o.Possibly {
			n = n + 1
			ms = ms + o.Length
		}
	}
	all := rc.certain(func(o *history.Op) bool { return rc.isOf(o, d) })
	rc.same(fmt.Sprintf("the number of outages of %s %s %s", d.Scope, d.Of, d.Kind), n, len(all))
	rc.checkRoundedSum(fmt.Sprintf("all outages of %s %s %s", d.Scope, d.Of, d.Kind), ms, together(all))
}

func (rc *recount) isOf(o *history.Op, d results.Downtime) bool {
	return (d.Of == "" || rc.belongs(o, d.Of)) && (d.Kind == "" || d.Kind == servedAs(o).String()+"s")
}

// pauses returns how much of the time lies in pauses of a second or more, in which none of the operations became due.
func (rc *recount) pauses(from, to time.Duration, member bool, wanted func(*history.Op) bool) (total time.Duration) {
	edges := []time.Duration{from, to}
	for _, o := range rc.load {
		at := turn(o)
		if !member {
			at = turn(asFelt(o))
		}
		isLeftOut := (member && rc.passedOn[o]) || (!member && rc.misrouted[o])
		if wanted(o) && counts(o) && !isLeftOut && from < at && at < to {
			edges = append(edges, at)
		}
	}
	slices.Sort(edges)
	for i, at := range edges[1:] {
		if at-edges[i] >= time.Second-10*time.Microsecond {
			total += at - edges[i]
		}
	}
	return total
}

// checkRoundedSum is for sums of rounded milliseconds.
func (rc *recount) checkRoundedSum(what string, got, want float64) {
	if got < want-0.1 || got > want+0.1 {
		rc.is(what, got, want)
	}
}

// certain returns the outages of the operations.
func (rc *recount) certain(wanted func(*history.Op) bool) []away {
	all, _ := rc.findGaps(wanted)
	return slices.DeleteFunc(all, func(a away) bool { return !a.outage })
}
