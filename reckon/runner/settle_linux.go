package runner

import (
	"context"
	"errors"
	"fmt"

	"github.com/reckon-bench/reckon/reckon/history"
)

// awaitSettled waits until the cluster has settled.
func (r *run) awaitSettled(ctx context.Context) (history.Event, error) {
	stopSampling := r.bed.SampleWait() // it shows whether a node waits for its links
	since, leader, err := r.cluster.Settle(ctx)
	r.waitSamples = stopSampling()
	if !errors.Is(err, context.Canceled) { // an interrupt does not wait for the last heals to be observed
		r.cluster.Verified()
		r.verifier.Wait()
	}
	return history.NewServing(leader, len(r.plan.Members)).When(since), err
}

// liftLinks lifts the links' loss and rate limits if a backlog can explain why the nodes do not serve. It returns the
// path of that backlog, or "".
func (r *run) liftLinks(ctx context.Context, notServing []string) (backlogged string, err error) {
	path, found := r.plan.CatchUpPath(r.waitSamples, notServing)
	if !found {
		return "", nil
	}
	if err := r.bed.LiftLinks(ctx); err != nil {
		return "", fmt.Errorf("lift the links' loss and rate limits: %w", err)
	}
	return path.String(), nil
}
