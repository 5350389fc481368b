package numbers

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/outage"
	"github.com/reckon-bench/reckon/results"
)

// force is what faults do to members and links at one instant, and what came of it for each strike.
type force struct {
	members, clients []string
	held             map[string]int    // by member: how often it is dead or paused
	cut, impaired    map[[2]string]int // by path; a cut one is impaired too
	exited           map[string]bool   // by member: its process ended under a fault, and has not answered since
	leader           string
	led              []history.Event // each time that a member began to lead

	strikes map[int]*effect
	away    timeline // when each member was kept from a majority
	stopped timeline // when each was held dead or paused
	out     timeline // the same, or from all clients; members that exited do not count as running
}

// A timeline has, by member, the times in which it lacked something; the last one may end never.
type timeline map[string][]Span

func (t timeline) note(member string, has bool, at time.Duration) {
	last := len(t[member]) - 1
	switch lacked := last >= 0 && t[member][last].To == outage.Never; {
	case !has && !lacked:
		t[member] = append(t[member], Span{at, outage.Never})
	case has && lacked:
		t[member][last].To = at
	}
}

// overlapping returns the member's spans that end after from and begin before to.
func (t timeline) overlapping(member string, from, to time.Duration) []Span {
	all := t[member]
	all = all[sort.Search(len(all), func(i int) bool { return all[i].To > from }):]
	return all[:sort.Search(len(all), func(i int) bool { return all[i].From >= to })]
}

// within returns for how long of the span the member lacked it.
func (t timeline) within(member string, from, to time.Duration) (total time.Duration) {
	for _, s := range t.overlapping(member, from, to) {
		total += max(0, min(s.To, to)-max(s.From, from))
	}
	return total
}

// anybody stands for all members together, in force.away.
const anybody = ""

// effect is what a strike did.
type effect struct {
	something    bool // it acted on a member or a link
	empty        bool // it was seen to act on none
	tookLeader   bool // from a majority
	clock        bool // it only set a clock
	clients      bool // it acted on their links
	harmedLeader bool // its disk or process; a wrong clock stops nobody
	tookMajority bool
	felled       time.Duration // when a member that it harmed exited, and left no majority or no leader; 0: never
	redundant    bool          // it only acted on paths that were cut, or of stopped members, from before it until after it
	unused       [][2]string   // those paths of stopped members
	restarted    string        // the member that it started again, so as to act on its process
	troubled     []string      // members that it harmed without stopping them
	could        []string      // members that could serve a client when its heal began
	healing      bool
}

// forces replays what the record says was done to members and links.
func (r *Reading) forces() *force {
	f := &force{
		members: r.Info.NodesIn(r.H), clients: r.Info.ClientsIn(r.H), held: map[string]int{}, cut: map[[2]string]int{}, impaired: map[[2]string]int{},
		strikes: map[int]*effect{}, away: timeline{}, out: timeline{}, stopped: timeline{}, exited: map[string]bool{},
	}
	ended := map[string]time.Duration{}
	open := map[int]*effect{} // the strikes that may still stop being redundant
	note := func(at time.Duration) {
		running := f.withExits()
		for _, m := range f.members {
			f.away.note(m, f.joined(m), at)
			f.stopped.note(m, f.held[m] == 0, at)
			able := running.joined(m) || r.Info.LocalReads && running.held[m] == 0 // such a store needs none
			f.out.note(m, able && f.reachable(m), at)
		}
		f.away.note(anybody, f.anyMajority(), at)
		for i, k := range open {
			if k.healing {
				delete(open, i)
			} else if slices.ContainsFunc(k.unused, func(p [2]string) bool { return running.held[p[0]]+running.held[p[1]] == 0 }) {
				k.redundant = false
			}
		}
	}
	for _, e := range r.H.Events {
		i, struck := e.Strike()
		if e.Exited() || e.Kind == history.Up && f.exited[e.Subject] {
			whole := f.anyMajority()
			if f.exited[e.Subject] = e.Exited(); e.Exited() && whole && (!f.anyMajority() || e.Subject == f.leader) {
				f.fell(e)
			}
			note(e.At)
		}
		switch {
		case e.Kind == history.Leads:
			if e.Subject != "" { // that nobody leads is recorded before the kill that caused it
				f.leader, f.led = e.Subject, append(f.led, e)
			}
			continue
		case e.Kind == history.Down:
			ended[e.Subject] = e.At
			continue
		case !struck:
			continue
		case f.strikes[i] == nil:
			f.strikes[i] = &effect{}
		}
		switch e.Kind {
		case history.Held, history.Released, history.Degraded, history.Restored, history.Healed:
		default:
			continue
		}
		if at, down := ended[e.Subject]; down && e.Kind == history.Held && e.State != history.Dead && e.State != history.Paused && r.began(i, at) {
			f.strikes[i].restarted, f.strikes[i].tookLeader = e.Subject, f.leader == e.Subject
		}
		for _, l := range e.Overlay {
			if slices.Contains(f.clients, l.From) || slices.Contains(f.clients, l.To) {
				f.strikes[i].clients = true
			}
		}
		led, whole := f.majority(f.leader), f.anyMajority()
		f.apply(e, f.strikes[i])
		open[i] = f.strikes[i]
		if led && whole && !f.majority(f.leader) {
			f.strikes[i].tookLeader = true
		}
		if whole && !f.anyMajority() {
			f.strikes[i].tookMajority = true
		}
		note(e.At)
	}
	return f
}

// fell puts the exit down to the last strike that harms the member.
func (f *force) fell(exit history.Event) {
	for _, i := range slices.Backward(slices.Sorted(maps.Keys(f.strikes))) {
		if k := f.strikes[i]; !k.healing && slices.Contains(k.troubled, exit.Subject) {
			k.felled, k.tookMajority = cmp.Or(k.felled, exit.At), k.tookMajority || !f.anyMajority()
			return
		}
	}
}

// began reports whether the strike had begun to act at the instant.
func (r *Reading) began(strike int, at time.Duration) bool {
	return strike < len(r.strikes) && r.strikes[strike].Acted != nil && at >= r.at(*r.strikes[strike].Acted)
}

func (f *force) apply(e history.Event, of *effect) {
	by := 1
	switch e.Kind {
	case history.Released, history.Restored, history.Healed:
		if !of.healing {
			of.healing, of.could = true, f.couldServe()
		}
		by = -1
	}
	switch e.Kind {
	case history.Held, history.Released:
		of.something, of.redundant = true, false
		if e.State == history.Dead || e.State == history.Paused {
			f.held[e.Subject] = max(0, f.held[e.Subject]+by)
		} else if e.Kind == history.Held && !slices.Contains(of.troubled, e.Subject) {
			of.troubled = append(of.troubled, e.Subject)
			of.clock = strings.HasPrefix(string(e.State), "clock")
			of.harmedLeader = of.harmedLeader || e.Subject == f.leader && !of.clock
		}
	case history.Degraded, history.Restored:
		of.redundant = of.redundant || !of.something && len(e.Overlay) > 0
		of.something, of.empty = of.something || len(e.Overlay) > 0, of.empty || len(e.Overlay) == 0
		stopped := f.withExits().held
		for _, l := range e.Overlay {
			path := [2]string{l.From, l.To}
			if min(f.cut[path], f.cut[path]+by) <= 0 {
				of.redundant, of.unused = of.redundant && stopped[l.From]+stopped[l.To] > 0, append(of.unused, path)
			}
			f.impaired[path] = max(0, f.impaired[path]+by)
			if l.Cut {
				f.cut[path] = max(0, f.cut[path]+by)
			}
		}
	}
}

// majority reports whether the member runs and exchanges packets with a majority, itself among it.
func (f *force) majority(member string) bool { return f.reaches(member, f.cut) }

// joined reports whether the member runs and exchanges packets with one that has a majority, and so may follow a leader.
func (f *force) joined(member string) bool {
	return f.held[member] == 0 &&
		slices.ContainsFunc(f.members, func(m string) bool { return f.linked(m, member) && f.majority(m) })
}

// linked reports whether neither direction between the hosts is cut.
func (f *force) linked(a, b string) bool { return f.cut[[2]string{a, b}]+f.cut[[2]string{b, a}] == 0 }

// reachable reports whether some client exchanges packets with the member.
func (f *force) reachable(member string) bool {
	return len(f.clients) == 0 || slices.ContainsFunc(f.clients, func(c string) bool { return f.linked(c, member) })
}

// anyMajority reports whether some member has a majority without those that exited. For a member's own outage these
// count as running: an exit is the store's doing.
func (f *force) anyMajority() bool {
	return slices.ContainsFunc(f.members, f.withExits().majority)
}

// withExits returns the state as if members that exited had been killed.
func (f *force) withExits() *force {
	g := *f
	g.held = maps.Clone(f.held)
	for m, gone := range f.exited {
		if gone {
			g.held[m]++
		}
	}
	return &g
}

func (f *force) reaches(member string, broken map[[2]string]int) bool {
	if member == "" || f.held[member] > 0 {
		return false
	}
	n := 0
	for _, m := range f.members {
		if f.held[m] == 0 && broken[[2]string{m, member}] == 0 && broken[[2]string{member, m}] == 0 {
			n++
		}
	}
	return 2*n > len(f.members)
}

// couldServe returns the members that could serve a client: no link impaired between them and a majority,
// nor between them and some client.
func (f *force) couldServe() (able []string) {
	for _, m := range f.members {
		asks := func(c string) bool { return f.impaired[[2]string{c, m}] == 0 && f.impaired[[2]string{m, c}] == 0 }
		if f.reaches(m, f.impaired) && slices.ContainsFunc(f.clients, asks) {
			able = append(able, m)
		}
	}
	return able
}

// freeFor returns how long before the end of the span the member was last kept from a majority; 0 where it never was in
// the span.
func (f *force) freeFor(member string, from, to time.Duration) (free time.Duration) {
	for _, s := range f.away.overlapping(member, from, to) {
		free = max(0, to-s.To)
	}
	return free
}

// leaderAt returns who led at the instant; "" where nobody was seen to.
func (r *Reading) leaderAt(at time.Duration) string {
	led := r.force.led
	if n := sort.Search(len(led), func(i int) bool { return led[i].At > at }); n > 0 {
		return led[n-1].Subject
	}
	return ""
}

// Faults returns the strikes that acted as package outage looks for a cause among them, and the place of
// each in the summary; times are since the start of the load.
func Faults(strikes []results.Strike) (faults []outage.Fault, place []int) {
	for i, k := range strikes {
		if k.Struck != nil && !k.Nothing {
			place = append(place, i)
		}
	}
	slices.SortStableFunc(place, func(a, b int) int { return cmp.Compare(*strikes[a].Acted, *strikes[b].Acted) })
	for _, i := range place {
		k := strikes[i]
		f := outage.Fault{
			Acted: duration(*k.Acted), Healed: outage.Never,
			Leader: k.TookLeader, Majority: k.TookMajority, Harmed: k.HarmedLeader, Redundant: k.Redundant, Mild: k.Clock,
		}
		if k.Felled != nil {
			f.Felled = duration(*k.Felled)
		}
		if strikes[i].Healed != nil {
			f.Healed = duration(*strikes[i].Healed)
		}
		faults = append(faults, f)
	}
	return faults, place
}

func duration(s float64) time.Duration { return time.Duration(s * 1e9) }

// CauseOf returns the strike to which an outage belongs that began at the instant, in seconds since the
// start of the load, or whether it belongs to the heal of that strike; -1 where there is none. The floor is
// in milliseconds.
func CauseOf(strikes []results.Strike, begin, floor float64) (strike int, heal bool) {
	faults, place := Faults(strikes)
	c := outage.CauseOf(duration(begin), faults, duration(floor/1e3))
	if c.Fault < 0 {
		return -1, false
	}
	return place[c.Fault], c.Heal
}
