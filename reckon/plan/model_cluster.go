package plan

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// ModelCluster has the methods of a [reckon.Cluster] that all clusters share in which no time passes. Such a model
// embeds it.
type ModelCluster struct{}

// HoldAll holds the nodes in order, and releases them in reverse order.
func (ModelCluster) HoldAll(
	ctx context.Context, nodes []reckon.Node, s reckon.State,
) (func(context.Context) error, error) {
	var releases []func(context.Context) error
	releaseAll := func(ctx context.Context) error {
		var errs []error
		for _, release := range slices.Backward(releases) {
			errs = append(errs, release(ctx))
		}
		return errors.Join(errs...)
	}
	for _, n := range nodes {
		release, err := n.Hold(ctx, s)
		if err != nil {
			return nil, errors.Join(err, releaseAll(context.WithoutCancel(ctx)))
		}
		releases = append(releases, release)
	}
	return releaseAll, nil
}

// WatchWrites reports every write as seen.
func (ModelCluster) WatchWrites(time.Duration) func(context.Context, time.Duration) bool {
	return func(context.Context, time.Duration) bool { return true }
}
