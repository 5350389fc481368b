package driver

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
)

// startWatches opens each of the workloads' watch streams at its offset from start. They run until the "rest" command.
func (d *driver) startWatches(ctx context.Context, start time.Duration) {
	client, ok := d.client.(reckon.Watcher)
	if !ok {
		return // the plan has refused workloads that need one
	}
	ctx, cancel := context.WithCancel(ctx)
	var streams sync.WaitGroup
	for _, w := range d.parts.Watches(d.job.Setting, d.job.Client) {
		w.Value.CatchUp = d.timeouts.Poll
		streams.Go(func() {
			if clock.WaitUntil(ctx, d.clock, start+w.Value.Open) != nil {
				return
			}
			client.Watch(ctx, w.Value, func(n history.Notice) {
				n.Stream = w.Name
				n.At = d.clock.Now()
				d.recordNotice(n)
			})
		})
	}
	stopProber := d.stopObservers
	d.stopObservers = func() {
		stopProber()
		cancel()
		streams.Wait()
	}
}

// recordNotice sends a notice of a watch stream to the runner.
func (d *driver) recordNotice(n history.Notice) {
	b, _ := json.Marshal(n) // strings and numbers always marshal
	d.out.add(func(line []byte) []byte { return append(append(line, noticeMark...), b...) }, false)
}
