package numbers

import (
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
func (l *slicedLoad) WindowsOf(s results.Slice, width, slo time.Duration) []Window {
	index := func(t time.Duration) (int, bool) {
		return int((t - l.rec.measuredFrom()) / width), t >= l.rec.measuredFrom()
	}
	return l.countWindows(s, slo, int(max(0, (l.rec.LoadEnd-l.rec.measuredFrom())/width)), index, nil)
}

// WindowsBetween is WindowsOf for windows of any lengths. An operation that a fault caught in flight counts as due at
// the fault's onset.
func (l *slicedLoad) WindowsBetween(s results.Slice, e WindowEdges, onsets Onsets, slo time.Duration) []Window {
	index := func(t time.Duration) (int, bool) { return e.Index(l.rec.Since(t)) }
	return l.countWindows(s, slo, e.Count(), index, onsets)
}

// countWindows returns n windows. index finds that of an instant.
func (l *slicedLoad) countWindows(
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
	for i, o := range l.sliceOps(s) {
		due := at(o.Due)
		answered := at(o.Return)
		if len(onsets) > 0 && l.rec.isMeasured(o) {
			due = at(l.rec.instantAt(onsets.TimeOf(l.rec.Since(o.Due), l.rec.Since(o.Return))))
		}
		due.Due++
		if !l.outcomes.withinSLO(i, o, slo) && !l.rec.cancelledAtEnd(o, slo) {
			due.MissedSLO++
		}
		switch {
		case l.outcomes.Acknowledged(i, o):
			due.Latencies = append(due.Latencies, o.Latency())
			answered.Acknowledged++
			if l.outcomes.withinSLO(i, o, slo) {
				answered.WithinSLO++
			}
		case l.outcomes.Served(i, o):
			due.Refusals = append(due.Refusals, o.Latency())
		case !l.rec.cancelledAtEnd(o, slo):
			due.Unanswered++
		}
	}
	return all
}
