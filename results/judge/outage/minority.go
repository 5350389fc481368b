package outage

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Three clients are pinned to three members, and one member hangs. Its client is down. For a while that client may
// happen to send most of all reads, which would look like an outage of everybody's reads. This file recognises such
// stretches.

// A clientIndex has a client's requests. Both views are computed on first use, as few runs need them.
type clientIndex struct {
	byDue   func() []request
	members func() [2]memberSet // those that it used, by kind
	times   *opsByKind          // without the misrouted requests
	parts   []Part              // the client itself, and its region once that is judged
}

type memberSet map[int32]bool

func newClientIndex(requests []request) clientIndex {
	return clientIndex{
		byDue: sync.OnceValue(func() []request {
			compareDue := func(a, b request) int { return cmp.Compare(a.due, b.due) }
			return slices.SortedFunc(slices.Values(requests), compareDue)
		}),
		members: sync.OnceValue(func() [2]memberSet {
			used := [2]memberSet{{}, {}}
			for _, q := range requests {
				if q.member != unknownMember {
					used[q.class.kind()][q.member] = true
				}
			}
			return used
		}),
	}
}

// dueIn returns the requests that became due in the stretch.
func (c clientIndex) dueIn(s Stretch) []request {
	all := c.byDue()
	indexAt := func(at time.Duration) int { return sort.Search(len(all), func(i int) bool { return all[i].due >= at }) }
	return all[indexAt(s.From):indexAt(s.To)]
}

// A clientGroup is several clients that are judged together. For the zero value, no member answers.
type clientGroup struct {
	Config
	clients []clientIndex
	outages memberOutages
}

// mostMembersAnswer reports whether most of the group's members answered these kinds of operations during the stretch.
// A member answered if it had no outage, and all clients that used it then were served.
func (g clientGroup) mostMembersAnswer(s Stretch, kinds ...history.Kind) bool {
	if len(g.clients) < 2 || g.Closed || s.Acked == 0 {
		return false
	}
	answering, used := g.membersWithoutOutage(s, kinds)
	patience := max(minOutage, g.explainedSilence("", s))
	anyServed := false
	for _, c := range g.clients {
		if 2*len(answering) <= used {
			return false
		}
		var failed, answered bool
		sentTo := memberSet{}
		for _, q := range c.dueIn(s) {
			sentTo[q.member] = true
			if slices.Contains(kinds, q.class.kind()) {
				failed = failed || q.lost || q.end-q.due >= patience
				answered = answered || q.end < s.To
			}
		}
		if !failed {
			anyServed = anyServed || answered
			continue
		}
		if sentTo[unknownMember] { // it may have tried any of its members
			for _, members := range c.members() {
				maps.Copy(sentTo, members)
			}
		}
		maps.DeleteFunc(answering, func(member int32, _ bool) bool { return sentTo[member] })
	}
	return anyServed && 2*len(answering) > used
}

// membersWithoutOutage returns the members that get these kinds of operations, and had not even a possible outage of
// them in the stretch. It also returns how many members the group uses.
func (g clientGroup) membersWithoutOutage(s Stretch, kinds []history.Kind) (up memberSet, used int) {
	all := memberSet{}
	up = memberSet{}
	for _, c := range g.clients {
		for kind, members := range c.members() {
			maps.Copy(all, members)
			if slices.Contains(kinds, history.Kind(kind)) {
				maps.Copy(up, members)
			}
		}
	}
	for member, byKind := range g.outages {
		for _, kind := range kinds {
			_, certain := firstOverlap(byKind[kind].Outages, s.From, s.To)
			_, possible := firstOverlap(byKind[kind].Possible, s.From, s.To)
			if certain || possible {
				delete(up, int32(member))
			}
		}
	}
	return up, len(all)
}
