package resultstest

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func (c *recount) wasAnswered(o *history.Op) bool { return replied(o) && !c.heldUp[o] }

func (c *recount) isWithinSLO(o *history.Op) bool {
	return c.wasAnswered(o) && o.Return-turn(o) <= c.limit
}

// rated returns the load without the operations that ended with it, before their time and its own were up.
func (c *recount) rated() []*history.Op {
	const near = 100 * time.Millisecond
	return slices.DeleteFunc(slices.Clone(c.load), func(o *history.Op) bool {
		with := c.end-near < o.Return && o.Return < c.end+near
		return c.end+near < c.start+c.info.Duration && with && !replied(o) && o.Return-o.Due < c.limit
	})
}

// shares recounts operations within SLO by phase, of all and of every part, and acknowledged ones a
// second.
func (c *recount) shares() {
	if len(c.load) == 0 {
		return
	}
	rated := c.rated()
	by := func(what string, g results.ByPhase[*results.Share], mine func(*history.Op) bool) {
		for name, of := range map[string]struct {
			s     *results.Share
			phase int
		}{"all": {g.All, -1}, "before": {g.Before, 0}, "during": {g.During, 1}, "after": {g.After, 2}} {
			var want results.Share
			for _, o := range rated {
				if mine(o) && (of.phase < 0 || c.phase(o) == of.phase) {
					want.Offered++
					if c.isWithinSLO(o) {
						want.WithinSLO++
					}
				}
			}
			got := results.Share{}
			if of.s != nil {
				got = *of.s
				c.is("share within SLO "+name+" of "+what, got.Ratio,
					float64(want.WithinSLO)/float64(want.Offered))
			}
			got.Ratio = 0
			c.same("good operations "+name+" of "+what, got, want)
		}
	}
	by("all", c.s.Degradation.WithinSLO, func(*history.Op) bool { return true })
	for _, p := range slices.Concat(c.s.Outages.Clients, c.s.Outages.Members, c.s.Outages.Regions) {
		by(p.Name, p.WithinSLO, func(o *history.Op) bool { return c.belongs(o, p.Name) })
	}
	var unanswered []string // the member of each
	for _, o := range rated {
		if c.phase(o) == 2 && !c.wasAnswered(o) {
			unanswered = append(unanswered, o.Via)
		}
	}
	if d := c.s.Findings.Degraded; d != nil && d.During != nil {
		during := slices.DeleteFunc(slices.Clone(rated), func(o *history.Op) bool { return c.phase(o) != 1 })
		failed := slices.DeleteFunc(slices.Clone(during), c.wasAnswered)
		missed := slices.DeleteFunc(slices.Clone(during), c.isWithinSLO)
		if share := float64(len(failed)) / float64(len(during)); share >= 0.05 || d.FailedDuring > 0 {
			c.is("the share that failed during the faults", d.FailedDuring, share)
		}
		refused := slices.DeleteFunc(slices.Clone(during), func(o *history.Op) bool { return !c.isWithinSLO(o) || o.Outcome == history.OK })
		if share := float64(len(refused)) / float64(len(during)); share >= 0.05 || d.Refused > 0 {
			c.is("the share that was refused during the faults", d.Refused, share)
		}
		others := slices.DeleteFunc(slices.Clone(missed), func(o *history.Op) bool { return o.Via == d.Missed })
		c.same("most that missed the SLO went through "+d.Missed, true, d.Missed == "" || 2*len(others) < len(missed))
	}
	if d := c.s.Findings.Degraded; d != nil && d.Failed > 0 {
		all := len(unanswered)
		c.is("the share that failed after the faults", d.Failed, float64(all)/float64(c.s.Degradation.WithinSLO.After.Offered))
		if others := slices.DeleteFunc(unanswered, func(via string) bool { return via == d.Through }); d.Through != "" && 2*len(others) >= all {
			c.wrong = append(c.wrong, fmt.Sprintf("%d of %d operations that failed after the faults were not through %s", len(others), all, d.Through))
		}
	}
	c.is("the limit of a good operation", c.s.Degradation.Limit, millis(c.limit))
}

// windows recounts degradation: it walks from the fault over windows of one second.
func (c *recount) windows() {
	d := c.s.Degradation
	if d == nil || !c.faulty || c.injectedAt >= c.end {
		return
	}
	rated := c.rated()
	share := func(from, to time.Duration) (float64, bool) {
		withinSLO, n := 0, 0
		for _, o := range rated {
			due := o.Due
			if due < c.injectedAt && c.phase(o) != 0 {
				due = c.injectedAt // it was under way as the fault began
			}
			if due < from || due >= to {
				continue
			}
			if n++; c.isWithinSLO(o) {
				withinSLO++
			}
		}
		return float64(withinSLO) / float64(n), n > 0
	}
	lowest, earlyOutages := 1.0, c.outagesBeforeFault()
	down := func(from, to time.Duration) bool {
		return slices.ContainsFunc(earlyOutages, func(a away) bool { return a.from < to && a.to > from })
	}
	for to := c.injectedAt; to-time.Second >= c.start; to -= time.Second {
		if x, any := share(to-time.Second, to); any && !down(to-time.Second, to) {
			lowest = min(lowest, x)
		}
	}
	if x, any := share(c.start, c.injectedAt); c.injectedAt-c.start < time.Second && any && !down(c.injectedAt-time.Second, c.injectedAt) {
		lowest = x
	}
	if d.Lowest == nil || c.injectedAt-c.start < 100*time.Second && math.Abs(*d.Lowest-lowest) > 1e-5 {
		c.wrong = append(c.wrong, fmt.Sprintf("the lowest share before the fault is %v, recounted %v", d.Lowest, lowest))
		return
	}
	if c.same("the time degraded is known", d.Degraded != nil, *d.Lowest >= 0.5); d.Degraded == nil {
		return
	}
	var degraded, lost float64
	from, to := -1.0, -1.0
	for at := c.injectedAt; at < c.end; at += time.Second {
		width := min(time.Second, c.end-at)
		if x, any := share(at, at+time.Second); any && x < *d.Lowest-1e-6 {
			degraded, lost = degraded+millis(width), lost+(*d.Lowest-x)*width.Seconds()
			to = c.seconds(at + width)
			if from < 0 {
				from = c.seconds(at)
			}
		}
	}
	c.is("degraded_ms", *d.Degraded, degraded)
	c.is("lost_s", *d.Lost, lost)
	c.same("a degraded window", d.From != nil, from >= 0)
	if d.From != nil && d.To != nil {
		c.is("degradation from", *d.From, from)
		c.is("degradation to", *d.To, to)
	}
}
