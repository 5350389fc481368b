package numbers

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// This file computes the numbers of each fault, and of each gap between faults, within each slice of the load.

// periodEpisodes returns the episodes of faults with the gaps between them, in order. A fault also counts without the
// outages that follow it, which may have cost less than the fault did.
func periodEpisodes(r *record, injections []results.Injection, faults []*episode) []*episode {
	all := slices.Clone(faults)
	for _, e := range faults {
		if e.alone != nil {
			all = append(all, e.alone)
		}
	}
	for _, gap := range measure.FaultGaps(injections) {
		times := []Span{{From: r.instantAt(gap.From), To: r.instantAt(gap.To)}}
		all = append(all, &episode{injections: []int{gap.After}, times: times, kind: measure.AfterFault})
	}
	slices.SortStableFunc(all, func(a, b *episode) int { return cmp.Compare(a.start(), b.start()) })
	return all
}

// periods yields the numbers of each episode, for the whole load and for each of the slices.
func (r *Reading) periods(episodes []*episode, parts []results.Slice, rates *rateWindows) iter.Seq[measure.Period] {
	return func(yield func(measure.Period) bool) {
		ops := make([][]int32, len(episodes))
		forTouchingOps(r.record, episodes, func(k, i int, _ *history.Row) { ops[k] = append(ops[k], int32(i)) })
		c := periodCounter{rec: r.record, outcomes: r.opOutcomes, rates: rates}
		c.routes = newRouteTimer(r.record, r.timeline)
		c.slo, _ = r.sloLimit()
		passes := measuredPasses(r.record, check.PassOutcomeOf(r.H))
		for k, e := range episodes {
			groups := c.tallyGroups(e, ops[k])
			whole := c.period(e, groups, nil)
			whole.Passes = passTimesIn(e, passes)
			if !yield(whole) {
				return
			}
			for i := range parts {
				if !yield(c.period(e, groups, &parts[i])) {
					return
				}
			}
		}
	}
}

// A periodTally adds to a tally what only periods need.
type periodTally struct {
	tally
	delayed            int // the operations that were not prompt, or missed the SLO
	linksAlone, excess []time.Duration
}

func (t *periodTally) add(u *periodTally) {
	t.sent += u.sent
	t.unanswered += u.unanswered
	t.withinSLO += u.withinSLO
	t.heldUp += u.heldUp
	t.delayed += u.delayed
	t.throughput = t.throughput.plus(u.throughput)
	t.goodput = t.goodput.plus(u.goodput)
	t.latencies = append(t.latencies, u.latencies...)
	t.refusals = append(t.refusals, u.refusals...)
	t.linksAlone = append(t.linksAlone, u.linksAlone...)
	t.excess = append(t.excess, u.excess...)
}

// A periodCounter computes the numbers of periods.
type periodCounter struct {
	rec      *record
	outcomes *opOutcomes
	rates    *rateWindows
	routes   *routeTimer
	slo      time.Duration
}

// tallyGroups tallies the operations with those indexes that belong to the episode.
func (c periodCounter) tallyGroups(e *episode, ops []int32) map[opGroup]*periodTally {
	groups := map[opGroup]*periodTally{}
	for _, index := range ops {
		i := int(index)
		o := c.rec.H.Row(i)
		g := c.rec.groupOf(i, o)
		if groups[g] == nil {
			groups[g] = &periodTally{}
		}
		t := groups[g]
		if !e.addOp(c.outcomes, i, o, c.slo, &t.tally) {
			continue
		}
		if !c.rates.isPrompt(i, o) || !c.outcomes.withinSLO(i, o, c.slo) {
			t.delayed++
		}
		if !c.outcomes.Acknowledged(i, o) {
			continue
		}
		if route, known := c.routes.timeOf(i, o, g); known {
			t.linksAlone = append(t.linksAlone, route.linksAlone)
			if route.hasExcess {
				t.excess = append(t.excess, route.excess)
			}
		}
	}
	return groups
}

// period returns the numbers of the episode in a slice of the load, or in all of it if that is nil.
func (c periodCounter) period(e *episode, groups map[opGroup]*periodTally, part *results.Slice) measure.Period {
	var sum periodTally
	for g, t := range groups {
		if part == nil || inSlice(c.rec, g, part) {
			sum.add(t)
		}
	}
	p := measure.Period{
		Injection: e.injections[0], Kind: e.kind, Of: part, Numbers: episodeNumbers(c.rec, c.rates, e, &sum.tally),
		Excess: medianMillis(sum.excess),
	}
	p.Numbers.LinksAlone.All = medianMillis(sum.linksAlone)
	if sum.delayed == 0 && c.rec.Info.InFlight == 0 { // a rate would only show how many operations happened to be due
		p.Numbers.Throughput = results.Throughput{}
	}
	return p
}

// passTimesIn returns the times of the episode's passes, in the phase All.
func passTimesIn(e *episode, passes []check.JudgedPass) *results.Kibishii {
	var passed, stalls [3][]time.Duration
	for _, pass := range passes {
		p := pass.Record
		if !e.includes(Span{From: p.Call, To: p.Return}) {
			continue
		}
		stalls[During] = append(stalls[During], check.PassStall(p).Length())
		if pass.Outcome == check.Passed {
			passed[During] = append(passed[During], p.LastCompletion()-p.Call)
		}
	}
	return &results.Kibishii{Time: passTimesByPhase(passed), Standstill: longestByPhase(stalls)}
}
