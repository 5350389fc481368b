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
func (c *recount) circumstances(f results.Findings) {
	down := map[string][]away{}
	for _, m := range c.s.Outages.Members {
		down[m.Name] = c.certain(c.servedTo(m.Name))
		said := results.MemberDown{}
		if i := slices.IndexFunc(f.Members, func(d results.MemberDown) bool { return d.Member == m.Name }); i >= 0 {
			said = f.Members[i]
		}
		sure, maybe, lasted := c.memberDown(m.Name)
		c.about("the time in which "+m.Name+" was down", said.Length, sure)
		c.about("how much longer "+m.Name+" may have been down", said.Possibly, maybe)
		brief := together(slices.DeleteFunc(slices.Clone(down[m.Name]), func(a away) bool { return a.length() > time.Second }))
		c.same("the brief waits of "+m.Name+" lie in its short outages", true, said.Brief <= brief+0.1)
		if idle := c.pauses(c.start, c.end, c.servedTo(m.Name)); said.Unasked > millis(idle)+0.1 {
			c.wrong = append(c.wrong, fmt.Sprintf("%s was not asked for %v at most, not %v ms", m.Name, idle, said.Unasked))
		}
		if c.s.Outages.LocalReads {
			c.about("the time in which "+m.Name+" answered no reads", said.Reads, c.noReads(m.Name, down[m.Name], sure-together(down[m.Name])))
		}
		c.same(m.Name+" is down at the end", said.Lasted, lasted)
		if said.Lacked != "" {
			its := func(o *history.Op) bool { return c.isOf(o, results.Downtime{Of: m.Name, Kind: said.Lacked}) }
			c.same(m.Name+" lacks "+said.Lacked+" at the end", true, slices.ContainsFunc(c.certain(its), c.unended))
		}
	}
	if !c.s.Outages.LocalReads {
		none := 0.0
		for _, at := range f.Unfelt {
			none += 1e3 * (at[1] - at[0])
		}
		c.about("the time without a leader or a majority outside the outages", none, c.unfelt())
	}
	for _, g := range f.Short {
		c.short(g)
	}
	for _, d := range f.Outages {
		from, to := c.start+time.Duration(1e9*d.From), c.start+time.Duration(1e9*d.To())
		if d.Scope == results.OfMember {
			what := fmt.Sprintf("the time in which %s could not serve from %v s on", d.Of, d.From)
			c.about(what, d.Unable, together(c.lacking(from, to, d.Of)))
			c.wholly(d)
			continue
		}
		if len(d.Others) > 0 && !c.s.Outages.LocalReads {
			c.about(fmt.Sprintf("the time without a majority from %v s on", d.From), d.NoMajority, c.noMajority(from, to))
		}
		if d.NoLeader > 0 {
			c.about(fmt.Sprintf("the time without a leader from %v s on", d.From), d.NoLeader, c.noLeader(from, to))
		}
		its := func(o *history.Op) bool { return c.isOf(o, d) }
		before := from - time.Duration(1e6*d.Unseen)
		if idle := c.pauses(from, to, its); d.Idle > millis(idle)+0.1 || d.Unseen > millis(c.pauses(before, from, its))+0.1 {
			c.wrong = append(c.wrong, fmt.Sprintf("operations became due in the pauses of the outage from %v s on", d.From))
		}
		if d.Answered > 0 {
			answered := 0.0
			for _, a := range c.certain(its) {
				if math.Abs(c.seconds(a.from)-d.From) < 1e-5 {
					answered, _ = c.shared(a.from, a.to, its)
				}
			}
			c.is(fmt.Sprintf("the share that was answered from %v s on", d.From), d.Answered, answered)
		}
		c.evidence(d)
		if d.Chance != "" {
			n := map[bool]int{}
			for _, o := range c.load {
				if its(o) && from <= turn(o) && turn(o) < to {
					n[o.Via == d.Chance]++
				}
			}
			c.same(fmt.Sprintf("much from %v s on went through %s", d.From, d.Chance), true, 3*n[true] >= 2*n[false])
		}
		if d.Through != "" {
			c.sentTo(d, from, to)
		}
		for _, m := range d.Spared {
			was := slices.ContainsFunc(down[m], func(a away) bool { return a.from < to-time.Millisecond && from+time.Millisecond < a.to })
			c.same(fmt.Sprintf("%s is down in the outage from %v s on", m, d.From), false, was)
		}
		for _, m := range d.Already {
			was := slices.ContainsFunc(down[m], func(a away) bool { return a.from < from && from < a.to })
			c.same(fmt.Sprintf("%s is down already at %v s", m, d.From), true, was)
		}
		if !d.Possibly {
			c.total(f, d)
		}
	}
}

// sentTo wants four in five of the operations that were due in the time to have gone to the member, give or take one.
func (c *recount) sentTo(d results.Downtime, from, to time.Duration) {
	member, n, all := d.Through, 1, 0
	for _, o := range c.load {
		if from <= o.Due && o.Due < to && c.isOf(o, d) {
			if all++; o.Via == member {
				n++
			}
		}
	}
	c.same(fmt.Sprintf("nearly all from %v s on were sent to %s", c.seconds(from), member), true, 5*n >= 4*all)
}

// short wants a gap that is no outage at that time, and counts its operations.
func (c *recount) short(g results.SlowGap) {
	its := func(o *history.Op) bool { return c.isOf(o, results.Downtime{Kind: g.Kind}) }
	all, _ := c.felt(its)
	i := slices.IndexFunc(all, func(a away) bool { return !a.outage && math.Abs(c.seconds(a.from)-g.At[0]) < 1e-5 })
	if c.same(fmt.Sprintf("the gap from %v s on is no outage", g.At[0]), true, i >= 0); i < 0 {
		return
	}
	answered, lost := c.shared(all[i].from, all[i].to, its)
	c.is("the end of that gap", g.At[1], c.seconds(all[i].to))
	c.is("the share that was answered in that gap", g.Answered, answered)
	c.is("the share that was lost in that gap", g.Lost, lost)
}

// shared returns how many of the operations were answered in the time, and how many that were due in it never were, as
// shares of those that were due.
func (c *recount) shared(from, to time.Duration, its func(*history.Op) bool) (answered, lost float64) {
	due := 0.0
	for _, o := range c.load {
		if !its(o) || o.Serializable {
			continue
		}
		if from <= turn(o) && turn(o) < to {
			if due++; !replied(o) {
				lost++
			}
		}
		if replied(o) && from < o.Return && o.Return < to {
			answered++
		}
	}
	return answered / due, lost / due
}

// total holds the listed outages of the same operations, and the unlisted ones, against all that these had.
func (c *recount) total(f results.Findings, d results.Downtime) {
	n, ms := d.Unlisted, d.UnlistedFor
	for _, o := range f.Outages {
		if o.Scope == d.Scope && o.Of == d.Of && o.Kind == d.Kind && !o.Possibly {
			n, ms = n+1, ms+o.Length
		}
	}
	all := c.certain(func(o *history.Op) bool { return c.isOf(o, d) })
	c.same(fmt.Sprintf("the number of outages of %s %s %s", d.Scope, d.Of, d.Kind), n, len(all))
	c.about(fmt.Sprintf("all outages of %s %s %s", d.Scope, d.Of, d.Kind), ms, together(all))
}

func (c *recount) isOf(o *history.Op, d results.Downtime) bool {
	return (d.Of == "" || c.belongs(o, d.Of)) && (d.Kind == "" || d.Kind == servedAs(o).String()+"s")
}

// pauses returns how much of the time lies in pauses of a second or more, in which none of the operations became due.
func (c *recount) pauses(from, to time.Duration, wanted func(*history.Op) bool) (total time.Duration) {
	edges := []time.Duration{from, to}
	for _, o := range c.load {
		if wanted(o) && !o.Serializable && from < turn(o) && turn(o) < to {
			edges = append(edges, turn(o))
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

// noLeader returns for how many milliseconds of the time nobody led, or only a member that had been deposed.
func (c *recount) noLeader(from, to time.Duration) (ms float64) {
	since := to
	for _, e := range c.h.Events {
		switch {
		case e.Kind != history.Leads || c.info.Leaderless && !c.info.LocalReads:
		case e.Subject == "" || !c.info.Leaderless && c.deposed(e):
			since = min(since, e.At)
		default:
			ms, since = ms+millis(max(0, min(e.At, to)-max(since, from))), to
		}
	}
	return ms + millis(max(0, to-max(since, from)))
}

// about is for sums of rounded milliseconds.
func (c *recount) about(what string, got, want float64) {
	if got < want-0.1 || got > want+0.1 {
		c.is(what, got, want)
	}
}

// certain returns the outages of the operations.
func (c *recount) certain(wanted func(*history.Op) bool) []away {
	all, _ := c.felt(wanted)
	return slices.DeleteFunc(all, func(a away) bool { return !a.outage })
}

// noReads returns for how many milliseconds the member was down, half a second or more between two
// answers to reads; and for how many more it was unable to serve.
func (c *recount) noReads(member string, down []away, unable float64) (ms float64) {
	ms = unable
	read := func(o *history.Op) bool { return o.Via == member && o.Kind == history.Read }
	if asked, _ := c.felt(read); len(asked) == 0 {
		return 0
	}
	answers := []time.Duration{0}
	for i := range c.h.Ops {
		if o := &c.h.Ops[i]; read(o) && o.Outcome == history.OK && (o.Stage == history.Load || o.Stage == history.Probing) {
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
		if inside && to > edges[i] && answers[next]-answers[next-1] >= 500*time.Millisecond {
			ms += millis(to - edges[i])
		}
	}
	return ms
}

func (c *recount) unended(a away) bool { return a.to >= c.end }

// memberDown returns for how many milliseconds the member was down, and for how many more it may have been, and reports
// whether it was at the end.
func (c *recount) memberDown(member string) (sure, maybe float64, lasted bool) {
	own, _ := c.felt(c.servedTo(member))
	all := append(slices.DeleteFunc(own, func(a away) bool { return !a.outage && !a.possibly }), c.unable(c.start, c.end, member)...)
	edges := []time.Duration{c.start, c.end}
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

// unfelt returns for how many milliseconds between the outages of all clients there was no leader or no majority.
func (c *recount) unfelt() (ms float64) {
	from := c.start
	for _, a := range append(c.certain(c.served), away{from: c.end}) {
		ms, from = ms+together(c.unable(from, a.from)), a.to
	}
	return ms
}

// wholly wants the listed outage of a member to be one of its outages, with the times next to it in which the member was
// neither asked nor able to serve.
func (c *recount) wholly(d results.Downtime) {
	if d.Kind != "" && !c.info.LocalReads {
		same := func(a away) bool { return math.Abs(c.seconds(a.from)-d.From)+math.Abs(c.seconds(a.to)-d.To()) < 1e-4 }
		its := c.certain(func(o *history.Op) bool { return c.isOf(o, d) })
		c.same(fmt.Sprintf("the %s through %s are down from %v s on", d.Kind, d.Of, d.From), true, slices.ContainsFunc(its, same))
		return
	}
	own, _ := c.felt(c.servedTo(d.Of))
	for _, a := range own {
		if !a.outage && !a.possibly || c.seconds(a.from) > d.To()-1e-5 || c.seconds(a.to) < d.From+1e-5 {
			continue
		}
		from, to := a.from, a.to
		for _, u := range c.unable(c.start, c.h.Events[len(c.h.Events)-1].At, d.Of) {
			if a.outage && u.from < a.from && a.from <= u.to {
				from = max(u.from, a.from-a.sooner)
			}
			if a.outage && u.from <= a.to && a.to < u.to {
				to = min(u.to, a.to+a.later)
			}
		}
		what := fmt.Sprintf("the outage of %s from %v s on", d.Of, d.From)
		c.about("the beginning of "+what, 1e3*d.From, 1e3*c.seconds(from))
		c.about("the length of "+what, d.Length, millis(to-from))
		c.about("the unseen time around "+what, d.Unseen, millis(a.sooner+a.length()+a.later-(to-from)))
		return
	}
	c.wrong = append(c.wrong, fmt.Sprintf("%s had no outage from %v s on", d.Of, d.From))
}

// unable returns those times of lacking that last half a second or more.
func (c *recount) unable(from, to time.Duration, some ...string) []away {
	return slices.DeleteFunc(c.lacking(from, to, some...), func(a away) bool { return a.length() < 500*time.Millisecond })
}

// lacking returns the times in which there was no leader, or no majority as noMajority has it; without leaders,
// also those in which the one member had no status.
func (c *recount) lacking(from, to time.Duration, some ...string) (all []away) {
	var sick []away
	if len(some) == 1 && c.info.Leaderless && c.info.LocalReads {
		sick = c.sick(some[0])
	}
	edges := []time.Duration{from, to}
	for _, e := range c.h.Events {
		if (e.Kind == history.Leads || e.Kind == history.Down || changes(e)) && from < e.At && e.At < to {
			edges = append(edges, e.At)
		}
	}
	slices.Sort(edges)
	edges = slices.Compact(edges)
	for i, at := range edges[1:] { // between which nothing changes
		silent := slices.ContainsFunc(sick, func(a away) bool { return a.from <= edges[i] && at <= a.to })
		switch last := len(all) - 1; {
		case !silent && c.noLeader(edges[i], at)+c.noMajority(edges[i], at, some...) == 0:
		case last >= 0 && all[last].to == edges[i]:
			all[last].to = at
		default:
			all = append(all, away{from: edges[i], to: at, outage: true})
		}
	}
	return all
}

// changes reports whether the event may change who has a majority.
func changes(e history.Event) bool {
	kinds := []history.EventKind{history.Up, history.Held, history.Released, history.Degraded, history.Restored}
	return e.Exited() || slices.Contains(kinds, e.Kind)
}

func together(all []away) (ms float64) {
	for _, a := range all {
		ms += millis(a.length())
	}
	return ms
}

// noMajority returns for how many milliseconds of the time no member ran that exchanged packets with a majority that ran;
// none of those named, if any is, which must also reach a client. Where members answer reads alone, each is its own majority.
func (c *recount) noMajority(from, to time.Duration, some ...string) (ms float64) {
	members, clients := c.info.NodesIn(c.h), c.info.ClientsIn(c.h)
	if len(some) == 0 {
		some, clients = members, nil
	} else if c.info.LocalReads {
		members = some
	}
	past := slices.DeleteFunc(slices.Clone(c.h.Events), func(e history.Event) bool { return !changes(e) })
	for i, e := range past {
		next := to
		if i+1 < len(past) {
			next = min(to, past[i+1].At)
		}
		if part := next - max(from, e.At); part > 0 && !hasMajority(some, members, clients, past[:i+1]) {
			ms += millis(part)
		}
	}
	return ms
}

func hasMajority(some, members, clients []string, past []history.Event) bool {
	sign := map[history.EventKind]int{history.Held: 1, history.Degraded: 1, history.Released: -1, history.Restored: -1}
	talk := func(a, b string) bool {
		broken, exited := 0, map[string]bool{}
		for _, e := range past {
			switch {
			case e.Subject != a && e.Subject != b:
			case e.State == history.Dead || e.State == history.Paused:
				broken += sign[e.Kind]
			case e.Exited() || e.Kind == history.Up:
				exited[e.Subject] = e.Exited()
			}
			for _, l := range e.Overlay {
				if l.Cut && (l.From == a && l.To == b || l.From == b && l.To == a) {
					broken += sign[e.Kind]
				}
			}
		}
		return broken <= 0 && !exited[a] && !exited[b]
	}
	return slices.ContainsFunc(some, func(a string) bool {
		if len(clients) > 0 && !slices.ContainsFunc(clients, func(b string) bool { return talk(a, b) }) {
			return false
		}
		return slices.ContainsFunc(members, func(hub string) bool {
			near := slices.DeleteFunc(slices.Clone(members), func(b string) bool { return !talk(hub, b) })
			return slices.Contains(near, a) && 2*len(near) > len(members)
		})
	})
}
