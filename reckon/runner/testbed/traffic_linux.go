package testbed

import (
	"context"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/link"
)

// peakInterval is how often a run for peak throughput is sampled. Each sample takes CPU time from the store.
const peakInterval = 5 * time.Second

// SampleTraffic records in the background what each path delivers from start to end, or until Stop is called. If
// the kernel tells, it also records what waits in the path's TCP sockets.
func (t *Testbed) SampleTraffic(start, end time.Duration) {
	t.background.Go(func() {
		interval := link.TrafficInterval(end-start, len(t.Plan.Hosts))
		if t.Plan.Setting.InFlight > 0 && len(t.Plan.Injections) == 0 {
			interval = max(interval, min(peakInterval, (end-start)/2))
		}
		sockets, unsupported := t.newSocketSampler()
		if unsupported == nil {
			defer sockets.close()
		}
		var last *link.TrafficReading
		for due := start; clock.Sleep(t.life, due-t.Clock.Now()) == nil; {
			// A request is not cancelled with the run, because the fabric must stay usable.
			ctx, cancel := context.WithTimeout(context.WithoutCancel(t.life), t.Plan.Bounds.Settle)
			counters, err := t.Fabric.Counters(ctx)
			cancel()
			now := &link.TrafficReading{At: t.Clock.Now(), Counters: counters}
			if err == nil { // otherwise the next sample covers this interval too; RecordLinks reports a lasting error
				if last != nil {
					t.Event(now.Since(*last, t.Plan.Links))
				}
				if unsupported == nil {
					if paths, err := sockets.sample(); err == nil && last != nil {
						t.Event(link.NewBacklog(now.At, paths))
					}
				}
				last = now
			}
			if now.At > end-interval/2 {
				return
			}
			due = min(end, start+(now.At-start).Round(interval)+interval)
		}
	})
}
