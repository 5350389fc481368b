package numbers

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// faultState is the state of members and links under faults at one instant, and the effect of each fault so far.
type faultState struct {
	members, clients []string
	localReads       bool // members answer reads without a majority

	now        *replay.State
	countExits bool                     // members that exited count as stopped
	lastDown   map[string]time.Duration // by member: its latest Down event

	effects map[int]*faultEffect // by fault number
	active  map[int]*faultEffect // the faults that have acted, and whose heal has not begun

	noMajority memberSpans // when each member was kept from a majority
	keptOut    memberSpans // when each was kept from a majority or from all clients; an exit counts as a stop
	cutClients memberSpans // by client; see recordCutClients
}

// memberSpans holds, by member, the sorted spans in which a condition held. The last span may end at outage.Never.
type memberSpans map[string][]Span

// update records whether the condition holds for the member from the given time on.
func (m memberSpans) update(member string, holds bool, at time.Duration) {
	last := len(m[member]) - 1
	open := last >= 0 && m[member][last].To == outage.Never
	switch {
	case holds && !open:
		m[member] = append(m[member], Span{From: at, To: outage.Never})
	case !holds && open:
		m[member][last].To = at
	}
}

// overlapping returns the member's spans that end after from and begin before to.
func (m memberSpans) overlapping(member string, from, to time.Duration) []Span {
	all := m[member]
	all = all[sort.Search(len(all), func(i int) bool { return all[i].To > from }):]
	return all[:sort.Search(len(all), func(i int) bool { return all[i].From >= to })]
}

// totalWithin returns how much of the time between from and to lies in the member's spans.
func (m memberSpans) totalWithin(member string, from, to time.Duration) (total time.Duration) {
	for _, s := range m.overlapping(member, from, to) {
		total += max(0, min(s.To, to)-max(s.From, from))
	}
	return total
}

// wholeCluster is the key in faultState.noMajority for the times in which no member had a majority.
const wholeCluster = ""

// faultEffect is what one fault injection did.
type faultEffect struct {
	acted          bool          // it acted on a member or a link
	emptyOverlay   bool          // it recorded an overlay without paths
	tookLeader     bool          // it separated the leader from a majority
	takenLeader    string        // that leader, until it has a majority again
	leaderBackAt   time.Duration // when it had one again, before the heal began; 0: never
	clockOnly      bool          // it only set a clock
	hitClients     bool          // it acted on the links of clients
	hitLeader      bool          // it hit the leader's disk or process; a wrong clock does not count
	tookMajority   bool          // it left no member with a majority
	exitedAt       time.Duration // when a member that it hit exited, leaving no majority or no leader; 0: never
	redundant      bool          // all its paths were already cut, or led to stopped members, for its whole duration
	uncutPaths     []link.Path   // its paths that no other fault had cut
	restarted      string        // the member that it started again, so as to act on its process
	faultedMembers []string      // members that it hit without stopping them
	couldServe     []string      // members that could serve a client when its heal began
	healing        bool          // its heal has begun
}

// replayFaults derives the effect of each fault, and who had a majority, from the run's timeline.
func replayFaults(r *record, injections []results.Injection, timeline *replay.Timeline) *faultState {
	f := &faultState{
		members: r.Info.NodesIn(r.H), clients: r.Info.ClientsIn(r.H), localReads: r.Info.LocalReads,
		now: timeline.Initial(), lastDown: map[string]time.Duration{},
		effects: map[int]*faultEffect{}, active: map[int]*faultEffect{},
		noMajority: memberSpans{}, keptOut: memberSpans{}, cutClients: memberSpans{},
	}
	for _, next := range timeline.Changes() {
		e := next.Event
		if e.Exited() || (e.Kind == history.Up && f.now.Exited(e.Subject)) {
			f.applyExitOrReturn(next)
		}
		if e.Kind == history.Down {
			f.lastDown[e.Subject] = e.At
		} else if i, ofFault := e.InjectionNumber(); ofFault {
			replayFaultEvent(r, injections, f, i, next)
		}
		f.now = next
	}
	return f
}

// replayFaultEvent applies an event of fault i, and notes whether it took the leader or the majority.
func replayFaultEvent(r *record, injections []results.Injection, f *faultState, i int, next *replay.State) {
	if f.effects[i] == nil {
		f.effects[i] = &faultEffect{}
	}
	e := next.Event
	effect := f.effects[i]
	leader := f.now.LastLeader
	switch e.Kind {
	case history.Held, history.Released, history.Degraded, history.Restored, history.Healed:
	default:
		return
	}
	// A member that went down while a node fault was being injected was restarted for that fault.
	nodeFault := e.Kind == history.Held && !stopsMember(e.State)
	if at, wentDown := f.lastDown[e.Subject]; nodeFault && wentDown && faultBegun(r, injections, i, at) {
		effect.restarted = e.Subject
		effect.tookLeader = leader == e.Subject
	}
	if slices.ContainsFunc(e.Overlay, f.isClientPath) {
		effect.hitClients = true
	}
	hadLeader := f.hasMajority(leader)
	hadMajority := f.anyMajority()
	f.noteEffect(e, effect)
	f.now = next
	if hadLeader && hadMajority && !f.hasMajority(leader) {
		effect.tookLeader = true
		effect.takenLeader = leader
		effect.leaderBackAt = 0
	}
	if hadMajority && !f.anyMajority() {
		effect.tookMajority = true
	}
	if effect.healing {
		delete(f.active, i)
	} else {
		f.active[i] = effect
	}
	f.recordState(e.At)
}

// stopsMember reports whether a member in that state does not run.
func stopsMember(s history.State) bool { return s == history.Dead || s == history.Paused }

func (f *faultState) isClientPath(l history.Layer) bool {
	return slices.Contains(f.clients, l.From) || slices.Contains(f.clients, l.To)
}

// applyExitOrReturn applies the exit of a member's process, or the member's first answer after one.
func (f *faultState) applyExitOrReturn(next *replay.State) {
	e := next.Event
	hadMajority := f.anyMajority()
	f.now = next
	if e.Exited() && hadMajority && (!f.anyMajority() || e.Subject == f.now.LastLeader) {
		f.attributeExit(e)
	}
	f.recordState(e.At)
}

// recordState adds the current state to the spans. An active fault stops being redundant once both ends of one of
// its own paths run, and stops keeping the leader once that has a majority.
func (f *faultState) recordState(at time.Duration) {
	withExits := f.withExits()
	for _, m := range f.members {
		f.noMajority.update(m, !f.canFollowLeader(m), at)
		able := withExits.canFollowLeader(m) || (f.localReads && withExits.runs(m))
		f.keptOut.update(m, !able || !f.reachable(m), at)
	}
	f.noMajority.update(wholeCluster, !f.anyMajority(), at)
	f.recordCutClients(at)
	bothRun := func(p link.Path) bool { return withExits.runs(p.From) && withExits.runs(p.To) }
	for _, effect := range f.active {
		if slices.ContainsFunc(effect.uncutPaths, bothRun) {
			effect.redundant = false
		}
		if withExits.hasMajority(effect.takenLeader) {
			effect.takenLeader = ""
			effect.leaderBackAt = at
		}
	}
}

// attributeExit attributes the exit to the last active node fault on the member.
func (f *faultState) attributeExit(exit history.Event) {
	for _, i := range slices.Backward(slices.Sorted(maps.Keys(f.active))) {
		if effect := f.active[i]; slices.Contains(effect.faultedMembers, exit.Subject) {
			effect.exitedAt = cmp.Or(effect.exitedAt, exit.At)
			effect.tookMajority = effect.tookMajority || !f.anyMajority()
			return
		}
	}
}

// faultBegun reports whether the fault had begun to act at the given time.
func faultBegun(r *record, injections []results.Injection, injection int, at time.Duration) bool {
	return injection < len(injections) && injections[injection].Acted != nil &&
		at >= r.instantAt(*injections[injection].Acted)
}

// noteEffect adds one event of a fault to its effect. The state is that before the event.
func (f *faultState) noteEffect(e history.Event, effect *faultEffect) {
	switch e.Kind {
	case history.Released, history.Restored, history.Healed:
		if !effect.healing {
			effect.healing, effect.couldServe = true, f.couldServe()
		}
	}
	switch e.Kind {
	case history.Held, history.Released:
		f.noteHold(e, effect)
	case history.Degraded, history.Restored:
		f.noteOverlay(e, effect)
	}
}

// noteHold adds a Held or Released event to the effect.
func (f *faultState) noteHold(e history.Event, effect *faultEffect) {
	effect.acted = true
	effect.redundant = false
	if e.Kind == history.Held && !stopsMember(e.State) && !slices.Contains(effect.faultedMembers, e.Subject) {
		effect.faultedMembers = append(effect.faultedMembers, e.Subject)
		effect.clockOnly = strings.HasPrefix(string(e.State), "clock")
		effect.hitLeader = effect.hitLeader || (e.Subject == f.now.LastLeader && !effect.clockOnly)
	}
}

// noteOverlay adds a Degraded or Restored event to the effect.
func (f *faultState) noteOverlay(e history.Event, effect *faultEffect) {
	if len(e.Overlay) == 0 {
		effect.emptyOverlay = true
		return
	}
	if !effect.acted {
		effect.acted = true
		effect.redundant = true // until one of its paths makes a difference
	}
	ownCuts := 0
	withExits := f.withExits()
	if e.Kind == history.Restored {
		ownCuts = 1
	}
	for _, l := range e.Overlay {
		path := link.Path{From: l.From, To: l.To}
		if _, cuts := f.now.Faults(path); cuts <= ownCuts {
			effect.redundant = effect.redundant && !(withExits.runs(l.From) && withExits.runs(l.To))
			effect.uncutPaths = append(effect.uncutPaths, path)
		}
	}
}

// runs reports whether the member is not stopped.
func (f *faultState) runs(member string) bool {
	return !f.now.Stopped(member) && !(f.countExits && f.now.Exited(member))
}

// hasMajority reports whether the member runs and exchanges packets with a majority, itself among it.
func (f *faultState) hasMajority(member string) bool { return f.reachesMajority(member, f.areLinked) }

// canFollowLeader reports whether the member is running and is connected to a member that has a majority.
func (f *faultState) canFollowLeader(member string) bool {
	return f.runs(member) &&
		slices.ContainsFunc(f.members, func(m string) bool { return f.areLinked(m, member) && f.hasMajority(m) })
}

// areLinked reports whether neither direction between the hosts is cut.
func (f *faultState) areLinked(a, b string) bool {
	_, there := f.now.Faults(link.Path{From: a, To: b})
	_, back := f.now.Faults(link.Path{From: b, To: a})
	return there+back == 0
}

// isUnimpaired reports whether no fault affects either direction between the hosts.
func (f *faultState) isUnimpaired(a, b string) bool {
	there, _ := f.now.Faults(link.Path{From: a, To: b})
	back, _ := f.now.Faults(link.Path{From: b, To: a})
	return there+back == 0
}

// reachable reports whether at least one client is connected to the member. It is true if there are no clients.
func (f *faultState) reachable(member string) bool {
	return len(f.clients) == 0 || slices.ContainsFunc(f.clients, func(c string) bool { return f.areLinked(c, member) })
}

// anyMajority reports whether some member has a majority, not counting members that exited. For a member's own outage
// they do count as running, because an exit is the store's own behaviour.
func (f *faultState) anyMajority() bool {
	return slices.ContainsFunc(f.members, f.withExits().hasMajority)
}

// withExits returns the state as if members that exited had been killed.
func (f *faultState) withExits() *faultState {
	g := *f
	g.countExits = true
	return &g
}

// reachesMajority reports whether the member runs and is connected to a majority of running members.
func (f *faultState) reachesMajority(member string, connected func(a, b string) bool) bool {
	if member == "" || !f.runs(member) {
		return false
	}
	n := 0
	for _, m := range f.members {
		if f.runs(m) && connected(m, member) {
			n++
		}
	}
	return 2*n > len(f.members)
}

// couldServe returns the members that have unimpaired links to a majority and to some client.
func (f *faultState) couldServe() (able []string) {
	for _, m := range f.members {
		unimpaired := func(client string) bool { return f.isUnimpaired(client, m) }
		if f.reachesMajority(m, f.isUnimpaired) && slices.ContainsFunc(f.clients, unimpaired) {
			able = append(able, m)
		}
	}
	return able
}

// timeSinceRejoin returns how long before the end of the span the member last regained a majority. It returns 0 if the
// member was never without one in the span.
func (f *faultState) timeSinceRejoin(member string, from, to time.Duration) (since time.Duration) {
	for _, s := range f.noMajority.overlapping(member, from, to) {
		since = max(0, to-s.To)
	}
	return since
}

// Faults converts the injections that took effect to the form in which package outage searches for a cause. indexes
// holds the index of each in injections. Times are since the start of the load.
func Faults(injections []results.Injection) (faults []outage.Fault, indexes []int) {
	for i, k := range injections {
		if k.TookEffect() {
			indexes = append(indexes, i)
		}
	}
	slices.SortStableFunc(indexes, func(a, b int) int {
		return cmp.Compare(*injections[a].Acted, *injections[b].Acted)
	})
	for _, i := range indexes {
		k := injections[i]
		f := outage.Fault{
			Acted: duration(*k.Acted), Healed: outage.Never,
			Leader: k.TookLeader, Majority: k.TookMajority, Impaired: k.ImpairedLeader,
			Redundant: k.Redundant, Mild: k.Clock,
		}
		if k.Felled != nil {
			f.Felled = duration(*k.Felled)
		}
		if k.Healed != nil {
			f.Healed = duration(*k.Healed)
		}
		faults = append(faults, f)
	}
	return faults, indexes
}

func duration(seconds float64) time.Duration { return time.Duration(seconds * 1e9) }

// causeOf returns the index of the fault that caused an outage, or -1, and whether the cause was that fault's heal.
// begin is the start of the outage, in seconds since the start of the load. floor is the minimum outage length in
// milliseconds.
func causeOf(injections []results.Injection, begin, floor float64) (injection int, heal bool) {
	faults, indexes := Faults(injections)
	c := outage.CauseOf(duration(begin), faults, duration(floor/1e3))
	if c.Fault < 0 {
		return -1, false
	}
	return indexes[c.Fault], c.Heal
}
