package runner

import (
	"context"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/runner/nemesis"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// An extension is what a kind of workload changes about a run's faults. Each embeds faultTarget, and replaces some of
// its methods.
type extension interface {
	nemesis.Target
	// prepare is called before the members start.
	prepare(context.Context) error
	// StandIn returns the process that faults kill or pause in place of the member, or "" if there is none.
	StandIn(member string) string
}

// newExtension returns the extension of the run's workloads. At most one of them has processes of its own.
func newExtension(r *run) extension {
	for _, w := range r.plan.Workloads {
		if observed, ok := w.Value.(apprecord.Observed); ok {
			return application{faultTarget{r}, observed}
		}
		if _, ok := w.Value.(worker.Frontend); ok {
			return frontends{faultTarget{r}}
		}
	}
	return faultTarget{r}
}
