package validity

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
}

func newEventIndex(events []history.Event) *eventIndex {
	x := &eventIndex{presence: map[string][]history.Event{}}
	byInstant := func(a, b history.Event) int { return cmp.Compare(a.At, b.At) }
	if !slices.IsSortedFunc(events, byInstant) {
		events = byTime(events)
	}
	var term uint64
	for _, e := range events {
		switch e.Kind {
		case history.Leads:
			term = max(term, e.Term())
			x.leads = append(x.leads, e)
			x.terms = append(x.terms, term)
			x.changes = append(x.changes, e)
		case history.Held, history.Released:
			x.changes = append(x.changes, e)
		case history.Up, history.Down:
			x.presence[e.Subject] = append(x.presence[e.Subject], e)
		case history.Salvaged:
			x.salvaged = append(x.salvaged, e)
		}
	}
	return x
}

// eventsUntil returns the sorted events up to and including that time.
func eventsUntil(events []history.Event, at time.Duration) []history.Event {
	return events[:sort.Search(len(events), func(i int) bool { return events[i].At > at })]
}

// eventsFrom returns the sorted events at or after that time.
func eventsFrom(events []history.Event, at time.Duration) []history.Event {
	return events[len(eventsUntil(events, at-1)):]
}
