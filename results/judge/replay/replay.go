// Package replay rebuilds the state of a cluster from the events of its record: who led, which nodes were down, and
// which paths were impaired. Numbers, validity checks and figures all ask it, so that they agree. Times count from the
// run's epoch.
//
// Bottlenecks finds what was full: a rate limit, the TCP sockets of a path, or a disk.
package replay

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// A Timeline holds the states of a cluster in the order of time.
type Timeline struct {
	states []*State // the first one precedes all events
}

// New replays the events. planned has the links without faults. In a leaderless system, terms depose nobody.
func New(events []history.Event, planned link.Matrix, leaderless bool) *Timeline {
	byTime := func(a, b history.Event) int { return cmp.Compare(a.At, b.At) }
	if !slices.IsSortedFunc(events, byTime) {
		events = slices.SortedStableFunc(slices.Values(events), byTime)
	}
	now := &State{planned: planned}
	t := &Timeline{states: []*State{now}}
	for _, e := range events {
		switch e.Kind {
		case history.Leads, history.Salvaged, history.Up, history.Down, history.Injected, history.Healed,
			history.Held, history.Released, history.Degraded, history.Restored:
			now = now.after(e, leaderless)
			t.states = append(t.states, now)
		}
	}
	return t
}

// Initial returns the state before all events.
func (t *Timeline) Initial() *State { return t.states[0] }

// Changes returns the state after each event that concerns the leader, a node, the links or an injection.
func (t *Timeline) Changes() []*State { return t.states[1:] }

// At returns the state after all events up to and including that time.
func (t *Timeline) At(at time.Duration) *State {
	changes := t.Changes()
	return t.states[sort.Search(len(changes), func(i int) bool { return changes[i].Event.At > at })]
}

// Spans returns when the condition held, in order. A span that the record does not end lasts until outage.Never.
func (t *Timeline) Spans(condition func(*State) bool) (all []history.Span) {
	held := false
	for _, s := range t.Changes() {
		holds := condition(s)
		switch {
		case holds && !held:
			all = append(all, history.Span{From: s.Event.At, To: outage.Never})
		case held && !holds:
			all[len(all)-1].To = s.Event.At
		}
		held = holds
	}
	return all
}
