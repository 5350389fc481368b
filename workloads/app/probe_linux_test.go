package app

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/worker"
)

func TestHangingSerialProbeBlocksOthersUntilItIsFailed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		events := make(chan history.Event, 100)
		calls := make(chan struct{}, 100)
		env := worker.Env{Clock: clock.NewMonotonic(clock.Epoch()), Event: func(e history.Event) { events <- e }}
		r := newProber(&instance{env: env}, apprecord.Probed, &Probe{Serial: true, Timeout: time.Minute})
		r.check = func(ctx context.Context) error {
			calls <- struct{}{}
			<-ctx.Done()
			return ctx.Err()
		}
		go r.run(t.Context())
		time.Sleep(10 * time.Second)
		if len(calls) != 1 {
			t.Fatalf("%d probes run at once", len(calls))
		}
		r.blockingProbe()()
		synctest.Wait()
		assert.Len(t, calls, 2, "want one failed probe, and a second call; got %d calls", len(calls))
		if assert.Len(t, events, 1, "want one failed probe, and a second call; got %d calls", len(calls)) {
			assert.False(t, apprecord.ProbeOf(<-events).OK,
				"want one failed probe, and a second call; got %d calls", len(calls))
		}
	})
}
