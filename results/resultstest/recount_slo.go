package resultstest

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func (c *recount) wasAnswered(o *history.Op) bool { return wasAnswered(o) && !c.heldUp[o] }

func (c *recount) isWithinSLO(o *history.Op) bool {
	return c.wasAnswered(o) && o.Return-turn(o) <= c.limit
}

// opsForRates returns the load without the operations that ended with it, before their time and its own were up.
func (c *recount) opsForRates() []*history.Op {
	const near = 100 * time.Millisecond
	return slices.DeleteFunc(slices.Clone(c.load), func(o *history.Op) bool {
		with := c.end-near < o.Return && o.Return < c.end+near
		return c.end+near < c.start+c.info.Duration && with && !wasAnswered(o) && o.Return-o.Due < c.limit
	})
}

// shares recounts operations within SLO by phase, of all and of every part, and acknowledged ones a
// second.
func (c *recount) shares() {
	if len(c.load) == 0 {
		return
	}
	rated := c.opsForRates()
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
