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

// faultState is the state of members and links under faults at one instant, and the effect of each fault so far.
type faultState struct {
	members, clients []string
	held             map[string]int    // by member: how many faults keep it dead or paused
	cut, impaired    map[[2]string]int // by path; a cut one is impaired too
	exited           map[string]bool   // by member: its process ended under a fault, and has not answered since
	leader           string
	led              []history.Event // each time that a member began to lead

	strikes map[int]*faultEffect
	away    timeline // when each member was kept from a majority
	stopped timeline // when each was held dead or paused
	out     timeline // when each was kept from a majority or from all clients; members that exited count as stopped
}

// timeline holds, by member, the spans in which the member lacked something. The last span may end at outage.Never.
type timeline map[string][]Span

func (t timeline) update(member string, has bool, at time.Duration) {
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

// totalWithin returns how much of the time between from and to lies in the member's spans.
func (t timeline) totalWithin(member string, from, to time.Duration) (total time.Duration) {
	for _, s := range t.overlapping(member, from, to) {
		total += max(0, min(s.To, to)-max(s.From, from))
	}
	return total
}

// wholeCluster is the key in faultState.away for the times in which no member had a majority.
const wholeCluster = ""

// faultEffect is what one fault injection did.
type faultEffect struct {
	acted          bool // it acted on a member or a link
	empty          bool // it was seen to act on none
	tookLeader     bool // it separated the leader from a majority
	clock          bool // it only set a clock
	clients        bool // it acted on the links of clients
	harmedLeader   bool // it hit the leader's disk or process; a wrong clock does not count
	tookMajority   bool
	exitedAt       time.Duration // when a member that it hit exited, leaving no majority or no leader; 0: never
	redundant      bool          // all its paths were already cut, or led to stopped members, for its whole duration
	unused         [][2]string   // those paths of stopped members
	restarted      string        // the member that it started again, so as to act on its process
	faultedMembers []string      // members that it hit without stopping them
	couldServe     []string      // members that could serve a client when its heal began
	healing        bool
}

// replayFaults replays what the record says was done to members and links.
func (r *Reading) replayFaults() *faultState {
	f := &faultState{
		members: r.Info.NodesIn(r.H), clients: r.Info.ClientsIn(r.H), held: map[string]int{}, cut: map[[2]string]int{}, impaired: map[[2]string]int{},
		strikes: map[int]*faultEffect{}, away: timeline{}, out: timeline{}, stopped: timeline{}, exited: map[string]bool{},
	}
	ended := map[string]time.Duration{}
	open := map[int]*faultEffect{} // the faults that may still stop being redundant
	note := func(at time.Duration) {
		running := f.withExits()
		for _, m := range f.members {
			f.away.update(m, f.canFollowLeader(m), at)
			f.stopped.update(m, f.held[m] == 0, at)
			able := running.canFollowLeader(m) || (r.Info.LocalReads && running.held[m] == 0) // local reads need no majority
			f.out.update(m, able && f.reachable(m), at)
		}
		f.away.update(wholeCluster, f.anyMajority(), at)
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
		if e.Exited() || (e.Kind == history.Up && f.exited[e.Subject]) {
			whole := f.anyMajority()
			if f.exited[e.Subject] = e.Exited(); e.Exited() && whole && (!f.anyMajority() || e.Subject == f.leader) {
				f.attributeExit(e)
			}
			note(e.At)
		}
		switch {
		case e.Kind == history.Leads:
			if e.Subject != "" { // the loss of a leader is recorded before the kill that caused it
				f.leader, f.led = e.Subject, append(f.led, e)
			}
			continue
		case e.Kind == history.Down:
			ended[e.Subject] = e.At
			continue
		case !struck:
			continue
		case f.strikes[i] == nil:
			f.strikes[i] = &faultEffect{}
		}
		switch e.Kind {
		case history.Held, history.Released, history.Degraded, history.Restored, history.Healed:
		default:
			continue
		}
		if at, down := ended[e.Subject]; down && e.Kind == history.Held && e.State != history.Dead && e.State != history.Paused && r.faultBegun(i, at) {
			f.strikes[i].restarted, f.strikes[i].tookLeader = e.Subject, f.leader == e.Subject
		}
		for _, l := range e.Overlay {
			if slices.Contains(f.clients, l.From) || slices.Contains(f.clients, l.To) {
				f.strikes[i].clients = true
			}
		}
		led, whole := f.hasMajority(f.leader), f.anyMajority()
		f.apply(e, f.strikes[i])
		open[i] = f.strikes[i]
		if led && whole && !f.hasMajority(f.leader) {
			f.strikes[i].tookLeader = true
		}
		if whole && !f.anyMajority() {
			f.strikes[i].tookMajority = true
		}
		note(e.At)
	}
	return f
}

// attributeExit attributes the exit to the last active node fault on the member.
func (f *faultState) attributeExit(exit history.Event) {
	for _, i := range slices.Backward(slices.Sorted(maps.Keys(f.strikes))) {
		if k := f.strikes[i]; !k.healing && slices.Contains(k.faultedMembers, exit.Subject) {
			k.exitedAt, k.tookMajority = cmp.Or(k.exitedAt, exit.At), k.tookMajority || !f.anyMajority()
			return
		}
	}
}

// faultBegun reports whether the fault had begun to act at the given time.
func (r *Reading) faultBegun(strike int, at time.Duration) bool {
	return strike < len(r.strikes) && r.strikes[strike].Acted != nil && at >= r.at(*r.strikes[strike].Acted)
}

func (f *faultState) apply(e history.Event, of *faultEffect) {
	by := 1
	switch e.Kind {
	case history.Released, history.Restored, history.Healed:
		if !of.healing {
			of.healing, of.couldServe = true, f.couldServe()
		}
		by = -1
	}
	switch e.Kind {
	case history.Held, history.Released:
		of.acted, of.redundant = true, false
		if e.State == history.Dead || e.State == history.Paused {
			f.held[e.Subject] = max(0, f.held[e.Subject]+by)
		} else if e.Kind == history.Held && !slices.Contains(of.faultedMembers, e.Subject) {
			of.faultedMembers = append(of.faultedMembers, e.Subject)
			of.clock = strings.HasPrefix(string(e.State), "clock")
			of.harmedLeader = of.harmedLeader || (e.Subject == f.leader && !of.clock)
		}
	case history.Degraded, history.Restored:
		of.redundant = of.redundant || (!of.acted && len(e.Overlay) > 0)
		of.acted, of.empty = of.acted || len(e.Overlay) > 0, of.empty || len(e.Overlay) == 0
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

// hasMajority reports whether the member runs and exchanges packets with a majority, itself among it.
func (f *faultState) hasMajority(member string) bool { return f.reachesMajority(member, f.cut) }

// canFollowLeader reports whether the member runs and exchanges packets with a member that has a majority.
func (f *faultState) canFollowLeader(member string) bool {
	return f.held[member] == 0 &&
		slices.ContainsFunc(f.members, func(m string) bool { return f.linked(m, member) && f.hasMajority(m) })
}

// linked reports whether neither direction between the hosts is cut.
func (f *faultState) linked(a, b string) bool {
	return f.cut[[2]string{a, b}]+f.cut[[2]string{b, a}] == 0
}

// reachable reports whether some client exchanges packets with the member.
func (f *faultState) reachable(member string) bool {
	return len(f.clients) == 0 || slices.ContainsFunc(f.clients, func(c string) bool { return f.linked(c, member) })
}

// anyMajority reports whether some member has a majority, not counting members that exited. For a member's own outage
// they do count as running, because an exit is the store's own behaviour.
func (f *faultState) anyMajority() bool {
	return slices.ContainsFunc(f.members, f.withExits().hasMajority)
}

// withExits returns the state as if members that exited had been killed.
func (f *faultState) withExits() *faultState {
	g := *f
	g.held = maps.Clone(f.held)
	for m, gone := range f.exited {
		if gone {
			g.held[m]++
		}
	}
	return &g
}

func (f *faultState) reachesMajority(member string, broken map[[2]string]int) bool {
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
func (f *faultState) couldServe() (able []string) {
	for _, m := range f.members {
		asks := func(c string) bool { return f.impaired[[2]string{c, m}] == 0 && f.impaired[[2]string{m, c}] == 0 }
		if f.reachesMajority(m, f.impaired) && slices.ContainsFunc(f.clients, asks) {
			able = append(able, m)
		}
	}
	return able
}

// timeSinceRejoin returns how long before the end of the span the member last regained a majority. It returns 0 if the
// member was never without one in the span.
func (f *faultState) timeSinceRejoin(member string, from, to time.Duration) (free time.Duration) {
	for _, s := range f.away.overlapping(member, from, to) {
		free = max(0, to-s.To)
	}
	return free
}

// leaderAt returns who led at the instant; "" where nobody was seen to.
func (r *Reading) leaderAt(at time.Duration) string {
	led := r.state.led
	if n := sort.Search(len(led), func(i int) bool { return led[i].At > at }); n > 0 {
		return led[n-1].Subject
	}
	return ""
}

// Faults converts the injections that took effect to the form in which package outage searches for a cause. place holds
// the index of each in strikes. Times are since the start of the load.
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

// CauseOf returns the index of the fault that caused an outage, or -1, and whether the cause was that fault's heal.
// begin is the start of the outage, in seconds since the start of the load. floor is the minimum outage length in
// milliseconds.
func CauseOf(strikes []results.Strike, begin, floor float64) (strike int, heal bool) {
	faults, place := Faults(strikes)
	c := outage.CauseOf(duration(begin), faults, duration(floor/1e3))
	if c.Fault < 0 {
		return -1, false
	}
	return place[c.Fault], c.Heal
}
