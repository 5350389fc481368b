package resultstest

import (
	"regexp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

var delayAndJitter = regexp.MustCompile(`^(\d[^ ,]*)(?: ±([^ ,]+))?`)

// explainedSilence returns how long a silence may last in the time because of the links alone. That is five of the
// longest round trips, unless each of the members was unable to serve at some point.
func (rc *recount) explainedSilence(a away, members ...string) time.Duration {
	longest := rc.roundTripAt(a.from)
	for _, e := range rc.h.Events {
		if len(e.Overlay) > 0 && a.from < e.At && e.At < a.to {
			longest = max(longest, rc.roundTripAt(e.At))
		}
	}
	wasAble := func(member string) bool { return len(rc.lacking(a.from, a.to, member)) == 0 }
	if 5*longest < 500*time.Millisecond || !slices.ContainsFunc(members, wasAble) {
		return 0
	}
	return 5 * longest
}

// roundTripAt returns the longest round trip of any link at the instant, among those within the operation timeout.
func (rc *recount) roundTripAt(at time.Duration) (longest time.Duration) {
	trips := map[link.Path]time.Duration{}
	add := func(a, b string, d time.Duration) { trips[link.Path{From: min(a, b), To: max(a, b)}] += d }
	for p, shape := range rc.info.Links {
		add(p.From, p.To, shape.Delay+shape.Jitter)
	}
	sign := map[history.EventKind]time.Duration{history.Degraded: 1, history.Restored: -1}
	for _, e := range rc.h.Events {
		for _, l := range e.Overlay {
			if m := delayAndJitter.FindStringSubmatch(l.Shape); m != nil && e.At <= at {
				delay, _ := time.ParseDuration(m[1])
				jitter, _ := time.ParseDuration(m[2]) // 0 if there is none
				add(l.From, l.To, sign[e.Kind]*(delay+jitter))
			}
		}
	}
	for _, trip := range trips {
		if trip < rc.info.OpTimeout || rc.info.OpTimeout == 0 {
			longest = max(longest, trip)
		}
	}
	return longest
}
