package numbers

import (
	"iter"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/outage"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

// goodMedians is how many times the usual median an operation may take and be good.
const goodMedians = 10

// goodWindow is the length of the windows in which the share of good operations is looked at.
const goodWindow = time.Second

// gotAnswer reports whether the operation was acknowledged, or refused because its lease was gone.
func gotAnswer(o *history.Row) bool { return o.Outcome == history.OK || o.NoLease() }

// isGood reports whether operation i, whose row is o, was answered in time. That a lease is gone is an answer, and the
// time that clients keep a lock from each other is not the store's.
func (r *Reading) isGood(i int, o *history.Row, limit time.Duration) bool {
	took := o.Latency()
	if took > limit && !o.Plain() {
		took -= r.H.At(i).Waited
	}
	return gotAnswer(o) && took <= limit
}

// rated yields the operations of the load that count for shares within the limit.
func (r *Reading) rated(limit time.Duration) iter.Seq2[int, *history.Row] {
	return func(yield func(int, *history.Row) bool) {
		for i, o := range r.H.Rows() {
			if r.measured(o) && !r.givenUp(o, limit) && !yield(i, o) {
				return
			}
		}
	}
}

// givenUp reports whether the operation was cancelled within the limit, because the load ended early.
func (r *Reading) givenUp(o *history.Row, limit time.Duration) bool {
	early := r.LoadEnd < r.load0+r.Info.Duration-givenUpWithin
	return early && !gotAnswer(o) && (o.Return-r.LoadEnd).Abs() < givenUpWithin && o.Latency() < limit
}

// givenUpWithin is how near to an early end of the load its operations are cancelled.
const givenUpWithin = 100 * time.Millisecond

// goodLimit returns within what time an operation is good, and where that comes from: --slo, or what is usual. Nothing
// is good for which a client would not have waited.
func (r *Reading) goodLimit() (limit time.Duration, basis string) {
	limit, basis = r.usualLimit()
	if most := r.Info.OpTimeout; most > 0 && limit > most {
		return most, "operation timeout"
	}
	return limit, basis
}

// usualLimit returns --slo, or ten times the median before the fault, and at least an election timeout. The median is
// that of the preload where nothing precedes the fault, or an outage does: a store that is in trouble before any fault
// sets no yardstick.
func (r *Reading) usualLimit() (limit time.Duration, basis string) {
	if r.Info.SLO > 0 {
		return r.Info.SLO, "flag"
	}
	limit, basis = r.Info.ElectionTimeout, "election timeout"
	samples := func(wanted func(o *history.Row) bool) (all []time.Duration) {
		for _, o := range r.H.Rows() {
			if o.Outcome == history.OK && wanted(o) {
				all = append(all, o.Latency())
			}
		}
		return all
	}
	from := "before"
	var usual []time.Duration
	if len(r.troubled()) == 0 {
		usual = samples(func(o *history.Row) bool { return r.measured(o) && r.phaseOf(o.Due, o.Return) == Before })
	}
	if len(usual) == 0 {
		from = "preload"
		usual = samples(func(o *history.Row) bool { return o.Stage == history.Preload })
	}
	if len(usual) == 0 {
		return limit, basis
	}
	usual = stats.Ordered(usual)
	if most := goodMedians * stats.Quantile(usual, 0.5); most > limit {
		return most, from
	}
	return limit, basis
}

// BadSince counts the operations that were due so many seconds into the load, or later, and those of them that missed the
// SLO of so many milliseconds.
func (r *Reading) BadSince(at, ms float64) (bad, all int) {
	limit := duration(ms / 1e3)
	for i, o := range r.rated(limit) {
		if o.Due >= r.at(at) {
			if all++; !r.isGood(i, o, limit) {
				bad++
			}
		}
	}
	return bad, all
}

// troubled returns the outages that began before any fault, and not about when the first one acted.
func (r *Reading) troubled() (all []outage.Stretch) {
	service := r.service().All
	for _, o := range service.Outages {
		if r.FaultFrom < 0 || o.From < r.FaultFrom-service.Floor/2 {
			all = append(all, o)
		}
	}
	return all
}

// degradation says how much of the service was good, and from when to when less than before the
// fault.
func (r *Reading) degradation(limit time.Duration, basis string) *results.Degradation {
	d := &results.Degradation{Limit: Millis(limit), Basis: basis}
	var by [3]results.Share
	offered := false
	unanswered := map[string]int{}
	for i, o := range r.rated(limit) {
		offered = true
		phase := r.phaseOf(o.Due, o.Return)
		by[phase].Offered++
		if r.isGood(i, o, limit) {
			if by[phase].Good++; phase == During && o.NoLease() {
				d.RefusedDuring++
			}
		} else if !gotAnswer(o) && phase == During {
			d.UnansweredDuring++
		} else if !gotAnswer(o) && phase == After {
			_, via := r.H.Hosts(i)
			unanswered[via]++
			d.Unanswered++
		}
	}
	for via, n := range unanswered {
		if 2*n > d.Unanswered {
			d.Through = via
		}
	}
	if !offered {
		return nil
	}
	d.Good = r.byPhase(by)
	if r.FaultFrom >= 0 && r.FaultFrom < r.LoadEnd {
		r.degraded(d, limit)
	}
	return d
}

// degraded compares windows of one second from the fault on with those before it. Windows are
// counted from the fault in both directions; those before it are whole, where any is.
func (r *Reading) degraded(d *results.Degradation, limit time.Duration) {
	before, after := map[int]*results.Share{}, map[int]*results.Share{}
	for i, o := range r.rated(limit) {
		of, k := after, int(max(0, o.Due-r.FaultFrom)/goodWindow)
		if r.phaseOf(o.Due, o.Return) == Before {
			of, k = before, int((r.FaultFrom-o.Due-1)/goodWindow)
		}
		if of[k] == nil {
			of[k] = &results.Share{}
		}
		of[k].Offered++
		if r.isGood(i, o, limit) {
			of[k].Good++
		}
	}
	lowest := r.lowest(before)
	var degraded, lost float64 // seconds
	for _, k := range slices.Sorted(maps.Keys(after)) {
		ratio := float64(after[k].Good) / float64(after[k].Offered)
		from := r.FaultFrom + time.Duration(k)*goodWindow
		to := min(from+goodWindow, r.LoadEnd)
		if ratio >= lowest || to <= from {
			continue
		}
		degraded += (to - from).Seconds()
		lost += (lowest - ratio) * (to - from).Seconds()
		if d.From == nil {
			d.From = new(r.Since(from))
		}
		d.To = new(r.Since(to))
	}
	d.Lowest, d.Degraded, d.Lost = new(stats.Round(lowest, 6)), new(stats.Round(1e3*degraded, 3)), new(stats.Round(lost, 6))
}

// lowest returns the first percentile of the shares of good operations in the windows before the
// fault, each by its number from the fault backwards; 1 where there is none. Windows in which there was an outage
// set no yardstick.
func (r *Reading) lowest(windows map[int]*results.Share) float64 {
	whole, trouble := int((r.FaultFrom-r.measuredFrom())/goodWindow), r.troubled()
	var shares []float64
	for k, s := range windows {
		to := r.FaultFrom - time.Duration(k)*goodWindow
		down := slices.ContainsFunc(trouble, func(o outage.Stretch) bool { return o.From < to && to-goodWindow < o.To })
		if !down && (k < whole || whole == 0) {
			shares = append(shares, float64(s.Good)/float64(s.Offered))
		}
	}
	if len(shares) == 0 {
		return 1
	}
	slices.Sort(shares)
	return shares[max(0, int(math.Ceil(0.01*float64(len(shares))))-1)]
}
