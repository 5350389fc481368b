package rules

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

const (
	// maxPause is the longest pause between successive watches that count as one.
	maxPause = 3 * time.Second
	// maxCountedWatchers bounds the watchers that are followed without a trace.
	maxCountedWatchers = 100_000
)

type watchKey struct {
	node string
	id   apprecord.WatchID
}

// A watchedRange is the watches of one range by one instance. Level n lasts while more than n watches are open, so it
// does not matter which of them ends. The levels from open on are paused.
type watchedRange struct {
	filter   apprecord.Filter // what all its watches leave out
	revision int64            // of the store, when the last one opened
	open     int
	levels   []watchLevel
}

type watchLevel struct {
	tenure
	changedAt time.Duration // when it was last opened or paused
}

func (t *Tracker) openWatch(key watchKey, h holding, f apprecord.Filter, at time.Duration) {
	t.closeWatch(key, false, at) // a client may choose an ID again
	r := t.ranges[h]
	if r == nil {
		r = &watchedRange{filter: f}
		t.ranges[h] = r
	}
	r.filter = apprecord.Filter{NoPut: r.filter.NoPut && f.NoPut, NoDelete: r.filter.NoDelete && f.NoDelete}
	r.endLongPauses(at)
	if r.open == len(r.levels) {
		n := tenure{holding: h, kind: watchKind(h.keys), level: r.open, since: at}
		r.levels = append(r.levels, watchLevel{tenure: n})
	}
	r.levels[r.open].changedAt = at
	r.open++
	t.watches[key] = h
}

// closeWatch pauses the range's top level if the client closed the watch, and otherwise ends it.
func (t *Tracker) closeWatch(key watchKey, byClient bool, at time.Duration) {
	h, ok := t.watches[key]
	if !ok {
		return
	}
	delete(t.watches, key)
	r := t.ranges[h]
	r.open--
	top := &r.levels[r.open]
	if byClient {
		top.until = at
		top.aliveAt = at
		top.changedAt = at
	} else {
		r.levels = r.levels[:r.open]
	}
}

// breakWatches ends the selected watches, whose member or client is gone.
func (t *Tracker) breakWatches(at time.Duration, selected func(watchKey) bool) {
	for key := range t.watches {
		if selected(key) {
			t.closeWatch(key, false, at)
		}
	}
}

// dropWatches ends the instance's watches on the node. etcd goes on sending their events, which no longer count.
func (t *Tracker) dropWatches(node, instance string, at time.Duration) {
	for key, h := range t.watches {
		if key.node != node || h.instance != instance {
			continue
		}
		t.closeWatch(key, false, at)
		if w := t.baseline.watches[h]; w != nil {
			w.dropped = true
		}
	}
}

// noteReopened returns an event if the watch, which has just opened, replaces one that was dropped.
func (t *Tracker) noteReopened(h holding) []history.Event {
	w := t.baseline.watches[h]
	if w == nil || !w.dropped {
		return nil
	}
	w.dropped = false
	return []history.Event{apprecord.New(apprecord.Reopened, h.instance, h.keys.String())}
}

func (r *watchedRange) endLongPauses(now time.Duration) {
	for n := len(r.levels); n > r.open && now-r.levels[n-1].changedAt > maxPause; n-- {
		r.levels = r.levels[:n-1]
	}
}

// ageWatches extends the tenures of open watches until now.
func (t *Tracker) ageWatches(now time.Duration) {
	for h, r := range t.ranges {
		r.endLongPauses(now)
		if len(r.levels) == 0 {
			delete(t.ranges, h)
		}
		for i := range r.open {
			if l := &r.levels[i]; now-l.changedAt >= minOpen {
				l.until = now
				l.aliveAt = now
			}
		}
	}
}

// unknownRange is what is watched if there is no trace.
var unknownRange = Range{Key: "an unknown range"}

// setWatchers stands in for the trace: it sets the number of watchers. A count does not show who closed a watch.
func (t *Tracker) setWatchers(n int, at time.Duration) {
	for i := len(t.watches); i > max(0, n); i-- {
		t.closeWatch(watchKey{id: apprecord.WatchID{ID: int64(i)}}, false, at)
	}
	for i := len(t.watches) + 1; i <= min(n, maxCountedWatchers); i++ {
		key := watchKey{id: apprecord.WatchID{ID: int64(i)}}
		t.openWatch(key, holding{apprecord.Whole, unknownRange}, apprecord.Filter{}, at)
	}
}
