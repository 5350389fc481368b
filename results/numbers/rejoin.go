package numbers

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// rejoin returns the slowest return of a node after a heal, or nil if the record shows none. A node that never returned
// is the slowest.
func (r *Reading) rejoin() (slowest *results.Rejoin) {
	keptOut := r.keptOutSpans()
	consider := func(node string, strike int, healed, until time.Duration, censored bool) {
		if !r.wasOutOfService(keptOut, node, strike, healed) {
			return
		}
		took := Millis(keptOut.longestGap(node, healed, until))
		if slowest == nil || (censored && !slowest.Censored) || (censored == slowest.Censored && took > slowest.Took) {
			slowest = &results.Rejoin{Node: node, Took: took, Censored: censored}
		}
	}
	lastHeals, gaveUp := map[string]history.Event{}, history.Event{At: r.recordEnd}
	for _, e := range r.H.Events {
		switch strike, _ := e.Strike(); e.Kind {
		case history.Served:
			consider(e.Subject, strike, e.At-e.After(), r.confirmedReturn(e), false)
		case history.Released, history.Restored:
			lastHeals[e.Subject] = e
			for _, l := range e.Overlay {
				lastHeals[l.From], lastHeals[l.To] = e, e
			}
		case history.Unsettled:
			gaveUp = e
		}
	}
	if _, settled := r.Settled(); settled {
		return slowest
	}
	for _, node := range r.state.members {
		heal, healed := lastHeals[node]
		if strike, _ := heal.Strike(); healed && (slices.Contains(gaveUp.Waived(), node) || r.isSilent(node, heal.At)) {
			consider(node, strike, heal.At, gaveUp.At, true)
		}
	}
	return slowest
}

// confirmedReturn returns when the node of a Served event served again. A flooded node may answer one probe and then
// fall silent. So if it leaves the next request unanswered although no fault came between, its next answer counts.
func (r *Reading) confirmedReturn(served history.Event) time.Duration {
	asked := r.sentTo(served.Subject, r.Since(served.At), forever)
	if len(asked) == 0 || gotAnswer(asked[0]) {
		return served.At
	}
	cameBetween := func(k results.Strike) bool {
		return k.Acted != nil && r.Since(served.At) <= *k.Acted && *k.Acted <= r.Since(asked[0].Return)
	}
	if i := slices.IndexFunc(asked, gotAnswer); i >= 0 && !slices.ContainsFunc(r.strikes, cameBetween) {
		return asked[i].Return
	}
	return served.At
}

// keptOutSpans returns when faults kept each node from serving: it was stopped, or cut off from a majority, from all
// clients or from the leader.
func (r *Reading) keptOutSpans() memberSpans {
	all, restarting := memberSpans{}, map[string]bool{}
	for _, s := range r.timeline.Changes() {
		at := s.Event.At
		for _, node := range r.state.members {
			path := link.Path{From: s.LastLeader, To: node}
			cutFromLeader := !r.Info.Leaderless && (s.Shape(path).Cut || s.Shape(path.Back()).Cut)
			isUnable := r.state.unable.totalWithin(node, at, at+1) > 0
			// A node that has exited under a fault is restarted by the heal, which is a part of its return.
			isHealed := s.Event.Kind == history.Released && s.Event.Subject == node
			restarting[node] = s.Exited(node) && (restarting[node] || isHealed)
			all.update(node, cutFromLeader || (isUnable && !restarting[node]), at)
		}
	}
	return all
}

// wasOutOfService reports whether the node was kept out until the heal, or left a request unanswered under the fault. A
// pause between its answers does not show that, as it may not have been asked.
func (r *Reading) wasOutOfService(keptOut memberSpans, node string, strike int, healed time.Duration) bool {
	const rounding = time.Millisecond
	if keptOut.totalWithin(node, healed-rounding, healed) > 0 {
		return true
	}
	if strike >= len(r.strikes) || r.strikes[strike].Acted == nil {
		return false
	}
	asked := r.sentTo(node, *r.strikes[strike].Acted, r.Since(healed)-slowAnswer)
	return slices.ContainsFunc(asked, func(o *history.Row) bool { return !gotAnswer(o) || o.Return > healed })
}

// isSilent reports whether requests were sent to the node from that time on, and it answered none.
func (r *Reading) isSilent(node string, from time.Duration) bool {
	asked := r.sentTo(node, r.Since(from), forever)
	return len(asked) > 0 && !slices.ContainsFunc(asked, gotAnswer)
}

// longestGap returns the longest time between from and to that lies in none of the member's spans.
func (t memberSpans) longestGap(member string, from, to time.Duration) (longest time.Duration) {
	for _, s := range t.overlapping(member, from, to) {
		longest, from = max(longest, s.From-from), min(s.To, to)
	}
	return max(longest, to-from)
}

// unsettledCluster describes a cluster that did not settle. It returns nil if it did, or if the run ended earlier.
func (r *Reading) unsettledCluster() *results.Unsettled {
	i := slices.IndexFunc(r.H.Events, func(e history.Event) bool { return e.Kind == history.Unsettled })
	if i < 0 {
		return nil
	}
	e := r.H.Events[i]
	u := &results.Unsettled{Timeout: Seconds(e.Bound()), NotServing: e.Waived(), NotChecked: r.state.members}
	if _, read := r.H.PhaseStart("final"); read {
		u.NotChecked = u.NotServing
	}
	return u
}
