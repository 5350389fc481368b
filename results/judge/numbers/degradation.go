package numbers

import (
	"iter"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// sloMedianFactor is the default SLO, as a multiple of the baseline median latency.
const sloMedianFactor = 10

// sloWindow is the length of the windows in which the share of operations within SLO is measured.
const sloWindow = time.Second

// minBaseline is the lowest share within SLO that is a baseline. A store that already missed the SLO for most
// operations has little left to lose, so its time degraded is unknown.
const minBaseline = 0.5

// withinSLO reports whether operation i, whose row is o, was answered within the limit. A refusal because a lease is
// gone counts as an answer. Time spent waiting for another client's lock does not count.
func (r *Reading) withinSLO(i int, o *history.Row, limit time.Duration) bool {
	took := o.Latency()
	if took > limit && !o.Plain() {
		took -= r.H.At(i).Waited
	}
	return took <= limit && r.Served(i, o)
}

// countInShare adds operation i, whose row is o, to a share within SLO, unless it counts in none.
func (r *Reading) countInShare(s *results.Share, i int, o *history.Row, limit time.Duration) {
	if r.countsForSLO(o, limit) {
		s.Offered++
		if r.withinSLO(i, o, limit) {
			s.Good++
		}
	}
}

func (r *Reading) countsForSLO(o *history.Row, limit time.Duration) bool {
	return r.isMeasured(o) && !r.cancelledAtEnd(o, limit)
}

// sloOps yields the operations of the load that count towards the share within SLO.
func (r *Reading) sloOps(limit time.Duration) iter.Seq2[int, *history.Row] {
	return func(yield func(int, *history.Row) bool) {
		for i, o := range r.H.Rows() {
			if r.countsForSLO(o, limit) && !yield(i, o) {
				return
			}
		}
	}
}

// cancelledAtEnd reports whether the operation was cancelled within the limit, because the load ended early.
func (r *Reading) cancelledAtEnd(o *history.Row, limit time.Duration) bool {
	early := r.LoadEnd < r.loadStart+r.Info.Duration-cancelMargin
	cancelled := early && !o.Answered() && (o.Return-r.LoadEnd).Abs() < cancelMargin
	return cancelled && o.Latency() < limit
}

// cancelMargin is how close to an early end of the load an operation must return to count as cancelled.
const cancelMargin = 100 * time.Millisecond

// sloLimit returns the latency limit of the SLO, and what it is based on. The limit is capped at the operation timeout,
// because no client waits longer.
func (r *Reading) sloLimit() (limit time.Duration, basis string) {
	limit, basis = r.baselineLimit()
	if timeout := r.Info.OpTimeout; timeout > 0 && limit > timeout {
		return timeout, "operation timeout"
	}
	return limit, basis
}

// baselineLimit returns --slo if it is set. Otherwise it returns ten times the median latency before the fault, and at
// least an election timeout. It uses the median of the preload if no operation precedes the fault, or if an outage
// does: a store that is already unhealthy is no baseline.
func (r *Reading) baselineLimit() (limit time.Duration, basis string) {
	if r.Info.SLO > 0 {
		return r.Info.SLO, "flag"
	}
	limit, basis = r.Info.ElectionTimeout, "election timeout"
	samples := func(wanted func(o *history.Row) bool) (all []time.Duration) {
		for i, o := range r.H.Rows() {
			if wanted(o) && r.Acknowledged(i, o) {
				all = append(all, o.Latency())
			}
		}
		return all
	}
	source := "before"
	var baseline []time.Duration
	if len(r.outagesBeforeFault()) == 0 {
		baseline = samples(func(o *history.Row) bool {
			return r.isMeasured(o) && r.phaseOf(o.Due, o.Return) == Before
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

// BadSince counts the operations that were due at or after at, in seconds since the start of the load, and those among
// them that missed an SLO of ms milliseconds.
func (r *Reading) BadSince(at, ms float64) (bad, all int) {
	var share results.Share
	for i, o := range r.H.Rows() {
		if o.Due >= r.instantAt(at) {
			r.countInShare(&share, i, o, duration(ms/1e3))
		}
	}
	return share.Offered - share.Good, share.Offered
}

// outagesBeforeFault returns the outages that began more than half a floor before the first fault, or all outages if
// there was no fault.
func (r *Reading) outagesBeforeFault() (all []outage.Stretch) {
	service := r.service().All
	for _, o := range service.Outages {
		if r.FaultFrom < 0 || o.From < r.FaultFrom-service.Floor/2 {
			all = append(all, o)
		}
	}
	return all
}

// degradation returns the share of operations within SLO, and when that share was lower than before the fault.
func (r *Reading) degradation(limit time.Duration, basis string) *results.Degradation {
	d := &results.Degradation{Limit: human.Millis(limit), Basis: basis}
	var shares [3]results.Share
	anyOps := false
	unanswered := map[string]int{}
	for i, o := range r.sloOps(limit) {
		anyOps = true
		phase := r.phaseOf(o.Due, o.Return)
		r.countInShare(&shares[phase], i, o, limit)
		switch {
		case phase == During && o.NoLease() && r.withinSLO(i, o, limit):
			d.RefusedDuring++
		case r.Served(i, o):
		case phase == During:
			d.UnansweredDuring++
		case phase == After:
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
	if !anyOps {
		return nil
	}
	d.Good = r.sharesByPhase(shares)
	if r.FaultFrom >= 0 && r.FaultFrom < r.LoadEnd {
		r.addDegradedPeriod(d, limit)
	}
	return d
}

// addDegradedPeriod compares the one-second windows since the fault with those before it, and sets when and by how much
// they were worse. Windows are counted from the fault in both directions. A partial window before the fault counts only
// if there is no whole one.
func (r *Reading) addDegradedPeriod(d *results.Degradation, limit time.Duration) {
	before, after := map[int]*results.Share{}, map[int]*results.Share{}
	for i, o := range r.sloOps(limit) {
		windows, k := after, int(max(0, o.Due-r.FaultFrom)/sloWindow)
		if r.phaseOf(o.Due, o.Return) == Before {
			windows, k = before, int((r.FaultFrom-o.Due-1)/sloWindow)
		}
		if windows[k] == nil {
			windows[k] = &results.Share{}
		}
		r.countInShare(windows[k], i, o, limit)
	}
	baseline := r.baselineShare(before)
	d.Lowest = new(stats.Round(baseline, 6))
	if baseline < minBaseline {
		return
	}
	var degraded, lost float64 // seconds
	for _, k := range slices.Sorted(maps.Keys(after)) {
		ratio := float64(after[k].Good) / float64(after[k].Offered)
		from := r.FaultFrom + time.Duration(k)*sloWindow
		to := min(from+sloWindow, r.LoadEnd)
		if ratio >= baseline || to <= from {
			continue
		}
		degraded += (to - from).Seconds()
		lost += (baseline - ratio) * (to - from).Seconds()
		if d.From == nil {
			d.From = new(r.Since(from))
		}
		d.To = new(r.Since(to))
	}
	d.Degraded = new(stats.Round(1e3*degraded, 3))
	d.Lost = new(stats.Round(lost, 6))
}

// baselineShare returns the first percentile of the shares within SLO in the windows before the fault, or 1 if there
// are none. The windows are numbered backwards from the fault. Those that overlap an outage are ignored.
func (r *Reading) baselineShare(windows map[int]*results.Share) float64 {
	wholeWindows, outages := int((r.FaultFrom-r.measuredFrom())/sloWindow), r.outagesBeforeFault()
	var shares []float64
	for k, s := range windows {
		to := r.FaultFrom - time.Duration(k)*sloWindow
		down := slices.ContainsFunc(outages, func(o outage.Stretch) bool { return o.From < to && to-sloWindow < o.To })
		if !down && (k < wholeWindows || wholeWindows == 0) {
			shares = append(shares, float64(s.Good)/float64(s.Offered))
		}
	}
	if len(shares) == 0 {
		return 1
	}
	slices.Sort(shares)
	return shares[max(0, int(math.Ceil(0.01*float64(len(shares))))-1)]
}
