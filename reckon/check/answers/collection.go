package answers

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// CollectionCheckName is the name of the check of the watches that collect the store's history.
const CollectionCheckName = "history-watch"

// The kinds of events for a WatchError. Their subject is the node.
const (
	WatchDisorderedKind history.EventKind = "watch-disordered"
	WatchStalledKind    history.EventKind = "watch-stalled"
)

// WatchStallTimeout bounds how long a node may take to send the next part of its history.
const WatchStallTimeout = 30 * time.Second

// A WatchError says that a node answered, but that its watch did not deliver the store's history. The history then
// stays incomplete.
type WatchError struct {
	Node string
	// Stalled is true if the watch fell silent, which proves nothing by itself. Otherwise it delivered a change twice,
	// went backwards, or began below its requested revision.
	Stalled bool
	What    string // for people: "delivered revision 7 after revision 9"
}

func (e *WatchError) Error() string { return e.Node + "'s watch of the history " + e.What }

// Event returns the event that records the error.
func (e *WatchError) Event() history.Event {
	event := history.Event{Kind: WatchDisorderedKind, Subject: e.Node, Detail: e.Error()}
	if e.Stalled {
		event.Kind = WatchStalledKind
	}
	return event
}

// CheckCollection returns the violation of the first watch of the history that was out of order, if there was one.
func CheckCollection(events []history.Event) (r check.Result, violated bool) {
	for _, e := range events {
		if e.Kind == WatchDisorderedKind {
			return check.Result{Name: CollectionCheckName, Verdict: check.Invalid, Detail: e.Detail, Brief: e.Detail}, true
		}
	}
	return r, false
}
