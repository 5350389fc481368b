package numbers

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// sloMedianFactor is the default SLO, as a multiple of the baseline median latency.
const sloMedianFactor = 10

// sloLimit returns the latency limit of the SLO, and what it is based on. The limit is capped at the operation timeout,
// because no client waits longer.
func (oc *opOutcomes) sloLimit() (limit time.Duration, basis string) {
	limit, basis = oc.baselineLimit()
	if timeout := oc.rec.Info.OpTimeout; timeout > 0 && limit > timeout {
		return timeout, "operation timeout"
	}
	return limit, basis
}

// baselineLimit returns --slo if it is set. Otherwise it returns ten times the median latency before the fault, and at
// least an election timeout. It uses the median of the preload if no operation precedes the fault, or if an outage
// does: a store that is already unhealthy is no baseline.
func (oc *opOutcomes) baselineLimit() (limit time.Duration, basis string) {
	if oc.rec.Info.SLO > 0 {
		return oc.rec.Info.SLO, "flag"
	}
	limit = oc.rec.Info.ElectionTimeout
	basis = "election timeout"
	samples := func(wanted func(o *history.Row) bool) (all []time.Duration) {
		for i, o := range oc.rec.H.Rows() {
			if wanted(o) && oc.Acknowledged(i, o) {
				all = append(all, o.Latency())
			}
		}
		return all
	}
	source := "before"
	var baseline []time.Duration
	if len(oc.avail.outagesBeforeFault()) == 0 {
		baseline = samples(func(o *history.Row) bool {
			return oc.rec.isMeasured(o) && oc.window.phaseOf(o.Due, o.Return) == Before
		})
	}
	if len(baseline) == 0 {
		source = "preload"
		baseline = samples(func(o *history.Row) bool { return o.Stage == history.Preload })
	}
	if len(baseline) == 0 {
		return limit, basis
	}
	baseline = stats.Ordered(baseline)
	if scaled := sloMedianFactor * stats.Quantile(baseline, 0.5); scaled > limit {
		return scaled, source
	}
	return limit, basis
}

// withinSLO reports whether operation i, whose row is o, was answered within the limit. A refusal because a lease is
// gone counts as an answer. Time spent waiting for another client's lock does not count.
func (oc *opOutcomes) withinSLO(i int, o *history.Row, limit time.Duration) bool {
	took := o.Latency()
	if took > limit && !o.Plain() {
		took -= oc.rec.H.At(i).Waited
	}
	return took <= limit && oc.Served(i, o)
}

// countInShare adds operation i, whose row is o, to a share within SLO, unless it counts in none.
func (oc *opOutcomes) countInShare(s *results.Share, i int, o *history.Row, limit time.Duration) {
	if oc.rec.countsForSLO(o, limit) {
		s.Offered++
		if oc.withinSLO(i, o, limit) {
			s.WithinSLO++
		}
	}
}

// BadSince counts the operations that were due at or after at, in seconds since the start of the load, and those among
// them that missed an SLO of ms milliseconds.
func (oc *opOutcomes) BadSince(at, ms float64) (bad, all int) {
	var share results.Share
	for i, o := range oc.rec.H.Rows() {
		if o.Due >= oc.rec.instantAt(at) {
			oc.countInShare(&share, i, o, duration(ms/1e3))
		}
	}
	return share.Offered - share.WithinSLO, share.Offered
}

// sharesByPhase returns the share within SLO of each phase that has operations, and of all phases together.
func sharesByPhase(by [3]results.Share) (out results.ByPhase[*results.Share]) {
	ratio := func(s results.Share) *results.Share {
		if s.Offered == 0 {
			return nil
		}
		s.Ratio = stats.Round(float64(s.WithinSLO)/float64(s.Offered), 6)
		return &s
	}
	var all results.Share
	for _, s := range by {
		all.WithinSLO = all.WithinSLO + s.WithinSLO
		all.Offered = all.Offered + s.Offered
	}
	out.All, out.Before, out.During, out.After = ratio(all), ratio(by[Before]), ratio(by[During]), ratio(by[After])
	return out
}
