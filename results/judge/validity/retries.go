package validity

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// checkRetries checks that each retry repeats a keep-alive that had no answer when the retry was due.
func (l *loadChecker) checkRetries() {
	type attempt struct {
		lease int64
		due   time.Duration
	}
	unexplained := map[attempt]bool{}
	for _, o := range l.history.In(history.Retry) {
		unexplained[attempt{o.Lease, o.Due}] = true
	}
	if len(unexplained) == 0 {
		return
	}
	wait := plan.KeepAliveFailoverOf(l.plan.Setting).Wait
	for _, o := range l.history.Each() {
		if due := o.Due + wait; o.Verb == history.KeepAlive && (!o.Answered() || o.Return >= due) {
			delete(unexplained, attempt{o.Lease, due})
		}
	}
	for _, o := range l.history.In(history.Retry) {
		if o.Verb != history.KeepAlive || unexplained[attempt{o.Lease, o.Due}] {
			l.recordDefect(Clients, "%s is a retry, but repeats no unanswered keep-alive", o)
		}
	}
}
