package numbers

import (
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// roundTripsPerAnswer is how many round trips may pass without an answer in a healthy cluster. A read through a
// follower waits for the one before it, and each goes to the leader and from there to a majority. The first one
// also opens a connection.
const roundTripsPerAnswer = 5

// A roundTrip is the longest round trip of any link, from an instant until the next roundTrip.
type roundTrip struct{ from, length time.Duration }

// linkDelays says how long a silence the links alone explain.
type linkDelays struct {
	rec     *record
	cluster *clusterState
	trips   []roundTrip // the first is as planned
}

// roundTrips returns the longest round trip over time, with the delays that faults added. It ignores a link that is too
// slow for an answer within the operation timeout.
func roundTrips(r *record, timeline *replay.Timeline) []roundTrip {
	longer := func(longest time.Duration, s *replay.State, p link.Path) time.Duration {
		there := s.Shape(p)
		back := s.Shape(p.Back())
		both := there.Delay + there.Jitter + back.Delay + back.Jitter
		if r.Info.OpTimeout > 0 && both >= r.Info.OpTimeout {
			return longest
		}
		return max(longest, both)
	}
	var planned time.Duration
	for p := range r.Info.Links {
		planned = longer(planned, timeline.Initial(), p)
	}
	all := []roundTrip{{0, planned}}
	for _, s := range timeline.Changes() {
		if s.Event.Kind != history.Degraded && s.Event.Kind != history.Restored {
			continue
		}
		longest := planned
		for _, o := range s.Overlays {
			for _, l := range o.Layers {
				longest = longer(longest, s, link.Path{From: l.From, To: l.To})
			}
		}
		all = append(all, roundTrip{s.Event.At, longest})
	}
	return all
}

// transit is outage.Config.Transit. The links explain nothing if the member, or every member, was unable to serve at
// some time in the span.
func (l *linkDelays) transit(member string, from, to time.Duration) time.Duration {
	members := l.cluster.state.members
	if member != "" {
		members = []string{member}
	}
	at := [2]float64{l.rec.Since(from), l.rec.Since(to)}
	if !slices.ContainsFunc(members, func(m string) bool { return overlapSorted(at, l.cluster.unable[m]) == 0 }) {
		return 0
	}
	var longest time.Duration
	first := sort.Search(len(l.trips), func(i int) bool { return l.trips[i].from > from })
	for _, trip := range l.trips[max(0, first-1):] {
		if trip.from >= to {
			break
		}
		longest = max(longest, trip.length)
	}
	return roundTripsPerAnswer * longest
}

// LinksExplain reports whether the links' round trips explain a gap of all clients, given in seconds.
func (l *linkDelays) LinksExplain(gap [2]float64) bool {
	return duration(gap[1]-gap[0]) < l.transit("", l.rec.instantAt(gap[0]), l.rec.instantAt(gap[1]))
}
