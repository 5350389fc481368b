package numbers

import (
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// minBaseline is the lowest share within SLO that is a baseline. A store that already missed the SLO for most
// operations has little left to lose, so its time degraded is unknown.
const minBaseline = 0.5

// measureDegradation returns the share of operations within SLO, and when that share was lower than before the fault.
func measureDegradation(
	r *record, window faultWindow, avail *availability, outcomes *opOutcomes, limit time.Duration, basis string,
) *results.Degradation {
	d := &results.Degradation{Limit: human.Millis(limit), Basis: basis}
	var shares [3]results.Share
	anyOps := false
	unanswered := map[string]int{}
	for i, o := range r.sloOps(limit) {
		anyOps = true
		phase := window.phaseOf(o.Due, o.Return)
		outcomes.countInShare(&shares[phase], i, o, limit)
		switch {
		case phase == During && o.NoLease() && outcomes.withinSLO(i, o, limit):
			d.RefusedDuring++
		case outcomes.Served(i, o):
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
	d.WithinSLO = sharesByPhase(shares)
	if window.FaultFrom >= 0 && window.FaultFrom < r.LoadEnd {
		addDegradedPeriod(r, window, avail, outcomes, d, limit)
	}
	return d
}

// addDegradedPeriod compares the share within SLO around each instant since the fault with its level before, and sets
// when and by how much it was lower. An operation counts when it was due, or when the fault caught it in flight.
func addDegradedPeriod(
	r *record, window faultWindow, avail *availability, outcomes *opOutcomes, d *results.Degradation,
	limit time.Duration,
) {
	before := &sloSeries{end: window.FaultFrom}
	since := &sloSeries{end: r.LoadEnd}
	for i, o := range r.sloOps(limit) {
		if window.phaseOf(o.Due, o.Return) == Before {
			before.add(o.Due, outcomes.withinSLO(i, o, limit))
		} else {
			since.add(max(o.Due, window.FaultFrom), outcomes.withinSLO(i, o, limit))
		}
	}
	before.sort()
	since.sort()
	baseline := baselineShare(before, r.measuredFrom(), avail.outagesBeforeFault())
	d.Lowest = new(stats.Round(baseline, 6))
	if baseline < minBaseline {
		return
	}
	var degraded time.Duration
	var lost float64 // seconds
	var extent Span
	for step, share := range since.shares(Span{From: window.FaultFrom, To: r.LoadEnd}) {
		if share >= baseline {
			continue
		}
		if degraded == 0 {
			extent.From = step.From
		}
		extent.To = step.To
		degraded += step.To - step.From
		lost += (baseline - share) * (step.To - step.From).Seconds()
	}
	if degraded > 0 {
		d.From = new(r.Since(extent.From))
		d.To = new(r.Since(extent.To))
	}
	d.Degraded = new(human.Millis(degraded))
	d.Lost = new(stats.Round(lost, 6))
}

// baselineShare returns the first percentile of the shares within SLO in the windows of a series that begins at start,
// or 1 if there are none. It ignores those that overlap an outage. A series shorter than a window counts as one.
func baselineShare(before *sloSeries, start time.Duration, outages []outage.Stretch) float64 {
	const half = sloWindow / 2
	var centres []Span
	for _, o := range outages {
		centres = append(centres, Span{From: start + half, To: o.From - half})
		start = o.To
	}
	centres = append(centres, Span{From: start + half, To: before.end - half})
	if len(outages) == 0 && before.end-start <= sloWindow {
		centres = []Span{{From: before.end - half, To: before.end}}
	}
	timeAt := map[float64]time.Duration{} // by share
	var total, lower time.Duration
	for _, span := range centres {
		for step, share := range before.shares(span) {
			timeAt[share] += step.To - step.From
			total += step.To - step.From
		}
	}
	for _, share := range slices.Sorted(maps.Keys(timeAt)) {
		lower += timeAt[share]
		if 100*lower >= total {
			return share
		}
	}
	return 1
}
