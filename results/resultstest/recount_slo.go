package resultstest

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func (rc *recount) wasAnswered(o *history.Op) bool { return wasAnswered(o) && !rc.heldUp[o] }

func (rc *recount) isWithinSLO(o *history.Op) bool {
	return rc.wasAnswered(o) && o.Return-turn(o) <= rc.limit
}

// opsForRates returns the load without the operations that ended with it, before their time and its own were up.
func (rc *recount) opsForRates() []*history.Op {
	const near = 100 * time.Millisecond
	return slices.DeleteFunc(slices.Clone(rc.load), func(o *history.Op) bool {
		with := rc.end-near < o.Return && o.Return < rc.end+near
		return rc.end+near < rc.start+rc.info.Duration && with && !wasAnswered(o) && o.Return-o.Due < rc.limit
	})
}

// shares recounts operations within SLO by phase, of all and of every part, and acknowledged ones a
// second.
func (rc *recount) shares() {
	if len(rc.load) == 0 {
		return
	}
	rated := rc.opsForRates()
	by := func(what string, g results.ByPhase[*results.Share], mine func(*history.Op) bool) {
		for name, of := range map[string]struct {
			s     *results.Share
			phase int
		}{"all": {g.All, -1}, "before": {g.Before, 0}, "during": {g.During, 1}, "after": {g.After, 2}} {
			var want results.Share
			for _, o := range rated {
				if mine(o) && (of.phase < 0 || rc.phase(o) == of.phase) {
					want.Offered++
					if rc.isWithinSLO(o) {
						want.WithinSLO++
					}
				}
			}
			got := results.Share{}
			if of.s != nil {
				got = *of.s
				rc.is("share within SLO "+name+" of "+what, got.Ratio,
					float64(want.WithinSLO)/float64(want.Offered))
			}
			got.Ratio = 0
			rc.same("good operations "+name+" of "+what, got, want)
		}
	}
	by("all", rc.s.Degradation.WithinSLO, func(*history.Op) bool { return true })
	for _, p := range slices.Concat(rc.s.Outages.Clients, rc.s.Outages.Members, rc.s.Outages.Regions) {
		by(p.Name, p.WithinSLO, func(o *history.Op) bool { return rc.belongs(o, p.Name) })
	}
	var unanswered []string // the member of each
	for _, o := range rated {
		if rc.phase(o) == 2 && !rc.wasAnswered(o) {
			unanswered = append(unanswered, o.Via)
		}
	}
	if d := rc.s.Findings.Degraded; d != nil && d.During != nil {
		during := slices.DeleteFunc(slices.Clone(rated), func(o *history.Op) bool { return rc.phase(o) != 1 })
		failed := slices.DeleteFunc(slices.Clone(during), rc.wasAnswered)
		missed := slices.DeleteFunc(slices.Clone(during), rc.isWithinSLO)
		if share := float64(len(failed)) / float64(len(during)); share >= 0.05 || d.FailedDuring > 0 {
			rc.is("the share that failed during the faults", d.FailedDuring, share)
		}
		refused := slices.DeleteFunc(slices.Clone(during), func(o *history.Op) bool { return !rc.isWithinSLO(o) || o.Outcome == history.OK })
		if share := float64(len(refused)) / float64(len(during)); share >= 0.05 || d.Refused > 0 {
			rc.is("the share that was refused during the faults", d.Refused, share)
		}
		others := slices.DeleteFunc(slices.Clone(missed), func(o *history.Op) bool { return o.Via == d.Missed })
		rc.same("most that missed the SLO went through "+d.Missed, true, d.Missed == "" || 2*len(others) < len(missed))
	}
	if d := rc.s.Findings.Degraded; d != nil && d.Failed > 0 {
		all := len(unanswered)
		rc.is("the share that failed after the faults", d.Failed, float64(all)/float64(rc.s.Degradation.WithinSLO.After.Offered))
		if others := slices.DeleteFunc(unanswered, func(via string) bool { return via == d.Through }); d.Through != "" && 2*len(others) >= all {
			rc.wrong = append(rc.wrong, fmt.Sprintf("%d of %d operations that failed after the faults were not through %s", len(others), all, d.Through))
		}
	}
	rc.is("the limit of a good operation", rc.s.Degradation.Limit, millis(rc.limit))
}
