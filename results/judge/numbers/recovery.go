package numbers

import (
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// faultImpact is what a fault did to the service.
type faultImpact struct {
	outage.Stretch
	took   time.Duration // the time to recover; a lower bound if the stretch is an outage without an end
	found  bool          // the fault has a stretch
	caused bool          // the fault or its heal caused the stretch, and did not only prolong it
	byHeal bool          // the heal caused it
}

// longestStretches returns, for each fault, the longest stretch that ended after it acted and before the next did.
func longestStretches(faults []outage.Fault, all outage.Part) []outage.Stretch {
	next := 0
	longest := make([]outage.Stretch, len(faults))
	for s := range all.Stretches() {
		for next < len(faults) && faults[next].Acted < s.To {
			next++
		}
		if next > 0 && outage.Longer(s, longest[next-1]) {
			longest[next-1] = s
		}
	}
	return longest
}

// faultImpacts returns, for each fault, the longest outage that it caused or prolonged. An outage that outlasted the
// load takes precedence. For a fault without an outage, it returns the longest stretch that ended after the fault acted
// and before the next one did.
func faultImpacts(parts outage.Parts, index *faultIndex) []faultImpact {
	faults := index.faults
	outages := parts.All.Outages
	longest := longestStretches(faults, parts.All)
	candidates := slices.Clone(outages)
	for _, s := range longest {
		if s.Length() > 0 && !s.Outage {
			candidates = append(candidates, s)
		}
	}
	impacts := causedImpacts(candidates, index, parts.All.Floor)
	for i, f := range slices.Backward(faults) {
		impact := &impacts[i]
		causedOutage := impact.Outage
		if !impact.found {
			if longest[i].Length() == 0 && i+1 < len(faults) {
				longest[i] = longest[i+1] // they acted at almost the same time
			}
			*impact = faultImpact{Stretch: longest[i], took: longest[i].Length(), found: longest[i].Length() > 0}
		}
		n := sort.Search(len(outages), func(j int) bool { return outages[j].To > f.Acted })
		if n == len(outages) || outages[n].From >= f.Acted {
			continue
		}
		ongoing := outages[n] // when the fault acted
		longer := !impact.Open && ongoing.From != impact.From && ongoing.To-f.Acted > impact.took
		if !causedOutage || longer {
			*impact = faultImpact{Stretch: ongoing, took: ongoing.To - f.Acted, found: true}
		}
	}
	return impacts
}

// causedImpacts returns, for each fault, the worst of the stretches that it caused. Outages must come first.
func causedImpacts(stretches []outage.Stretch, index *faultIndex, floor time.Duration) []faultImpact {
	impacts := make([]faultImpact, len(index.faults))
	for _, s := range stretches {
		c := index.causeOf(s, floor)
		if c.Fault < 0 {
			continue
		}
		impact := faultImpact{Stretch: s, took: s.To - c.Since, found: true, caused: true, byHeal: c.Heal}
		worst := impacts[c.Fault]
		worse := impact.took > worst.took
		if !s.Outage {
			worse = outage.Longer(s, worst.Stretch)
		} else if s.Open { // service never came back, which is worse than any earlier outage
			impact.took = max(impact.took, worst.took)
			worse = true
		}
		if worse {
			impacts[c.Fault] = impact
		}
	}
	return impacts
}

// recoveryFrom returns how service came back after a fault, and the time to recover. censored is true if it never did.
func recoveryFrom(
	r *record, timeline *replay.Timeline,
	f faultImpact, k results.Injection, effect *faultEffect, floor time.Duration,
) (rec results.Recovery, ttr *float64, censored bool) {
	healed := outage.Never
	if k.Healed != nil {
		healed = r.instantAt(*k.Healed)
	}
	cause := r.instantAt(*k.Acted)
	if f.byHeal {
		cause = healed
	}
	rec = results.Recovery{
		Kind: results.RecoveredInFault, Gap: new(r.span(f.Stretch)), Took: new(human.Millis(f.took)),
		Prolonged: !f.caused && f.Outage,
	}
	switch {
	case f.Open && f.Outage, f.Open && f.Length() >= floor/3 && f.From-cause <= floor:
		// No ordinary wait is this long. A short wait long after the fault says nothing about the fault.
		rec.Kind = results.NotRecovered
		return rec, nil, true
	case !f.Outage:
		rec.Kind = results.RecoveredNoOutage
		rec.Took = new(human.Millis(f.Length()))
	case f.byHeal:
		rec.Kind = results.RecoveredFromHeal
		rec.AfterHeal = rec.Took // which may have begun long after the heal
	case f.To > healed && !recoveredWithoutHeal(r, timeline, k, f.To, effect):
		rec.Kind = results.RecoveredAfterHeal
		rec.AfterHeal = new(human.Millis(f.To - healed))
	}
	return rec, rec.Took, false
}

// leaderDetectionLag is how long it may take to observe a new leader.
const leaderDetectionLag = 250 * time.Millisecond

// recoveredWithoutHeal reports whether the service that came back at the given time came from members that kept a
// majority under the fault. For a fault that acted on neither members nor links, it reports whether the leader changed.
func recoveredWithoutHeal(
	r *record, timeline *replay.Timeline, k results.Injection, at time.Duration, effect *faultEffect,
) bool {
	leader := timeline.At(at + leaderDetectionLag).LastLeader
	switch {
	case effect == nil || !effect.acted:
		return leader != timeline.At(r.instantAt(*k.Acted)).LastLeader
	case r.Info.Leaderless || leader == "":
		return len(effect.couldServe) > 0
	}
	return slices.Contains(effect.couldServe, leader)
}

// serviceAroundHeal returns the service in two periods. inFault runs from the first fault to the last heal, or to the
// end of the load if that is earlier. atHeal runs from the last heal to the end of the load, and also counts leader
// changes while the cluster settles. Both are nil if no fault was injected. atHeal is nil if the last heal did not
// precede the end of the load.
func serviceAroundHeal(
	r *record, window faultWindow, parts outage.Parts, l results.Leaders,
) (inFault, atHeal *results.Stretch) {
	if !r.Loaded || window.FaultFrom < 0 {
		return nil, nil
	}
	var during, after outage.Stretch
	to := min(window.faultTo, r.LoadEnd)
	for s := range parts.All.Stretches() {
		head := s
		tail := s // its parts before and after the heal
		head.To, head.Open = min(s.To, to), s.Open || s.To > to
		tail.From = max(s.From, window.faultTo)
		if s.To > window.FaultFrom && head.Length() > during.Length() {
			during = head
		}
		if tail.Length() > after.Length() {
			after = tail
		}
	}
	stretch := func(s outage.Stretch, from, to time.Duration, changes int) *results.Stretch {
		return &results.Stretch{
			LongestGap: human.Millis(s.Length()), Lasted: s.Open && s.Length() > r.Info.ElectionTimeout, Changes: changes,
			Unasked: s.Length() == 0 && !anyOpDue(r.H, from, to),
		}
	}
	changes := l.ChangesBetween(r.Since(window.FaultFrom), r.Since(window.faultTo))
	inFault = stretch(during, window.FaultFrom, to, changes)
	if window.faultTo < r.LoadEnd {
		atHeal = stretch(after, window.faultTo, r.LoadEnd, l.ChangesBetween(r.Since(window.faultTo), forever))
	}
	return inFault, atHeal
}

// anyOpDue reports whether an operation of the load became due in that time.
func anyOpDue(h *history.History, from, to time.Duration) bool {
	for _, o := range h.Rows() {
		if o.Stage == history.Load && o.Due >= from && o.Due < to {
			return true
		}
	}
	return false
}
