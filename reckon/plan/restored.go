package plan

import (
	"context"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// withoutReusedRevisions makes the check of an observed cluster report revisions that went back, in place of lost
// writes. Such a cluster's change log comes from a watch. After a restore, it has the writes that were lost, and lacks
// those that got their revisions. So it cannot count them.
func withoutReusedRevisions(c reckon.Check) reckon.Check {
	run := c.Run
	c.Run = func(ctx context.Context, h *reckon.History) check.Result {
		r := run(ctx, h)
		if r.Missing == nil {
			return r
		}
		answers := *h
		answers.Changes = nil
		answers.Events = slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool {
			return e.Kind == history.Collected
		})
		if order := check.DurableInOrder(&answers); order.Verdict == check.Invalid {
			return order
		}
		return r
	}
	return c
}
