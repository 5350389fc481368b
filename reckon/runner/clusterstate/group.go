package clusterstate

import (
	"context"
	"errors"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon"
)

// HoldAll holds the nodes concurrently, so that none delays the others, and releases them in the
// same way. Where one cannot be held, none is.
func HoldAll(
	ctx context.Context, nodes []reckon.Node, s reckon.State,
) (release func(context.Context) error, err error) {
	releases := make([]func(context.Context) error, len(nodes))
	err = runConcurrently(len(nodes), func(i int) (err error) {
		releases[i], err = nodes[i].Hold(ctx, s)
		return err
	})
	release = func(ctx context.Context) error {
		return runConcurrently(len(nodes), func(i int) error {
			if releases[i] == nil { // it could not be held
				return nil
			}
			return releases[i](ctx)
		})
	}
	if err != nil {
		return nil, errors.Join(err, release(context.WithoutCancel(ctx)))
	}
	return release, nil
}

// runConcurrently calls do concurrently for every number below n, and joins the errors.
func runConcurrently(n int, do func(i int) error) error {
	errs := make([]error, n)
	var g errgroup.Group
	for i := range n {
		g.Go(func() error { errs[i] = do(i); return nil })
	}
	_ = g.Wait() // the errors are in errs
	return errors.Join(errs...)
}
