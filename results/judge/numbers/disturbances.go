package numbers

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// AllDisturbances returns the disturbances of the whole run. Other work's writes are none while the nodes report fast
// fsyncs, because the disk's pressure includes that work's own waits.
func (r *Reading) AllDisturbances() []results.Disturbance {
	loadStart, _ := r.H.PhaseStart(history.PhaseLoad)
	all := DisturbanceFind(r.H.Events, loadStart, r.injections)
	isOtherWrites := func(d results.Disturbance) bool { return d.Cause == results.DisturbedByDisk && d.Excuses }
	if !r.Loaded || !slices.ContainsFunc(all, isOtherWrites) {
		return all
	}
	slowFsyncs := replay.ReadBottlenecks(r.H, r.timeline, r.Info.HostRate).SlowFsyncsFunc()
	writeLatency := r.writeLatencyFunc()
	start := r.Since(r.measuredFrom())
	var kept []results.Disturbance
	for _, d := range all {
		if !isOtherWrites(d) {
			kept = append(kept, d)
			continue
		}
		latency := writeLatency([]history.SpanSeconds{{From: max(start, d.Span[0]), To: max(start, d.Span[1])}})
		var parts [][2]float64
		for _, at := range slowFsyncs(history.SpanSeconds{From: d.Span[0], To: d.Span[1]}, human.Millis(latency)) {
			parts = append(parts, [2]float64{at.From, at.To})
		}
		for _, part := range unionWithin(d.Span, parts) {
			d.Span = part
			kept = append(kept, d)
		}
	}
	return kept
}
