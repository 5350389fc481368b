package numbers

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// sloWindow is the length of the windows in which the share of operations within SLO is measured.
const sloWindow = time.Second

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

// addDegradedPeriod compares the one-second windows since the fault with those before it, and sets when and by how much
// they were worse. Windows are counted from the fault in both directions. A partial window before the fault counts only
// if there is no whole one.
func addDegradedPeriod(
	r *record, window faultWindow, avail *availability, outcomes *opOutcomes, d *results.Degradation,
	limit time.Duration,
) {
	before, after := map[int]*results.Share{}, map[int]*results.Share{}
	for i, o := range r.sloOps(limit) {
		windows, k := after, int(max(0, o.Due-window.FaultFrom)/sloWindow)
		if window.phaseOf(o.Due, o.Return) == Before {
			windows, k = before, int((window.FaultFrom-o.Due-1)/sloWindow)
		}
		if windows[k] == nil {
			windows[k] = &results.Share{}
		}
		outcomes.countInShare(windows[k], i, o, limit)
	}
	baseline := baselineShare(r, window, avail, before)
	d.Lowest = new(stats.Round(baseline, 6))
	if baseline < minBaseline {
		return
	}
	var degraded, lost float64 // seconds
	for _, k := range slices.Sorted(maps.Keys(after)) {
		ratio := float64(after[k].WithinSLO) / float64(after[k].Offered)
		from := window.FaultFrom + time.Duration(k)*sloWindow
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
func baselineShare(r *record, window faultWindow, avail *availability, windows map[int]*results.Share) float64 {
	wholeWindows, outages := int((window.FaultFrom-r.measuredFrom())/sloWindow), avail.outagesBeforeFault()
	var shares []float64
	for k, s := range windows {
		to := window.FaultFrom - time.Duration(k)*sloWindow
		down := slices.ContainsFunc(outages, func(o outage.Stretch) bool { return o.From < to && to-sloWindow < o.To })
		if !down && (k < wholeWindows || wholeWindows == 0) {
			shares = append(shares, float64(s.WithinSLO)/float64(s.Offered))
		}
	}
	if len(shares) == 0 {
		return 1
	}
	slices.Sort(shares)
	return shares[max(0, int(math.Ceil(0.01*float64(len(shares))))-1)]
}
