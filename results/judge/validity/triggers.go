package validity

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// checkTrigger returns the earliest time at which the fault could be injected: its due time, or the time when its
// trigger fired. It checks that the trigger fired in time and that the record agrees with the condition.
func (ic *injectionChecker) checkTrigger(s plan.Injection, due time.Duration) time.Duration {
	events := ic.faults[s.Index].triggered
	want := 1
	if s.Once.None() {
		want = 0
	}
	if len(events) != want {
		ic.harnessDefect(Injections, "fault %d (%s) is recorded as triggered %d times; the plan has %d",
			s.Index+1, s.Fault, len(events), want)
		return due
	}
	if want == 0 {
		return due
	}
	at := events[0].At
	if events[0].Subject != s.Fault || at < due || at > due+s.Within+ic.maxLateness() {
		ic.harnessDefect(Injections, "fault %d is recorded as %s triggered at %s; the plan has %s, from %s on for %v",
			s.Index+1, events[0].Subject, ic.loadTime(at), s.Fault, ic.loadTime(due), s.Within)
	}
	if why := ic.triggerMismatch(s.Once, due, at); why != "" {
		ic.harnessDefect(Injections, "fault %d (%s) was triggered by %q at %s, and %s",
			s.Index+1, s.Fault, s.Once, ic.loadTime(at), why)
	}
	return max(at, due)
}

// triggerMismatch returns why the record contradicts that the condition held at the given time. It returns "" if the
// record agrees or does not say.
func (ic *injectionChecker) triggerMismatch(c reckon.Trigger, due, at time.Duration) string {
	switch c.Kind {
	case reckon.TriggerLeaderChange:
		if ic.newestTerm(at) <= ic.newestTerm(due) {
			return "nobody began to lead a newer term by then"
		}
	case reckon.TriggerOps:
		if ic.history.Len() == 0 { // the operations are too many to hold in memory
			return ""
		}
		needsMinimum := slices.Contains([]string{">", ">=", "=="}, c.Compare)
		minimum := reckon.Trigger{Kind: reckon.TriggerOps, Compare: ">=", Than: c.Than}
		if needsMinimum && reckon.NewTriggerWatch(minimum, nil).Counted(ic.endedBy(at)) == "" {
			return "fewer operations had ended"
		}
	}
	return ""
}

// endedBy returns the number of load operations that returned at or before the given time.
func (ic *injectionChecker) endedBy(at time.Duration) int64 {
	if ic.returns == nil {
		ic.returns = []time.Duration{}
		for _, o := range ic.history.Each() {
			if o.Stage == history.Load {
				ic.returns = append(ic.returns, o.Return)
			}
		}
		slices.Sort(ic.returns)
	}
	n, _ := slices.BinarySearch(ic.returns, at+1)
	return int64(n)
}
