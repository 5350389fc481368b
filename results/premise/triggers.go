package premise

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/trigger"
)

// triggered returns when the strike that was due then could be injected: at once, or once the
// condition was seen to hold that it waited for. That came about in time, and the record agrees.
func (r *reading) triggered(s plan.Strike, due time.Duration) time.Duration {
	events, wants := r.acted[s.Index].triggered, 1
	if s.Once.None() {
		wants = 0
	}
	if len(events) != wants {
		r.doubt(Strikes, "fault %d (%s) is recorded as triggered %d times; the plan has %d", s.Index+1, s.Fault, len(events), wants)
		return due
	}
	if wants == 0 {
		return due
	}
	at := events[0].At
	if events[0].Subject != s.Fault || at < due || at > due+s.Within+r.late() {
		r.doubt(Strikes, "fault %d is recorded as %s triggered at %s; the plan has %s, from %s on for %v", s.Index+1, events[0].Subject, r.since(at), s.Fault, r.since(due), s.Within)
	}
	if why := r.untrue(s.Once, due, at); why != "" {
		r.doubt(Strikes, "fault %d (%s) was triggered by %q at %s, and %s", s.Index+1, s.Fault, s.Once, r.since(at), why)
	}
	return max(at, due)
}

// untrue returns what the record has against the condition's holding at that time; "" where it agrees,
// or does not say.
func (r *reading) untrue(c trigger.Condition, due, at time.Duration) string {
	switch c.Kind {
	case trigger.LeaderChange:
		if r.ledTerm(at) <= r.ledTerm(due) {
			return "nobody began to lead a newer term by then"
		}
	case trigger.Ops:
		if r.h.Len() == 0 { // the record is too long to be held
			return ""
		}
		ended := r.endedBy(at)
		if slices.Contains([]string{">", ">=", "=="}, c.Compare) && trigger.NewWatch(trigger.Condition{Kind: trigger.Ops, Compare: ">=", Than: c.Than}, nil).Counted(ended) == "" {
			return "fewer operations had ended"
		}
	}
	return ""
}

// ledTerm returns the newest term that was led by then.
func (r *reading) ledTerm(at time.Duration) uint64 {
	if n := len(eventsUntil(r.index.leads, at)); n > 0 {
		return r.index.terms[n-1]
	}
	return 0
}

// endedBy returns how many operations of the load had ended by then.
func (r *reading) endedBy(at time.Duration) int64 {
	if r.returns == nil {
		r.returns = []time.Duration{}
		for _, o := range r.h.Each() {
			if o.Stage == history.Load {
				r.returns = append(r.returns, o.Return)
			}
		}
		slices.Sort(r.returns)
	}
	n, _ := slices.BinarySearch(r.returns, at+1)
	return int64(n)
}
