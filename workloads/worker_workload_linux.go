package workloads

import (
	"context"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// A WorkerWorkload has the methods that all workloads with Kibishii's workers share.
type WorkerWorkload struct {
	Flags  *pflag.FlagSet
	Config func() WorkerConfig
}

// Checks verify that the passes kept the guarantees of the protocol.
func (w WorkerWorkload) Checks(s reckon.Setting) []reckon.Check {
	return w.Config().withLeaseFor(s, w.Flags).checks(s)
}

// Warnings warns of a lease that is too short for the links.
func (w WorkerWorkload) Warnings(s reckon.Setting) []string {
	return w.Config().withLeaseFor(s, w.Flags).warnings(s)
}

// Launch starts a worker on every client host and waits until all are registered.
func (w WorkerWorkload) Launch(ctx context.Context, env worker.Env) (worker.Group, error) {
	return launchWorkers(ctx, w.Config().withLeaseFor(env.Setting, w.Flags), env)
}
