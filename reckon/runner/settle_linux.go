package runner

import (
	"context"
	"errors"

	"github.com/reckon-bench/reckon/reckon/history"
)

// awaitSettled waits until the cluster has settled.
func (r *run) awaitSettled(ctx context.Context) (history.Event, error) {
	since, leader, err := r.cluster.Settle(ctx)
	if !errors.Is(err, context.Canceled) { // an interrupt does not wait for the last heals to be observed
		r.cluster.Verified()
		r.verifier.Wait()
	}
	return history.NewServing(leader, len(r.plan.Members)).When(since), err
}

// liftLinks is the function Lift of the conductor.
func (r *run) liftLinks(ctx context.Context) error { return r.bed.LiftLinks(ctx) }
