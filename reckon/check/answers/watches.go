package answers

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// A streamID identifies a stream of watches. A watch that is opened again has a new stream.
type streamID struct {
	client string
	opened time.Duration
}

// A watch is how far a watch has come.
type watch struct {
	keys Range
	next int64 // the first revision that it has not delivered
	// mayBeginEarlier is true until a watch that requested no revision has delivered something. etcd may begin such a
	// watch before the revision in its confirmation (reckon zoo watch-created), which cannot harm a worker.
	mayBeginEarlier bool
}

// checkWatch follows a watch through its creation, its events and its progress notices.
func (c *checker) checkWatch(a *Answer) {
	id := streamID{a.Client, a.Call}
	stream := c.streams[id]
	switch {
	case a.Kind == Created && len(a.Ranges) == 1:
		if stream == nil {
			stream = map[int64]*watch{}
			c.streams[id] = stream
		}
		w := &watch{keys: a.Ranges[0], next: a.Ranges[0].Since}
		if w.next == 0 {
			w.next = a.Store + 1
			w.mayBeginEarlier = true
		}
		stream[a.Watch] = w
	case a.Kind == Events && len(a.Keys) > 0 && stream[a.Watch] != nil:
		c.checkEvents(a, stream[a.Watch])
	case a.Kind == Progress:
		for _, number := range slices.Sorted(maps.Keys(stream)) {
			if a.Watch == number || a.Watch == allWatches {
				c.checkDelivered(a, stream[number], a.Store)
			}
		}
	}
}

// checkEvents checks the order of a watch's events, and then compares them with the history.
func (c *checker) checkEvents(a *Answer, w *watch) {
	if w.mayBeginEarlier {
		w.next = min(w.next, a.Keys[0].Revision)
	}
	c.events += len(a.Keys)
	lowest := w.next
	for _, k := range a.Keys {
		if k.Revision < lowest {
			brief := fmt.Sprintf("%s delivered revision %d of key %s to a watch that was at revision %d",
				nodeOf(a), k.Revision, k.Key, lowest)
			c.add(violation{watchesAreKept, a.Return, brief, w.describe(a) + ": " + brief})
			return
		}
		lowest = k.Revision
	}
	c.checkDelivered(a, w, lowest)
}

// checkDelivered checks that the answer has all events up to the revision that the watch has not delivered yet.
func (c *checker) checkDelivered(a *Answer, w *watch, revision int64) {
	if revision <= c.log.last {
		if d := compareKeys(a.Keys, c.log.between(w.keys, w.next, revision), byRevision); d != nil {
			what := fmt.Sprintf("%s, from revision %d to %d", w.describe(a), w.next, revision)
			c.add(d.violation(watchesAreKept, a, "watch", what))
		}
	}
	w.next = max(w.next, revision+1)
	w.mayBeginEarlier = false
}

func (w *watch) describe(a *Answer) string {
	return fmt.Sprintf("%s watched %s through %s", a.Client, w.keys, nodeOf(a))
}
