package driver

import (
	"context"
	"encoding/json"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/runner/load"
)

// progressEvery is how often a driver reports its progress.
const progressEvery = 250 * time.Millisecond

// record sends a finished load operation to the runner and counts it as progress. It also tells the prober, for which
// the operation shows whether its member serves.
func (d *driver) record(op reckon.Op) {
	d.out.op(op)
	if op.Stage == history.Retry {
		return
	}
	if d.parts.Front() == nil { // a server in front of the store may succeed or fail for its own reasons
		d.prober.Saw(op)
	}
	d.countProgress(op.Outcome, op.Latency())
}

// countProgress adds one operation to the progress.
func (d *driver) countProgress(outcome history.Outcome, latency time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch outcome {
	case history.OK:
		d.progress.OK++
		d.progress.Latencies.Add(latency)
	case history.Failed:
		d.progress.Failed++
	default:
		d.progress.Unknown++
	}
}

// countPreloaded adds a write of the preload to the progress, if it was acknowledged.
func (d *driver) countPreloaded(outcome history.Outcome) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if outcome == history.OK {
		d.progress.Preloaded++
	}
}

// reportEvery reports the progress until stop is called, which returns when the last report has
// been written.
func (d *driver) reportEvery(interval time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		clock.Every(ctx, interval, d.reportProgress)
	}()
	return func() {
		cancel()
		<-done
	}
}

// reportProgress sends the progress since the last report to the runner, and resets it.
func (d *driver) reportProgress() {
	d.mu.Lock()
	p := d.progress
	d.progress = load.Progress{}
	d.mu.Unlock()
	b, _ := json.Marshal(p)
	d.out.line("progress " + string(b))
	_ = d.out.flush()
}
