package load

import (
	"iter"
	"sync/atomic"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// withRetries yields the operations and their possible retries, in order of due time. An operation that has retries
// shares a flag with them, which the caller sets when one of them is answered. Other operations have none.
func withRetries(ops iter.Seq[reckon.Op], f plan.KeepAliveFailover) iter.Seq2[reckon.Op, *atomic.Bool] {
	type attempt struct {
		op       reckon.Op
		retries  int
		answered *atomic.Bool
	}
	return func(yield func(reckon.Op, *atomic.Bool) bool) {
		var queue []attempt // in order of due time, because all wait equally long
		send := func(a attempt) bool {
			if a.retries > 0 {
				queue = append(queue, attempt{f.Next(a.op), a.retries - 1, a.answered})
			}
			return yield(a.op, a.answered)
		}
		sendQueued := func() bool {
			first := queue[0]
			queue = queue[1:]
			return send(first)
		}
		for op := range ops {
			for len(queue) > 0 && queue[0].op.Due <= op.Due {
				if !sendQueued() {
					return
				}
			}
			a := attempt{op: op, retries: f.Retries(&op)}
			if a.retries > 0 {
				a.answered = new(atomic.Bool)
			}
			if !send(a) {
				return
			}
		}
		for len(queue) > 0 && sendQueued() {
		}
	}
}
