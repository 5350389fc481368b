package workloads

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// withLeaseFor raises the lease to what the links need, unless the user has set it.
func (c WorkerConfig) withLeaseFor(s reckon.Setting, fs *pflag.FlagSet) WorkerConfig {
	if c.isLeaseTooShort(s) && !fs.Changed(c.Workload+"-lease") {
		c.Lease = plan.TimeoutsOf(s, 0).Lease
	}
	return c
}

func (c WorkerConfig) isLeaseTooShort(s reckon.Setting) bool {
	return c.Lease < plan.TimeoutsOf(s, 0).Lease
}

// warnings warns of a lease that is too short for the links.
func (c WorkerConfig) warnings(s reckon.Setting) []string {
	if !c.isLeaseTooShort(s) {
		return nil
	}
	return []string{fmt.Sprintf("--%s-lease %v is too short for these links, so workers may lose their leases "+
		"without a fault; use at least %v", c.Workload, c.Lease, plan.TimeoutsOf(s, 0).Lease)}
}

// checks returns the check that the passes kept the guarantees of the protocol.
func (c WorkerConfig) checks(s reckon.Setting) []reckon.Check {
	run := func(_ context.Context, h *reckon.History) check.Result {
		if c.isLeaseTooShort(s) {
			h = withoutLinkCounters(h)
		}
		r := check.Passes(h)
		r.Name = c.Workload
		return r
	}
	return []reckon.Check{{Name: c.Workload, Unobserved: true, Run: run}}
}

// withoutLinkCounters returns the history without the counters of the links. check.Passes takes them as proof that the
// links cannot explain a lost lease, which they do not prove if the links are too slow for it.
func withoutLinkCounters(h *reckon.History) *reckon.History {
	rest := *h
	rest.Events = slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool { return e.Kind == history.Links })
	return &rest
}
