package figure

import (
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/numbers"
)

// A reachability is a network state: which hosts could reach which, according to the recorded fault events.
type reachability struct {
	from, to     time.Duration // its first time, since the epoch
	times        int
	leader       string // who led just before, "" for none
	dead, paused []string
	links        map[link.Path]history.Layer // what lay over a path
	details      []string                    // of the injections in effect
}

// sameInjectionWindow is the time within which changes count as one injection.
const sameInjectionWindow = 20 * time.Millisecond

// reachabilities replays the fault events and returns each distinct network state that lasted.
func reachabilities(r *numbers.Reading) (all []reachability) {
	t := faultTracker{holds: map[hold]int{}, targets: map[int]string{}}
	var changes []history.Event
	for _, e := range r.H.Events {
		switch e.Kind {
		case history.Held, history.Released, history.Degraded, history.Restored, history.Struck, history.Healed, history.Leads:
			changes = append(changes, e)
		}
	}
	for i := 0; i < len(changes); {
		leader := t.leader
		from := changes[i].At
		acted := false
		for last := from; i < len(changes) && changes[i].At-last < sameInjectionWindow; i++ {
			last = changes[i].At
			acted = t.applyEvent(changes[i]) || acted
		}
		if !acted {
			continue
		}
		to := r.LoadEnd
		if next := slices.IndexFunc(changes[i:], func(e history.Event) bool { return e.Kind != history.Leads }); next >= 0 {
			to = min(to, changes[i+next].At)
		}
		all = t.addState(all, reachability{from: from, to: to, times: 1, leader: leader})
	}
	return all
}

// A hold is a node and the state that a fault holds it in.
type hold struct {
	node  string
	state history.State
}

// A faultTracker tracks the faults that are in effect.
type faultTracker struct {
	leader   string
	holds    map[hold]int
	overlays [][]history.Layer // in the order in which they were laid
	targets  map[int]string    // by strike
}

// applyEvent applies the event, and reports whether it is an action rather than the consequence of one.
func (t *faultTracker) applyEvent(e history.Event) bool {
	held := hold{e.Subject, e.State}
	switch e.Kind {
	case history.Leads:
		t.leader = e.Subject
		return false
	case history.Held:
		t.holds[held]++
	case history.Released:
		t.holds[held]--
	case history.Degraded:
		t.overlays = append(t.overlays, e.Overlay)
	case history.Restored:
		if i := slices.IndexFunc(t.overlays, func(o []history.Layer) bool { return slices.Equal(o, e.Overlay) }); i >= 0 {
			t.overlays = slices.Delete(t.overlays, i, i+1)
		}
	case history.Struck:
		in := e.Injection()
		t.targets[in.Strike] = in.Target
	case history.Healed:
		strike, _ := e.Strike()
		delete(t.targets, strike)
	}
	return true
}

// addState appends the current state to all, or counts a repeat if it is already there. It does nothing if no fault is
// in effect.
func (t *faultTracker) addState(all []reachability, now reachability) []reachability {
	now.links = map[link.Path]history.Layer{}
	for held, n := range t.holds {
		switch {
		case n == 0:
		case held.state == history.Dead:
			now.dead = append(now.dead, held.node)
		case held.state == history.Paused:
			now.paused = append(now.paused, held.node)
		}
	}
	slices.SortFunc(now.dead, link.CompareHosts)
	slices.SortFunc(now.paused, link.CompareHosts)
	for _, layers := range t.overlays {
		for _, l := range layers {
			if p := (link.Path{From: l.From, To: l.To}); !now.links[p].Cut {
				now.links[p] = l
			}
		}
	}
	for _, i := range slices.Sorted(maps.Keys(t.targets)) {
		now.details = append(now.details, t.targets[i])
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
func (h reachability) same(o reachability) bool {
	return slices.Equal(h.dead, o.dead) && slices.Equal(h.paused, o.paused) &&
		maps.Equal(h.links, o.links) && slices.Equal(h.details, o.details)
}
