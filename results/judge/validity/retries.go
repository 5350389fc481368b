package validity

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// checkRetries checks that each retry repeats a keep-alive that had no answer when the retry was due.
func (r *loadChecker) checkRetries() {
	type attempt struct {
		lease int64
		due   time.Duration
	}
	unexplained := map[attempt]bool{}
	for _, o := range r.history.In(history.Retry) {
		unexplained[attempt{o.Lease, o.Due}] = true
	}
	if len(unexplained) == 0 {
		return
	}
	wait := plan.KeepAliveFailoverOf(r.plan.Setting).Wait
	for _, o := range r.history.Each() {
		if due := o.Due + wait; o.Verb == history.KeepAlive && (!o.Answered() || o.Return >= due) {
			delete(unexplained, attempt{o.Lease, due})
		}
	}
	for _, o := range r.history.In(history.Retry) {
		if o.Verb != history.KeepAlive || unexplained[attempt{o.Lease, o.Due}] {
			r.recordDefect(Clients, "%s is a retry, but repeats no unanswered keep-alive", o)
		}
	}
}
