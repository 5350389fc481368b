package premise

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// retryTimeouts is the number of election timeouts for which an injection is retried, and for which one try may wait
// for a leader.
const retryTimeouts = 20

// checkInjections checks that each planned fault was injected once and healed once, on time, and recorded with its name
// and planned times. Faults in one queue wait for each other, and a late one delays the rest. The check therefore walks
// the queues as the nemesis does.
func (r *validator) checkInjections() {
	queues := map[string][]plan.Strike{}
	for _, s := range r.p.Strikes {
		queues[s.Queue] = append(queues[s.Queue], s)
		r.checkFaultEvents(s)
	}
	for _, list := range queues {
		r.checkFaultQueue(list)
	}
}

// checkFaultEvents checks a fault's Struck and Healed events, except for when they happened.
func (r *validator) checkFaultEvents(s plan.Strike) {
	a := r.faults[s.Index]
	if a == nil || len(a.struck) != 1 || len(a.healed) != 1 {
		n, m := 0, 0
		if a != nil {
			n, m = len(a.struck), len(a.healed)
		}
		r.harnessDefect(Strikes, "fault %d (%s) was injected %d times and healed %d times", s.Index+1, s.Fault, n, m)
		return
	}
	in := a.struck[0].Injection()
	for _, e := range []history.Event{a.struck[0], a.healed[0]} {
		if e.Subject != s.Fault {
			r.harnessDefect(Strikes, "fault %d is recorded as one of %s; the plan has %s", s.Index+1, e.Subject, s.Fault)
		}
	}
	if in.PlannedFrom != s.From || in.PlannedTo != s.To {
		r.harnessDefect(Strikes, "fault %d (%s) is recorded as planned from %v to %v; the plan has %v to %v", s.Index+1, s.Fault, in.PlannedFrom, in.PlannedTo, s.From, s.To)
	}
	took, tries := a.struck[0].Data["took_s"], in.Tries
	longest := r.maxLateness()
	if slices.ContainsFunc(a.held, history.Event.Terminated) || len(a.held)+len(a.degraded) == 0 {
		longest += reckon.Grace // a process may take its time to end, and a leader to hand over
	}
	if took < 0 || in.Took > longest || tries < 1 || tries > r.maxTries(s) {
		r.harnessDefect(Strikes, "fault %d (%s) took %.2f s to inject, at try %d; at most %v and %d tries are allowed",
			s.Index+1, s.Fault, took, tries, longest.Round(time.Millisecond), r.maxTries(s))
	}
}

// maxTries returns how often an injection can have been tried: every quarter of an election timeout, until the fault
// would have been healed.
func (r *validator) maxTries(s plan.Strike) int {
	et := r.p.Options.FailureTimeout
	return 2 + int(min(retryTimeouts*et, s.To-s.From)/(et/4))
}

// checkFaultQueue compares the injection and heal times of one queue of faults with the plan.
func (r *validator) checkFaultQueue(list []plan.Strike) {
	var shift time.Duration
	before := r.loadStart // when the nemesis was done with what came before
	for _, e := range plan.Ends(list) {
		a := r.faults[e.Strike.Index]
		if a == nil || len(a.struck) != 1 || len(a.healed) != 1 {
			return
		}
		due := min(r.loadStart+e.At+shift, r.loadEnd) // what is still in effect then is healed
		if !e.Heal {
			at := r.checkTrigger(e.Strike, due)
			shift, due = shift+at-due, at
		}
		at, latest := a.healed[0].At, max(due, before, r.drainTimeFor(due))+r.maxHealTime(e.Strike)
		if e.Heal {
			a.due = due
		} else {
			if acted := a.struck[0].At - a.struck[0].Injection().Took; acted < due-time.Millisecond {
				r.harnessDefect(Strikes, "fault %d (%s) first acted at %s, and was due at %s", e.Strike.Index+1, e.Strike.Fault, r.loadTime(acted), r.loadTime(due))
			}
			at, latest = a.struck[0].At, r.injectionDeadline(e.Strike, max(due, before))
			shift += max(0, at-due)
		}
		before = max(before, at)
		what := "injected"
		if e.Heal {
			what = "healed"
		}
		if at < due || at > latest {
			r.harnessDefect(Strikes, "fault %d (%s) was %s at %s, due at %s and at the latest at %s", e.Strike.Index+1, e.Strike.Fault, what, r.loadTime(at), r.loadTime(due), r.loadTime(latest))
		}
	}
}

// maxHealTime returns how long healing the fault may take.
func (r *validator) maxHealTime(s plan.Strike) time.Duration {
	if s.Patient {
		return plan.WorkBound + r.maxLateness()
	}
	return r.maxLateness()
}

// drainTimeFor returns the start of the drain phase for a heal that is due at the end of the load, and 0 for an earlier
// one.
func (r *validator) drainTimeFor(due time.Duration) time.Duration {
	if due >= r.loadEnd {
		return r.at["drain"]
	}
	return 0
}

// injectionDeadline returns the latest time for an injection that the nemesis starts at begun. The injection is retried
// while the fault would be active, and one try may wait for a leader. A worker fault waits for the right moment of a
// pass, at most until the load ends.
func (r *validator) injectionDeadline(s plan.Strike, begun time.Duration) time.Duration {
	for _, e := range r.faults[s.Index].verified {
		if r.isClient(e.Subject) {
			return r.loadEnd + r.maxLateness()
		}
	}
	wait := retryTimeouts * r.p.Options.FailureTimeout
	return min(begun+min(wait, s.To-s.From)+wait, r.loadEnd) + r.maxLateness()
}

// checkEffects checks that each injection did what its fault does, given the leader and the live nodes at the time. The
// effects must fall between the start and the end of the injection, and the heal must undo them.
func (r *validator) checkEffects() {
	for _, s := range r.p.Strikes {
		if a := r.faults[s.Index]; a != nil && len(a.struck) == 1 && len(a.healed) == 1 {
			r.checkUndone(s, a)
		}
	}
	r.replay()
}

// checkUndone checks that the heal undid what the injection did, and that both acted at the right times.
func (r *validator) checkUndone(s plan.Strike, a *faultRecord) {
	in := a.struck[0]
	acted := in.At - in.Injection().Took
	_, measured := in.Data["took_s"]                              // not in old records
	final := func(events []history.Event) (all []history.Event) { // without those of tries that failed
		for _, e := range events {
			if !measured || e.At >= acted-time.Microsecond {
				all = append(all, e)
			}
		}
		return all
	}
	a.held, a.released = final(a.held), final(a.released)
	a.degraded, a.restored = final(a.degraded), final(a.restored)
	did := slices.DeleteFunc(effectsOf(a.held, a.degraded), func(e string) bool {
		return strings.HasSuffix(e, " "+reckon.Terminated.String()) || strings.HasSuffix(e, " "+reckon.PowerOff.String())
	})
	if undid := effectsOf(a.released, a.restored); !slices.Equal(did, undid) {
		r.harnessDefect(Effects, "fault %d (%s) did %v, and took back %v", s.Index+1, s.Fault, did, undid)
	}
	last := time.Duration(0)
	for _, e := range slices.Concat(a.held, a.degraded) {
		last = max(last, e.At)
		if e.At > in.At {
			r.harnessDefect(Effects, "fault %d (%s) was in effect at %s, and acted on %s at %s", s.Index+1, s.Fault, r.loadTime(in.At), cmp.Or(e.Subject, "the links"), r.loadTime(e.At))
		}
	}
	if last > 0 && in.At-last > r.maxLateness() {
		r.harnessDefect(Effects, "fault %d (%s) was in effect at %s, and acted last at %s", s.Index+1, s.Fault, r.loadTime(in.At), r.loadTime(last))
	}
	for _, e := range slices.Concat(a.released, a.restored) {
		early := e.At < in.At || (measured && e.At < a.due-time.Millisecond)
		if early || e.At > a.healed[0].At || a.healed[0].At-e.At > r.maxHealTime(s) {
			r.harnessDefect(Effects, "fault %d (%s) was in effect from %s to %s, and let go of %s at %s", s.Index+1, s.Fault, r.loadTime(in.At), r.loadTime(a.healed[0].At), cmp.Or(e.Subject, "the links"), r.loadTime(e.At))
		}
	}
}
