package resultstest

import (
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// sloLimit returns the SLO's limit: as --slo says, else ten times the usual median, and at least
// an election timeout; but never more than clients wait.
func (rc *recount) sloLimit() time.Duration {
	limit := rc.info.ElectionTimeout
	if usual := rc.usual(); rc.info.SLO > 0 {
		limit = rc.info.SLO
	} else if len(usual) > 0 {
		limit = max(limit, time.Duration(10*smallest(usual, 0.5)*1e6+0.5))
	}
	if rc.info.OpTimeout > 0 {
		limit = min(limit, rc.info.OpTimeout)
	}
	return limit
}

// usual returns the latencies that show what is usual: those before the fault or, where nothing precedes it but an
// outage, those of the preload.
func (rc *recount) usual() (ms []float64) {
	if ms = rc.latencies("before"); len(ms) > 0 && len(rc.outagesBeforeFault()) == 0 {
		return ms
	}
	ms = nil
	for i := range rc.h.Ops {
		if o := &rc.h.Ops[i]; o.Stage == history.Preload && o.Outcome == history.OK {
			ms = append(ms, millis(o.Return-o.Due))
		}
	}
	return ms
}

// outagesBeforeFault returns the outages that began before the first fault.
func (rc *recount) outagesBeforeFault() (all []away) {
	found, floor := rc.findGaps(rc.served)
	for _, a := range found {
		if a.outage && (!rc.faulty || a.from < rc.injectedAt-floor/2) {
			all = append(all, a)
		}
	}
	return all
}

// leaderChanges counts how often another member, or the same in another term, was seen to lead in
// [from, to).
func (rc *recount) leaderChanges(from, to time.Duration) (n int) {
	type reign struct {
		node string
		term uint64
	}
	var last reign
	for _, e := range rc.h.Events {
		if e.Kind == history.Salvaged { // no term is that of before
			last.term = math.MaxUint64
		}
		if e.Kind != history.Leads || rc.info.Leaderless || rc.isDeposed(e) {
			continue
		}
		now := reign{e.Subject, e.Term()}
		switch {
		case e.At <= rc.start:
			last = now
			continue
		case e.Subject == "":
			continue
		case last.node != "" && now != last && e.At >= from && e.At < to:
			n++
		}
		last = now
	}
	return n
}

// stretches recounts the parts of the run in and after its faults.
func (rc *recount) stretches() {
	rc.same("leader changes", rc.s.Leaders.Changes, rc.leaderChanges(rc.start, never))
	rc.same("a part in the fault", rc.s.InFault != nil, rc.faulty)
	if !rc.faulty || len(rc.load) == 0 {
		return
	}
	check := func(what string, s *results.Stretch, gap float64, changes int) {
		if s != nil {
			rc.is(what+" longest_gap_ms", s.LongestGap, gap)
			rc.same(what+" leader_changes", s.Changes, changes)
		}
	}
	if to := min(rc.healed, rc.end); rc.injectedAt < to {
		check("in_fault", rc.s.InFault, rc.between(rc.injectedAt, to), rc.leaderChanges(rc.injectedAt, rc.healed))
	}
	if rc.healed < rc.end {
		check("at_heal", rc.s.AtHeal, rc.between(rc.healed, rc.end), rc.leaderChanges(rc.healed, never))
	}
}

// rates recounts throughput, and how late the generator was.
func (rc *recount) rates() {
	if len(rc.load) == 0 || rc.end <= rc.start {
		return
	}
	t := rc.s.Throughput
	rc.is("offered_per_s", t.Offered, float64(len(rc.load))/(rc.end-rc.start).Seconds())
	rc.sameRates("throughput", map[string]*float64{"all": &t.OK, "before": t.Before, "during": t.During, "after": t.After},
		rc.ratesByPhase(everything, 0))
	rc.sameRates("goodput", map[string]*float64{
		"all": t.Goodput, "before": t.GoodputBefore, "during": t.GoodputDuring, "after": t.GoodputAfter,
	}, rc.ratesByPhase(rc.isWithinSLO, max(1, rc.limit)))
	var lag, sinceCall []float64
	for _, o := range rc.load {
		lag = append(lag, float64(o.Call-o.Due)/1e3)
		if o.Outcome == history.OK && !rc.heldUp[o] && (!rc.faulty || o.Return < rc.injectedAt) {
			sinceCall = append(sinceCall, millis(o.Return-o.Call))
		}
	}
	if before, part := rc.s.Latency.Before, rc.s.Load.InP99; before != nil && part != nil {
		rc.is("the p99 before the fault without the lag", before.P99-*part, smallest(sinceCall, 0.99))
	}
	if l := rc.s.Load.Lag; l != nil {
		rc.is("lag p50", l.P50, smallest(lag, 0.5))
		rc.is("lag p99", l.P99, smallest(lag, 0.99))
	}
}

// isDeposed reports whether a later term of the same cluster had a leader before the claim to lead.
func (rc *recount) isDeposed(claim history.Event) bool {
	for _, e := range slices.Backward(rc.h.Events) {
		switch {
		case e.At > claim.At:
		case e.Kind == history.Salvaged:
			return false
		case e.Kind == history.Leads && claim.Subject != "" && e.Term() > claim.Term():
			return true
		}
	}
	return false
}
