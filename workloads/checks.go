package workloads

import (
	"context"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
)

// HistoryCheck returns a check that runs a function of the history.
func HistoryCheck(name string, run func(h *reckon.History) check.Result) reckon.Check {
	return reckon.Check{Name: name, Run: func(_ context.Context, h *reckon.History) check.Result { return run(h) }}
}

// SharedCheck is like HistoryCheck, for a check that gives the same result in all workloads that have it.
func SharedCheck(name string, run func(h *reckon.History) check.Result) reckon.Check {
	c := HistoryCheck(name, run)
	c.Whole = true
	return c
}

// ReplicasCheck returns the check that all nodes hold the same data.
func ReplicasCheck(s reckon.Setting) reckon.Check {
	c := HistoryCheck("replicas", func(h *reckon.History) check.Result { return check.Replicas(h, s.Nodes) })
	c.Unobserved = true
	return c
}

// LinearizableCheck returns the check that the operations on each key are linearizable.
func LinearizableCheck() reckon.Check {
	run := func(ctx context.Context, h *reckon.History) check.Result {
		return check.Linearizable(ctx, h, check.Bounds{})
	}
	return reckon.Check{Name: "linearizable", Packed: true, ByKey: true, Run: run}
}

func convergenceCheck(s reckon.Setting) reckon.Check {
	return HistoryCheck("converges", func(h *reckon.History) check.Result { return check.Converges(h, s.Nodes) })
}
