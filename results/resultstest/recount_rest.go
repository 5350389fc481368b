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
func (c *recount) sloLimit() time.Duration {
	limit := c.info.ElectionTimeout
	if usual := c.usual(); c.info.SLO > 0 {
		limit = c.info.SLO
	} else if len(usual) > 0 {
		limit = max(limit, time.Duration(10*smallest(usual, 0.5)*1e6+0.5))
	}
	if c.info.OpTimeout > 0 {
		limit = min(limit, c.info.OpTimeout)
	}
	return limit
}

// usual returns the latencies that show what is usual: those before the fault or, where nothing precedes it but an
// outage, those of the preload.
func (c *recount) usual() (ms []float64) {
	if ms = c.latencies("before"); len(ms) > 0 && len(c.outagesBeforeFault()) == 0 {
		return ms
	}
	ms = nil
	for i := range c.h.Ops {
		if o := &c.h.Ops[i]; o.Stage == history.Preload && o.Outcome == history.OK {
			ms = append(ms, millis(o.Return-o.Due))
		}
	}
	return ms
}

// outagesBeforeFault returns the outages that began before the first fault.
func (c *recount) outagesBeforeFault() (all []away) {
	found, floor := c.findGaps(c.served)
	for _, a := range found {
		if a.outage && (!c.faulty || a.from < c.injectedAt-floor/2) {
			all = append(all, a)
		}
	}
	return all
}

// leaderChanges counts how often another member, or the same in another term, was seen to lead in
// [from, to).
func (c *recount) leaderChanges(from, to time.Duration) (n int) {
	type reign struct {
		node string
		term uint64
	}
	var last reign
	for _, e := range c.h.Events {
		if e.Kind == history.Salvaged { // no term is that of before
			last.term = math.MaxUint64
		}
		if e.Kind != history.Leads || c.info.Leaderless || c.isDeposed(e) {
			continue
		}
		now := reign{e.Subject, e.Term()}
		switch {
		case e.At <= c.start:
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
func (c *recount) stretches() {
	c.same("leader changes", c.s.Leaders.Changes, c.leaderChanges(c.start, never))
	c.same("a part in the fault", c.s.InFault != nil, c.faulty)
	if !c.faulty || len(c.load) == 0 {
		return
	}
	check := func(what string, s *results.Stretch, gap float64, changes int) {
		if s != nil {
			c.is(what+" longest_gap_ms", s.LongestGap, gap)
			c.same(what+" leader_changes", s.Changes, changes)
		}
	}
	if to := min(c.healed, c.end); c.injectedAt < to {
		check("in_fault", c.s.InFault, c.between(c.injectedAt, to), c.leaderChanges(c.injectedAt, c.healed))
	}
	if c.healed < c.end {
		check("at_heal", c.s.AtHeal, c.between(c.healed, c.end), c.leaderChanges(c.healed, never))
	}
}

// rates recounts throughput, and how late the generator was.
func (c *recount) rates() {
	if len(c.load) == 0 || c.end <= c.start {
		return
	}
	t := c.s.Throughput
	c.is("offered_per_s", t.Offered, float64(len(c.load))/(c.end-c.start).Seconds())
	c.sameRates("throughput", map[string]*float64{"all": &t.OK, "before": t.Before, "during": t.During, "after": t.After},
		c.ratesByPhase(everything, 0))
	c.sameRates("goodput", map[string]*float64{
		"all": t.Goodput, "before": t.GoodputBefore, "during": t.GoodputDuring, "after": t.GoodputAfter,
	}, c.ratesByPhase(c.isWithinSLO, max(1, c.limit)))
	var lag, sinceCall []float64
	for _, o := range c.load {
		lag = append(lag, float64(o.Call-o.Due)/1e3)
		if o.Outcome == history.OK && !c.heldUp[o] && (!c.faulty || o.Return < c.injectedAt) {
			sinceCall = append(sinceCall, millis(o.Return-o.Call))
		}
	}
	if before, part := c.s.Latency.Before, c.s.Load.InP99; before != nil && part != nil {
		c.is("the p99 before the fault without the lag", before.P99-*part, smallest(sinceCall, 0.99))
	}
	if l := c.s.Load.Lag; l != nil {
		c.is("lag p50", l.P50, smallest(lag, 0.5))
		c.is("lag p99", l.P99, smallest(lag, 0.99))
	}
}

// isDeposed reports whether a later term of the same cluster had a leader before the claim to lead.
func (c *recount) isDeposed(claim history.Event) bool {
	for _, e := range slices.Backward(c.h.Events) {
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
