package figure

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// A reachability is a network state: which hosts could reach which, according to the recorded fault events.
type reachability struct {
	from, to        time.Duration // its first time, since the epoch
	times           int
	leader          string // who led at its end, "" for none
	dead, paused    []string
	links           map[link.Path]history.Layer // what lay over a path
	faults, details []string                    // of the injections in effect
}

// sameInjectionWindow is the time within which changes count as one injection.
const sameInjectionWindow = 20 * time.Millisecond

// reachabilities returns each distinct network state that lasted.
func reachabilities(r *numbers.Reading) (all []reachability) {
	timeline := timelineOf(r)
	changes := slices.DeleteFunc(slices.Clone(timeline.Changes()), func(s *replay.State) bool {
		return s.Event.Kind == history.Up || s.Event.Kind == history.Down || s.Event.Kind == history.Salvaged
	})
	isAction := func(s *replay.State) bool { return s.Event.Kind != history.Leads }
	injections := map[int]history.Injection{} // those in effect, by number
	for i := 0; i < len(changes); {
		now := reachability{from: changes[i].Event.At, to: r.LoadEnd, times: 1}
		acted := false
		for last := now.from; i < len(changes) && changes[i].Event.At-last < sameInjectionWindow; i++ {
			e := changes[i].Event
			last, acted = e.At, acted || isAction(changes[i])
			switch injection, _ := e.InjectionNumber(); e.Kind {
			case history.Injected:
				injections[injection] = e.Injection()
			case history.Healed:
				delete(injections, injection)
			}
		}
		if !acted {
			continue
		}
		if next := slices.IndexFunc(changes[i:], isAction); next >= 0 {
			now.to = min(now.to, changes[i+next].Event.At)
		}
		for _, injection := range slices.Sorted(maps.Keys(injections)) {
			now.details = append(now.details, injections[injection].Target)
			now.faults = slices.Compact(append(now.faults, trait.KindName(injections[injection].Fault)))
		}
		// The loss of a leader may be recorded just before the next fault, which causes it.
		now.leader = cmp.Or(timeline.At(now.to).Leader, timeline.At(now.to-sameInjectionWindow).Leader)
		all = addReachability(all, now, changes[i-1])
	}
	return all
}

// addReachability completes now from the state and appends it to all, or counts a repeat if it is already there. It
// does nothing if no fault is in effect.
func addReachability(all []reachability, now reachability, s *replay.State) []reachability {
	now.dead = s.Held(history.Dead)
	now.paused = s.Held(history.Paused)
	now.links = map[link.Path]history.Layer{}
	for _, o := range s.Overlays {
		for _, l := range o.Layers {
			if p := (link.Path{From: l.From, To: l.To}); !now.links[p].Cut {
				now.links[p] = l
			}
		}
	}
	if len(now.dead)+len(now.paused)+len(now.links) == 0 {
		return all
	}
	i := slices.IndexFunc(all, func(h reachability) bool { return h.same(now) })
	if i < 0 {
		return append(all, now)
	}
	all[i].times++
	return all
}

// same reports whether both states have the same faults in effect, whatever their times and leaders are.
func (r reachability) same(o reachability) bool {
	return slices.Equal(r.dead, o.dead) && slices.Equal(r.paused, o.paused) &&
		maps.Equal(r.links, o.links) && slices.Equal(r.details, o.details)
}

// A linkState is what faults do to both paths between two hosts: "cut", an impairment, or "" for nothing.
type linkState struct{ there, back string }

const cutPath = "cut"

func (r reachability) between(a, b string) linkState {
	effect := func(l history.Layer) string {
		if l.Cut {
			return cutPath
		}
		return l.Shape
	}
	return linkState{effect(r.links[link.Path{From: a, To: b}]), effect(r.links[link.Path{From: b, To: a}])}
}
