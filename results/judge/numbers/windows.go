package numbers

import (
	"cmp"
	"time"

	"github.com/reckon-bench/reckon/results"
)

// A Window is what clients saw in one interval of the load.
type Window struct {
	Acknowledged, WithinSLO int             // operations whose answers arrived in it
	Latencies               []time.Duration // of the acknowledged operations that were due in it
	Refusals                []time.Duration // the latencies of the other answered operations that were due in it
	Due, Unanswered         int             // operations that were due in it, and those of them that were not served
	MissedSLO               int             // operations that were due in it, and were unanswered or too slow
}

// WindowsOf divides a slice's load after the warm-up into intervals of the width. It leaves out an incomplete last one.
func (r *Reading) WindowsOf(s results.Slice, width, slo time.Duration) []Window {
	index := func(t time.Duration) (int, bool) { return int((t - r.measuredFrom()) / width), t >= r.measuredFrom() }
	return r.countWindows(s, slo, int(max(0, (r.LoadEnd-r.measuredFrom())/width)), index, nil)
}

// WindowsBetween is WindowsOf for windows of any lengths. An operation that a fault caught in flight counts as due at
// the fault's onset.
func (r *Reading) WindowsBetween(s results.Slice, e WindowEdges, onsets Onsets, slo time.Duration) []Window {
	return r.countWindows(s, slo, e.Count(), func(t time.Duration) (int, bool) { return e.Index(r.Since(t)) }, onsets)
}

// countWindows returns n windows. index finds that of an instant.
func (r *Reading) countWindows(
	s results.Slice, slo time.Duration, n int, index func(time.Duration) (int, bool), onsets Onsets,
) []Window {
	all := make([]Window, n)
	var outside Window
	at := func(t time.Duration) *Window {
		if i, ok := index(t); ok && i < n {
			return &all[i]
		}
		return &outside
	}
	for i, o := range r.sliceOps(s) {
		due, answered := at(o.Due), at(o.Return)
		if len(onsets) > 0 && r.isMeasured(o) {
			due = at(r.instantAt(onsets.TimeOf(r.Since(o.Due), r.Since(o.Return))))
		}
		due.Due++
		if !r.withinSLO(i, o, slo) && !r.cancelledAtEnd(o, slo) {
			due.MissedSLO++
		}
		switch {
		case r.Acknowledged(i, o):
			due.Latencies = append(due.Latencies, o.Latency())
			answered.Acknowledged++
			if r.withinSLO(i, o, slo) {
				answered.WithinSLO++
			}
		case r.Served(i, o):
			due.Refusals = append(due.Refusals, o.Latency())
		case !r.cancelledAtEnd(o, slo):
			due.Unanswered++
		}
	}
	return all
}

// FaultSpans returns when each injection began and ended, in seconds since the load started.
func (r *Reading) FaultSpans() (all [][2]float64) {
	for _, s := range r.strikes {
		if s.TookEffect() {
			all = append(all, [2]float64{*s.Acted, *cmp.Or(s.Healed, new(r.Since(r.LoadEnd)))})
		}
	}
	return all
}

// FaultNames returns the fault of each of FaultSpans.
func (r *Reading) FaultNames() (all []string) {
	for _, s := range r.strikes {
		if s.TookEffect() {
			all = append(all, s.Fault)
		}
	}
	return all
}
