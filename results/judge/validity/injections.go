package validity

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// An injectionChecker checks that faults were injected as planned, and had their effects.
type injectionChecker struct {
	*runRecord
	*defectList
	faults  faultRecords
	returns []time.Duration // of the load's operations, sorted; nil until endedBy needs them
}

// retryTimeouts is the number of election timeouts for which an injection is retried, and for which one try may wait
// for a leader.
const retryTimeouts = 20

// checkInjections checks that each planned fault was injected once and healed once, on time, and recorded with its name
// and planned times. Faults in one queue wait for each other, and a late one delays the rest. The check therefore walks
// the queues as the nemesis does.
func (ic *injectionChecker) checkInjections() {
	queues := map[string][]plan.Injection{}
	for _, s := range ic.plan.Injections {
		queues[s.Queue] = append(queues[s.Queue], s)
		ic.checkFaultEvents(s)
		if f := ic.faults[s.Index]; f.ranOnce() {
			f.dropFailedTries()
		}
	}
	ic.replay() // the time that a heal may take depends on what the fault did
	for _, list := range inOrder(queues) {
		ic.checkFaultQueue(list)
	}
}

// checkFaultEvents checks a fault's Injected and Healed events, except for when they happened.
func (ic *injectionChecker) checkFaultEvents(s plan.Injection) {
	f := ic.faults[s.Index]
	if f.wasSkipped() { // checkFaultQueue checks that it could be
		return
	}
	if f != nil && f.skipped {
		ic.harnessDefect(Injections, "fault %d (%s) acted, and is recorded as skipped", s.Index+1, s.Fault)
	}
	if !f.ranOnce() {
		injections := 0
		heals := 0
		if f != nil {
			injections = len(f.injected)
			heals = len(f.healed)
		}
		ic.harnessDefect(Injections, "fault %d (%s) was injected %d times and healed %d times",
			s.Index+1, s.Fault, injections, heals)
		return
	}
	injection := f.injected[0].Injection()
	for _, e := range []history.Event{f.injected[0], f.healed[0]} {
		if e.Subject != s.Fault {
			ic.harnessDefect(Injections, "fault %d is recorded as one of %s; the plan has %s",
				s.Index+1, e.Subject, s.Fault)
		}
	}
	if injection.PlannedFrom != s.From || injection.PlannedTo != s.To {
		ic.harnessDefect(Injections, "fault %d (%s) is recorded as planned from %v to %v; the plan has %v to %v",
			s.Index+1, s.Fault, injection.PlannedFrom, injection.PlannedTo, s.From, s.To)
	}
	took := f.injected[0].Data["took_s"]
	tries := injection.Tries
	longest := ic.maxLateness()
	if slices.ContainsFunc(f.held, history.Event.Terminated) || len(f.held)+len(f.degraded) == 0 {
		longest += reckon.Grace // a process may take its time to end, and a leader to hand over
	}
	badDuration := took < 0 || injection.Took > longest
	if badDuration || tries < 1 || tries > ic.maxTries(s) {
		ic.harnessDefect(Injections,
			"fault %d (%s) took %.2f s to inject, at try %d; at most %v and %d tries are allowed",
			s.Index+1, s.Fault, took, tries, longest.Round(time.Millisecond), ic.maxTries(s))
	}
}

// maxTries returns how often an injection can have been tried: every quarter of an election timeout, until the fault
// would have been healed.
func (ic *injectionChecker) maxTries(s plan.Injection) int {
	election := ic.plan.Options.FailureTimeout
	return 2 + int(min(retryTimeouts*election, s.To-s.From)/(election/4))
}

// checkFaultQueue compares the injection and heal times of one queue of faults with the plan. It sets when each heal
// was due.
func (ic *injectionChecker) checkFaultQueue(queue []plan.Injection) {
	var shift time.Duration    // how much triggers and late injections have delayed the queue
	var waited time.Duration   // how much triggers alone have
	var cutDelay time.Duration // of the latest injection, if it continued an intermittent fault
	idleAt := ic.loadStart     // when the nemesis had finished the previous steps
	for _, step := range plan.Ends(queue) {
		s := step.Injection
		f := ic.faults[step.Injection.Index]
		if !step.Heal && s.Punctual {
			shift = waited
		}
		due := min(ic.loadStart+step.At+shift, ic.loadEnd)
		if f.wasSkipped() {
			ic.checkSkipped(s, s.Index == queue[len(queue)-1].Index, max(due, idleAt))
		}
		if !f.ranOnce() {
			return
		}
		if step.Heal {
			due = min(due+cutDelay, ic.loadEnd) // all faults are healed when the load ends
			f.due = due
			latest := max(due, idleAt, ic.drainTimeFor(due)) + ic.maxHealTime(s)
			ic.checkOnTime(s, "healed", f.healed[0].At, history.Span{From: due, To: latest})
			idleAt = max(idleAt, f.healed[0].At)
			continue
		}
		triggered := ic.checkTrigger(s, due)
		at := f.injected[0].At
		if f.actedAt() < triggered-time.Millisecond {
			ic.harnessDefect(Injections, "fault %d (%s) first acted at %s, and was due at %s",
				s.Index+1, s.Fault, ic.loadTime(f.actedAt()), ic.loadTime(triggered))
		}
		ic.checkOnTime(s, "injected", at, history.Span{From: triggered, To: ic.injectionDeadline(s, max(triggered, idleAt))})
		cutDelay = 0
		if s.Continues { // in records of earlier releases, this includes the delays of all cuts before it
			cutDelay = max(triggered, at) - due
		} else {
			shift += max(triggered, at) - due
		}
		waited += triggered - due
		idleAt = max(idleAt, at)
	}
}

// checkSkipped checks that a skipped injection is the last cut of an intermittent fault, and that the nemesis could
// begin it only as the load ended.
func (ic *injectionChecker) checkSkipped(s plan.Injection, isLast bool, earliest time.Duration) {
	switch {
	case !s.Continues || !isLast:
		ic.harnessDefect(Injections,
			"fault %d (%s) was skipped, and is not the last cut of a series", s.Index+1, s.Fault)
	case earliest+ic.maxLateness() < ic.loadEnd:
		ic.harnessDefect(Injections, "fault %d (%s) was skipped, and was due at %s",
			s.Index+1, s.Fault, ic.loadTime(earliest))
	}
}

// checkOnTime checks that the fault was injected or healed, as verb says, within the allowed span.
func (ic *injectionChecker) checkOnTime(s plan.Injection, verb string, at time.Duration, allowed history.Span) {
	if at < allowed.From || at > allowed.To {
		ic.harnessDefect(Injections, "fault %d (%s) was %s at %s, due at %s and at the latest at %s",
			s.Index+1, s.Fault, verb, ic.loadTime(at), ic.loadTime(allowed.From), ic.loadTime(allowed.To))
	}
}

// maxHealTime returns how long healing the fault may take.
func (ic *injectionChecker) maxHealTime(s plan.Injection) time.Duration {
	if s.Patient {
		return plan.WorkBound + ic.maxLateness()
	}
	return ic.waitForOtherFaults(s) + ic.maxLateness()
}

// waitForOtherFaults returns how long faults of other queues may have delayed the heal. An administrative step needs a
// cluster that has recovered from them.
func (ic *injectionChecker) waitForOtherFaults(s plan.Injection) (wait time.Duration) {
	f := ic.faults[s.Index]
	if !f.administered {
		return 0
	}
	for _, other := range ic.plan.Injections {
		if o := ic.faults[other.Index]; other.Queue != s.Queue && o.ranOnce() && o.actedAt() < f.healed[0].At {
			wait = max(wait, o.healed[0].At+ic.plan.Bounds.Settle-f.due)
		}
	}
	return wait
}

// drainTimeFor returns the start of the drain phase for a heal that is due at the end of the load, and 0 for an earlier
// one.
func (ic *injectionChecker) drainTimeFor(due time.Duration) time.Duration {
	if due >= ic.loadEnd {
		return ic.phaseStart[history.PhaseDrain]
	}
	return 0
}

// injectionDeadline returns the latest time for an injection that the nemesis starts at begun. The injection is retried
// while the fault would be active, and one try may wait for a leader. A worker fault waits for the right moment of a
// pass, at most until the load ends.
func (ic *injectionChecker) injectionDeadline(s plan.Injection, begun time.Duration) time.Duration {
	for _, e := range ic.faults[s.Index].verified {
		if ic.isClient(e.Subject) {
			return ic.loadEnd + ic.maxLateness()
		}
	}
	if s.Once.None() {
		begun += s.Within
	}
	wait := retryTimeouts * max(ic.plan.Options.FailureTimeout, ic.plan.Setting.SlowestElection)
	deadline := min(begun+min(wait, s.To-s.From)+wait, ic.loadEnd) + ic.maxLateness()
	if slices.ContainsFunc(ic.faults[s.Index].held, history.Event.Terminated) {
		deadline += reckon.Grace
	}
	return deadline
}

// checkEffects checks that the effects of each injection fall between its start and its end, and that the heal undid
// them.
func (ic *injectionChecker) checkEffects() {
	for _, s := range ic.plan.Injections {
		if f := ic.faults[s.Index]; f.ranOnce() {
			ic.checkUndone(s, f)
			ic.checkEffectTimes(s, f)
		}
	}
}

// hasDuration reports whether the record says how long the injection took. Old records do not.
func (f *faultRecord) hasDuration() bool {
	_, ok := f.injected[0].Data["took_s"]
	return ok
}

// dropFailedTries removes the events of tries that failed before the injection succeeded.
func (f *faultRecord) dropFailedTries() {
	if !f.hasDuration() {
		return
	}
	earlier := func(e history.Event) bool { return e.At < f.actedAt()-time.Microsecond }
	f.held, f.released = slices.DeleteFunc(f.held, earlier), slices.DeleteFunc(f.released, earlier)
	f.degraded, f.restored = slices.DeleteFunc(f.degraded, earlier), slices.DeleteFunc(f.restored, earlier)
}

// checkUndone checks that the heal undid what the injection did.
func (ic *injectionChecker) checkUndone(s plan.Injection, f *faultRecord) {
	// A release does not say how the process was stopped.
	did := slices.DeleteFunc(effectsOf(f.held, f.degraded), func(e string) bool {
		return strings.HasSuffix(e, " "+reckon.Terminated.String()) ||
			strings.HasSuffix(e, " "+reckon.PowerOff.String())
	})
	if undid := effectsOf(f.released, f.restored); !slices.Equal(did, undid) {
		ic.harnessDefect(Effects, "fault %d (%s) did %v, and took back %v", s.Index+1, s.Fault, did, undid)
	}
}

// checkEffectTimes checks that the fault acted shortly before its Injected event, and was undone shortly before its
// Healed event.
func (ic *injectionChecker) checkEffectTimes(s plan.Injection, f *faultRecord) {
	injected := f.injected[0].At
	healed := f.healed[0].At
	last := time.Duration(0)
	for _, e := range slices.Concat(f.held, f.degraded) {
		last = max(last, e.At)
		if e.At > injected {
			ic.harnessDefect(Effects, "fault %d (%s) was in effect at %s, and acted on %s at %s",
				s.Index+1, s.Fault, ic.loadTime(injected), cmp.Or(e.Subject, "the links"), ic.loadTime(e.At))
		}
	}
	if last > 0 && injected-last > ic.maxLateness() {
		ic.harnessDefect(Effects, "fault %d (%s) was in effect at %s, and acted last at %s",
			s.Index+1, s.Fault, ic.loadTime(injected), ic.loadTime(last))
	}
	for _, e := range slices.Concat(f.released, f.restored) {
		early := e.At < injected || (f.hasDuration() && e.At < f.due-time.Millisecond)
		if early || e.At > healed || healed-e.At > ic.maxHealTime(s) {
			ic.harnessDefect(Effects, "fault %d (%s) was in effect from %s to %s, and let go of %s at %s",
				s.Index+1, s.Fault, ic.loadTime(injected), ic.loadTime(healed), cmp.Or(e.Subject, "the links"),
				ic.loadTime(e.At))
		}
	}
}
