package rules

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

// These limits keep the events of a run small. A lane keeps its last spans.
const maxLanes, maxSpans = 200, 200

// laneStates returns the state of each lane that has one now.
func (t *Tracker) laneStates() map[laneKey]apprecord.LaneState {
	j := &t.journal
	states := map[laneKey]apprecord.LaneState{}
	for _, n := range t.tenures(anyTenure) {
		for _, k := range j.laneKeys(n.kind, n.holding) {
			if n.kind == apprecord.LeasedKey || n.level < t.ranges[n.holding].open {
				states[k] = apprecord.Held
			} else if states[k] == "" { // the rule tolerates a short pause, but the lane shows it
				states[k] = apprecord.Missing
			}
		}
	}
	for key, c := range t.updates.pending {
		for _, k := range j.laneKeys(watchKind(key.watch.keys), key.watch) {
			if states[k] == apprecord.Held && c.at <= j.snapshotAt { // a newer change may still be on its way
				states[k] = apprecord.Behind
			}
		}
	}
	for _, e := range t.baseline.expected {
		if e.missingSince > 0 && !t.awaitedDeletion(e) {
			states[laneKey{e.instance, class{e.kind, e.pattern}}] = apprecord.Missing
		}
	}
	return states
}

// extendLanes gives the time since the last snapshot the states of the newest one, unless etcd did not answer between.
func (t *Tracker) extendLanes(at time.Duration) {
	j := &t.journal
	from := j.snapshotAt
	if t.stalls.end == at {
		from = at
	}
	for k, state := range t.laneStates() {
		l := j.lane(k)
		if last := len(l.spans) - 1; last >= 0 && l.spans[last].State == state && l.spans[last].To == from {
			l.spans[last].To = at
		} else {
			l.spans = append(l.spans[max(0, len(l.spans)+1-maxSpans):], apprecord.Span{State: state, From: from, To: at})
		}
	}
	j.snapshotAt = at
}

// laneEvents returns the lanes. Those that end badly come first, so that no limit drops them.
func (j *journal) laneEvents() (events []history.Event) {
	keys := slices.SortedFunc(maps.Keys(j.lanes), func(a, b laneKey) int {
		return cmp.Or(compareClasses(a.class, b.class), cmp.Compare(a.instance, b.instance))
	})
	for _, endsHeld := range []bool{false, true} {
		for _, k := range keys {
			spans := j.lanes[k].spans
			if len(spans) > 0 && (spans[len(spans)-1].State == apprecord.Held) == endsHeld && len(events) < maxLanes {
				events = append(events, apprecord.NewLane(apprecord.Lane{
					Instance: k.instance, Keys: j.names[k.class], Watch: k.kind != apprecord.LeasedKey, Spans: spans,
				}))
			}
		}
	}
	return events
}
