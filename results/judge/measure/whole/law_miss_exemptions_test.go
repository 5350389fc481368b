package whole

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// A passCase is a limit that a run misses, and meets with harmless cuts.
type passCase struct {
	limit measure.Threshold
	run   *missingRun
	cuts  harmlessCuts
	with  measure.Outcome
}

// A missExemption is a reason for which a harmless fault may turn a miss into a pass. Selectors have none.
type missExemption struct {
	reason string
	covers func(passCase) bool
}

var missExemptions = []missExemption{
	{
		"the phase before ends with the first fault, so an earlier fault leaves it other operations",
		func(c passCase) bool { return c.limit.Measure.Control && c.movesFirstFault() },
	},
	{
		"the default SLO follows from the time before the first fault, which is why limits on it need --slo",
		func(c passCase) bool {
			return c.limit.Measure.ByLimit && c.with.Degradation.Limit != c.run.outcome.Degradation.Limit
		},
	},
	{
		"the length from which a gap is an outage follows from the time before the first fault",
		func(c passCase) bool { return c.limit.Measure.IsOutage() && c.movesFirstFault() && c.changesFloors() },
	},
	{
		"a run with one fault and no outage shows the longest gap since that fault",
		func(c passCase) bool {
			return c.limit.Measure.Name == measure.Outage && c.run.outcome.FaultFrom == nil && c.with.Gap != nil
		},
	},
	{
		"operations that overlap a fault are not after it, and neither is the time between the cuts of one entry",
		func(c passCase) bool { return c.isOfPhase("after") && (len(c.cuts.times) > 1 || c.cutMeetsDelayedOp()) },
	},
	{
		"a gap with too few operations for a percentile is skipped",
		func(c passCase) bool { return c.isOfPhase("after") && c.leavesShortGap() },
	},
	{
		"an outage that begins after a cut is attributed to it, because nothing shows that the cut was harmless",
		func(c passCase) bool { return c.limit.Measure.Name == measure.AfterHeal && c.takesAnOutage() },
	},
	{
		"a cut between a node and its leader is no part of the node's return, and excuses a stall that has just begun",
		func(c passCase) bool { return c.limit.Measure.Name == "rejoin" && c.cutsExplainRejoin() },
	},
	{
		"a path that was cut has no backlog until it has delivered again for two seconds",
		func(c passCase) bool { return c.limit.Measure.Name == "tcp backlog" && c.cutsBackloggedPath() },
	},
}

func (c passCase) movesFirstFault() bool {
	from := c.run.outcome.FaultFrom
	return from == nil || c.cuts.times[0] < *from
}

func (c passCase) isOfPhase(name string) bool {
	return strings.HasSuffix(c.limit.Measure.Name, " "+name)
}

// cutMeetsDelayedOp reports whether the first cut overlaps an operation that was lost, took twice the usual time, or
// exceeded a limit on latency.
func (c passCase) cutMeetsDelayedOp() bool {
	start, _ := c.run.h.PhaseStart("load")
	from := start + time.Duration(c.cuts.times[0]*float64(time.Second))
	slow := 2 * cmp.Or(c.run.outcome.Latency.Before, &results.Quantiles{}).P50
	if c.limit.Measure.IsLatencyOfOps() {
		slow = min(slow, c.limit.Limit)
	}
	return slices.ContainsFunc(c.run.h.Ops, func(o history.Op) bool {
		isDelayed := !o.Answered() || human.Millis(o.Return-o.Due) > slow
		return isDelayed && o.Due <= from+harmlessLength && from <= o.Return
	})
}

// changesFloors reports whether a node's minimum length of an outage differs.
func (c passCase) changesFloors() bool {
	return !slices.EqualFunc(c.run.outcome.Outages.Members, c.with.Outages.Members, func(a, b results.Part) bool {
		return reflect.DeepEqual(a.Usual, b.Usual)
	})
}

// leavesShortGap reports whether the time from the last heal to the cut has too few operations for the measure.
func (c passCase) leavesShortGap() bool {
	o := c.run.outcome
	if o.Answers.After == nil || c.cuts.times[0] < *o.FaultTo {
		return false
	}
	share := (c.cuts.times[0] - *o.FaultTo) / (o.LoadEnd - *o.FaultTo)
	o.LoadEnd = c.cuts.times[0]
	o.Answers.After = &results.AnswerStats{Sent: int(share * float64(o.Answers.After.Sent))}
	return c.limit.Measure.Read(o).MinSamples > 0
}

func (c passCase) takesAnOutage() bool {
	return slices.ContainsFunc(c.with.Downtimes, func(d results.Downtime) bool {
		return d.Injection != nil && c.with.Injections[*d.Injection].Entry == harmlessEntry
	})
}

// cutsExplainRejoin reports whether the time to rejoin is shorter by at most the cuts that lay within it, and the
// time for which a node that has answered once must go on answering.
func (c passCase) cutsExplainRejoin() bool {
	const probation = 1000 // milliseconds
	before := c.run.outcome.Rejoin.Took
	cuts := math.Ceil(before / 1e3 / flapInterval)
	return c.cuts.onNode && c.with.Rejoin.Took >= before-cuts*human.Millis(harmlessLength)-probation
}

func (c passCase) cutsBackloggedPath() bool {
	return slices.ContainsFunc(c.run.harmlessPath(c.cuts.times[0], c.cuts.onNode), func(l history.Layer) bool {
		return l.From+">"+l.To == c.run.outcome.Bottlenecks.Backlog.Path
	})
}
