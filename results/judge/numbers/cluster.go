package numbers

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// clusterState says who led at each time, and which members and clients faults kept from service.
type clusterState struct {
	rec      *record
	timeline *replay.Timeline
	state    *faultState             // at the end of the record
	unable   map[string][][2]float64 // by member; see results.Part.Unable
}

// replayCluster replays the events of the record.
func replayCluster(r *record, injections []results.Injection) *clusterState {
	timeline := replay.New(r.H.Events, r.Info.Links, r.Info.Leaderless)
	c := &clusterState{rec: r, timeline: timeline, state: replayFaults(r, injections, timeline)}
	c.unable = unableSpans(r, c.state, c.leaderlessSpans())
	return c
}

// unableSpans returns when each member was unable to serve. See results.Part.Unable.
func unableSpans(r *record, state *faultState, leaderless [][2]float64) map[string][][2]float64 {
	silences := statusSilences(r)
	kills := killTimes(r)
	all := map[string][][2]float64{}
	for _, m := range state.members {
		var down []Span
		for _, s := range silences[m] {
			if (r.Info.Leaderless && r.Info.LocalReads) || killedIn(kills[m], s.Span) {
				down = append(down, s.Span)
			}
		}
		all[m] = unionSpans(r.Since(r.recordEnd), r.spanSeconds(state.keptOut[m]), leaderless, r.spanSeconds(down))
	}
	return all
}

// killDetectionLag is how long after a kill the member may be recorded as not answering.
const killDetectionLag = 100 * time.Millisecond

// killTimes returns when faults killed each member, in order. It returns nil if the load goes to front servers.
func killTimes(r *record) map[string][]time.Duration {
	if r.Info.Fronted {
		return nil
	}
	kills := map[string][]time.Duration{}
	for _, e := range r.H.Events {
		if e.Kind == history.Held && e.State == history.Dead {
			kills[e.Subject] = append(kills[e.Subject], e.At)
		}
	}
	for _, times := range kills {
		slices.Sort(times)
	}
	return kills
}

// killedIn reports whether one of a member's kills is at the start of the span, or during it. The span is one in which
// the member did not answer status requests. A killed member is unable to serve until it has started again.
func killedIn(kills []time.Duration, s Span) bool {
	i, _ := slices.BinarySearch(kills, s.From-killDetectionLag)
	return i < len(kills) && kills[i] < s.To
}

// statusSilences returns, by node, the spans in which it did not answer status requests.
func statusSilences(r *record) map[string][]Silence {
	spans := map[string][]Silence{}
	since := map[string]time.Duration{}
	for _, e := range r.H.Events {
		from, down := since[e.Subject]
		switch {
		case e.Kind == history.Down && !down:
			since[e.Subject] = e.At
		case e.Kind == history.Up && down:
			spans[e.Subject] = append(spans[e.Subject], Silence{From: from, To: e.At})
			delete(since, e.Subject)
		}
	}
	for node, from := range since {
		spans[node] = append(spans[node], Silence{From: from, To: r.recordEnd})
	}
	return spans
}

// keptOutSpans returns when faults kept each node from serving: it was stopped, or cut off from a majority, from all
// clients or from the leader. It adds the times in which isHindered holds.
func (c *clusterState) keptOutSpans(isHindered func(s *replay.State, node string) bool) memberSpans {
	all := memberSpans{}
	restarting := map[string]bool{}
	for _, s := range c.timeline.Changes() {
		at := s.Event.At
		for _, node := range c.state.members {
			path := link.Path{From: s.LastLeader, To: node}
			cutFromLeader := !c.rec.Info.Leaderless && (s.Shape(path).Cut || s.Shape(path.Back()).Cut)
			isKeptOut := c.state.keptOut.totalWithin(node, at, at+1) > 0
			// A node that has exited under a fault is restarted by the heal, which is a part of its return.
			isHealed := s.Event.Kind == history.Released && s.Event.Subject == node
			restarting[node] = s.Exited(node) && (restarting[node] || isHealed)
			all.update(node, cutFromLeader || (isKeptOut && !restarting[node]) || isHindered(s, node), at)
		}
	}
	return all
}

// Impairs reports whether the fault with that number impaired a path from the member to another member.
func (c *clusterState) Impairs(injection int, member string) bool {
	toPeer := func(l history.Layer) bool { return l.From == member && slices.Contains(c.state.members, l.To) }
	return slices.ContainsFunc(c.rec.H.Events, func(e history.Event) bool {
		i, ok := e.InjectionNumber()
		ofFault := ok && i == injection
		return ofFault && e.Kind == history.Degraded && slices.ContainsFunc(e.Overlay, toPeer)
	})
}
