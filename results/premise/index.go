package premise

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// An eventIndex holds the events that are looked up for each fault, so that no lookup reads the whole record.
// Every list is in order of time.
type eventIndex struct {
	leads    []history.Event
	terms    []uint64 // for each of leads, the newest term up to it
	salvaged []history.Event
	changes  []history.Event            // Leads, Held and Released
	presence map[string][]history.Event // Up and Down, by node
	holds    map[string][]holdCount     // by node
}

// A holdCount is the number of faults that keep a node dead or paused, starting at an instant.
type holdCount struct {
	at           time.Duration
	dead, paused int
}

// add counts a Held or Released event n times.
func (c *holdCount) add(e history.Event, n int) {
	if e.Kind == history.Released {
		n = -n
	}
	switch e.State {
	case history.Dead:
		c.dead += n
	case history.Paused:
		c.paused += n
	}
}

func newEventIndex(events []history.Event) *eventIndex {
	x := &eventIndex{presence: map[string][]history.Event{}, holds: map[string][]holdCount{}}
	byInstant := func(a, b history.Event) int { return cmp.Compare(a.At, b.At) }
	if !slices.IsSortedFunc(events, byInstant) {
		events = byTime(events)
	}
	var term uint64
	for _, e := range events {
		switch e.Kind {
		case history.Leads:
			term = max(term, e.Term())
			x.leads, x.terms = append(x.leads, e), append(x.terms, term)
			x.changes = append(x.changes, e)
		case history.Held, history.Released:
			count := x.holdsAt(e.Subject, e.At)
			count.at = e.At
			count.add(e, 1)
			x.holds[e.Subject] = append(x.holds[e.Subject], count)
			x.changes = append(x.changes, e)
		case history.Up, history.Down:
			x.presence[e.Subject] = append(x.presence[e.Subject], e)
		case history.Salvaged:
			x.salvaged = append(x.salvaged, e)
		}
	}
	return x
}

// holdsAt returns the counts of the faults that held the node at the given time.
func (x *eventIndex) holdsAt(node string, at time.Duration) holdCount {
	all := x.holds[node]
	if n := sort.Search(len(all), func(i int) bool { return all[i].at > at }); n > 0 {
		return all[n-1]
	}
	return holdCount{}
}

// eventsUntil returns the sorted events up to and including that time.
func eventsUntil(events []history.Event, at time.Duration) []history.Event {
	return events[:sort.Search(len(events), func(i int) bool { return events[i].At > at })]
}

// eventsFrom returns the sorted events at or after that time.
func eventsFrom(events []history.Event, at time.Duration) []history.Event {
	return events[len(eventsUntil(events, at-1)):]
}
