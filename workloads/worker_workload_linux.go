package workloads

import (
	"context"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// workerWorkload has the methods that all workloads with Kibishii's workers share.
type workerWorkload struct {
	flags  *pflag.FlagSet
	config func() workerConfig
}

// Checks verify that the passes kept the guarantees of the protocol.
func (w workerWorkload) Checks(s reckon.Setting) []reckon.Check {
	return w.config().withLeaseFor(s, w.flags).checks(s)
}

// Warnings warns of a lease that is too short for the links.
func (w workerWorkload) Warnings(s reckon.Setting) []string {
	return w.config().withLeaseFor(s, w.flags).warnings(s)
}

// Launch starts a worker on every client host and waits until all are registered.
func (w workerWorkload) Launch(ctx context.Context, env reckon.Env) (reckon.Workers, error) {
	return launchWorkers(ctx, w.config().withLeaseFor(env.Setting, w.flags), env)
}
