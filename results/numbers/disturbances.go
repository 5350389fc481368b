package numbers

import (
	"slices"

	"github.com/reckon-bench/reckon/internal/result/bottleneck"
	"github.com/reckon-bench/reckon/internal/result/disturbance"
	"github.com/reckon-bench/reckon/internal/run/span"
	"github.com/reckon-bench/reckon/results"
)

// disturbances returns the disturbances of the load.
func (r *Reading) disturbances() []results.Disturbance {
	if !r.Loaded {
		return nil
	}
	return disturbance.OfLoad(r.AllDisturbances(), r.Since(r.LoadEnd))
}

// AllDisturbances returns the disturbances of the whole run. Other work's writes are none while the nodes report fast
// fsyncs, because the disk's pressure includes that work's own waits.
func (r *Reading) AllDisturbances() []results.Disturbance {
	loadStart, _ := r.H.PhaseStart("load")
	all := disturbance.Find(r.H.Events, loadStart, r.strikes)
	isOtherWrites := func(d results.Disturbance) bool { return d.Cause == results.DisturbedByDisk && d.Excuses }
	if !r.Loaded || !slices.ContainsFunc(all, isOtherWrites) {
		return all
	}
	hasFastFsyncs := bottleneck.Read(r.H, r.timeline, r.Info.HostRate).FastFsyncsFunc()
	writeLatency := r.writeLatencyFunc()
	return slices.DeleteFunc(all, func(d results.Disturbance) bool {
		start := r.Since(r.measuredFrom())
		measured := []span.Seconds{{From: max(start, d.Span[0]), To: max(start, d.Span[1])}}
		return isOtherWrites(d) && hasFastFsyncs(bottleneck.Phase{
			Spans:   []span.Seconds{{From: d.Span[0], To: d.Span[1]}},
			Latency: func() float64 { return Millis(writeLatency(measured)) },
		})
	})
}
