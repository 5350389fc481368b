package resultstest

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// noLeader returns for how many milliseconds of the time nobody led, or only a member that had been deposed.
func (rc *recount) noLeader(from, to time.Duration) (ms float64) {
	since := to
	for _, e := range rc.h.Events {
		switch {
		case e.Kind != history.Leads || rc.info.Leaderless && !rc.info.LocalReads:
		case e.Subject == "" || !rc.info.Leaderless && rc.isDeposed(e):
			since = min(since, e.At)
		default:
			ms = ms + millis(max(0, min(e.At, to)-max(since, from)))
			since = to
		}
	}
	return ms + millis(max(0, to-max(since, from)))
}

// unable returns those times of lacking that last half a second or more.
func (rc *recount) unable(from, to time.Duration, some ...string) []away {
	return slices.DeleteFunc(rc.lacking(from, to, some...), func(a away) bool { return a.length() < 500*time.Millisecond })
}

// lacking returns the times in which there was no leader, or no majority as noMajority has it; and those in
// which the one member had no status, in a store without leaders or after a kill.
func (rc *recount) lacking(from, to time.Duration, some ...string) (all []away) {
	var sick []away
	if len(some) == 1 {
		sick = rc.sick(some[0])
	}
	if !rc.info.Leaderless || !rc.info.LocalReads {
		sick = slices.DeleteFunc(slices.Clone(sick), func(a away) bool {
			return rc.info.Fronted || !slices.ContainsFunc(rc.h.Events, func(e history.Event) bool {
				then := e.At+100*time.Millisecond >= a.from && e.At < a.to
				return then && e.Subject == some[0] && e.Kind == history.Held && e.State == history.Dead
			})
		})
	}
	edges := []time.Duration{from, to}
	for _, e := range rc.h.Events {
		if (e.Kind == history.Leads || e.Kind == history.Down || changes(e)) && from < e.At && e.At < to {
			edges = append(edges, e.At)
		}
	}
	slices.Sort(edges)
	edges = slices.Compact(edges)
	for i, at := range edges[1:] { // between which nothing changes
		silent := slices.ContainsFunc(sick, func(a away) bool { return a.from <= edges[i] && at <= a.to })
		silent = silent || len(some) == 1 && rc.leaderPaused(edges[i])
		switch last := len(all) - 1; {
		case !silent && rc.noLeader(edges[i], at)+rc.noMajority(edges[i], at, some...) == 0:
		case last >= 0 && all[last].to == edges[i]:
			all[last].to = at
		default:
			all = append(all, away{from: edges[i], to: at, outage: true})
		}
	}
	return all
}

// leaderPaused reports whether the member that was last seen to lead by then was paused or dead.
func (rc *recount) leaderPaused(at time.Duration) bool {
	leader := ""
	holds := map[string]int{}
	for _, e := range rc.h.Events {
		stops := e.State == history.Dead || e.State == history.Paused
		switch {
		case e.At > at:
		case e.Kind == history.Leads:
			leader = e.Subject
		case e.Kind == history.Held && stops:
			holds[e.Subject]++
		case e.Kind == history.Released && stops:
			holds[e.Subject]--
		}
	}
	return !rc.info.Leaderless && holds[leader] > 0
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
func (rc *recount) noMajority(from, to time.Duration, some ...string) (ms float64) {
	members := rc.info.NodesIn(rc.h)
	clients := rc.info.ClientsIn(rc.h)
	if len(some) == 0 {
		some = members
		clients = nil
	} else if rc.info.LocalReads {
		members = some
	}
	past := slices.DeleteFunc(slices.Clone(rc.h.Events), func(e history.Event) bool { return !changes(e) })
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
		broken := 0
		exited := map[string]bool{}
		for _, e := range past {
			switch {
			case e.Subject != a && e.Subject != b:
			case slices.Contains(clients, e.Subject): // the load driver goes on beside a held application or worker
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

// leaderlessMillis returns for how many milliseconds between the outages of all clients there was no leader or no majority.
func (rc *recount) leaderlessMillis() (ms float64) {
	from := rc.start
	for _, a := range append(rc.certain(rc.served), away{from: rc.end}) {
		ms = ms + together(rc.unable(from, a.from))
		from = a.to
	}
	return ms
}
