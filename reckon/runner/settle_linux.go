package runner

import (
	"context"
	"errors"

	"github.com/reckon-bench/reckon/reckon/history"
)

// awaitSettled waits until the cluster has settled.
func (r *run) awaitSettled(ctx context.Context) (history.Event, error) {
	stopSampling := r.bed.SampleWait() // it shows whether a node waits for its links
	since, leader, err := r.cluster.Settle(ctx)
	stopSampling()
	if !errors.Is(err, context.Canceled) { // an interrupt does not wait for the last heals to be observed
		r.cluster.Verified()
		r.verifier.Wait()
	}
	return history.NewServing(leader, len(r.plan.Members)).When(since), err
}
