package validity

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// A runRecord is a run's plan and record, with the facts that several checks need. No check changes it.
type runRecord struct {
	plan     *plan.Plan
	history  *history.History
	timeouts plan.Timeouts
	index    *eventIndex
	timeline *replay.Timeline

	complete   bool // the run reached its end and reports no harness failure
	stopped    bool // a fault stopped early because a member did not serve; such a run may be valid
	settled    bool
	endedEarly bool     // a drill's scenario has ended its load
	partial    bool     // it did not settle, and the members that served were read as far as possible
	badWatch   bool     // the watch of the store's history failed, so that history is incomplete
	waived     []string // members that did not serve, or had been down since before the run

	phaseStart map[history.PhaseName]time.Duration // start of each phase
	loadStart  time.Duration                       // start of the load
	loadEnd    time.Duration
	done       time.Duration
}

func newRunRecord(p *plan.Plan, h *history.History) *runRecord {
	r := &runRecord{plan: p, history: h, phaseStart: map[history.PhaseName]time.Duration{}}
	r.index = newEventIndex(h.Events)
	r.timeline = replay.New(h.Events, nil, p.Setting.Leaderless)
	r.complete = true
	r.timeouts = p.Timeouts()
	for _, e := range h.Events {
		switch e.Kind {
		case history.Interrupted, history.Inconclusive, history.Ended, history.CollectRefusedKind:
			r.complete = false
		case history.Violated:
			r.complete = r.complete && !p.Simulated // only simulated runs have invariants
		case history.Missed:
			if e.Stopped() {
				r.stopped = true
			} else if n, ok := e.InjectionNumber(); ok && n < len(p.Injections) {
				// the verdict ignores a miss of no planned fault
				r.complete = false
			}
		case history.Settled:
			r.settled = true
			r.waived = e.Waived()
		case history.Unsettled, history.Lifted:
			_, r.partial = h.PhaseStart(history.PhaseFinal)
			r.waived = e.Waived()
		case answers.WatchDisorderedKind, answers.WatchStalledKind:
			r.badWatch = true
		case apprecord.Kind:
			r.endedEarly = r.endedEarly || e.Step == apprecord.LoadEnded
		case history.Phase:
			r.phaseStart[e.PhaseName()] = e.At
		}
	}
	if _, ended := r.phaseStart[history.PhaseDone]; !ended {
		r.complete = false
	}
	r.loadStart = r.phaseStart[history.PhaseLoad]
	r.done = r.phaseStart[history.PhaseDone]
	r.loadEnd = r.loadStart + p.Options.Duration
	if r.endedEarly {
		r.loadEnd = min(r.loadEnd, r.phaseStart[history.PhaseDrain])
	}
	return r
}

// maxLateness returns how late a busy machine may perform an instantaneous step: five seconds or two election timeouts,
// whichever is longer.
func (r *runRecord) maxLateness() time.Duration {
	return max(5*time.Second, 2*r.plan.Options.FailureTimeout)
}

// loadTime formats a time as seconds since the start of the load.
func (r *runRecord) loadTime(at time.Duration) string {
	return fmt.Sprintf("%.3f s", (at - r.loadStart).Seconds())
}

func (r *runRecord) isMember(name string) bool { return slices.Contains(r.plan.Setting.Nodes, name) }

func (r *runRecord) isClient(name string) bool { return slices.Contains(r.plan.Setting.Clients, name) }

// eventsOf returns the events of the kind, in order of time.
func (r *runRecord) eventsOf(k history.EventKind) (all []history.Event) {
	for _, e := range r.history.Events {
		if e.Kind == k {
			all = append(all, e)
		}
	}
	return all
}

// detectionDelay returns how long a busy machine may take to record an event: an election timeout or two polls,
// whichever is longer.
func (r *runRecord) detectionDelay() time.Duration {
	return max(r.plan.Options.FailureTimeout, 2*maxPollTime)
}

// leaderAt returns the node that an injection would have taken for the leader at that time, or "".
func (r *runRecord) leaderAt(at time.Duration) string { return r.timeline.At(at).Claimant }

// probingEnd returns when the serving probes ended: at the start of the phase that follows "settle".
func (r *runRecord) probingEnd() time.Duration {
	until := r.done
	for _, e := range r.eventsOf(history.Phase) {
		if e.At > r.phaseStart[history.PhaseSettle] {
			until = min(until, e.At)
		}
	}
	return until
}

// newestTerm returns the newest term that had a leader by the given time.
func (r *runRecord) newestTerm(at time.Duration) uint64 {
	if n := len(eventsUntil(r.index.leads, at)); n > 0 {
		return r.index.terms[n-1]
	}
	return 0
}

// reportsRevisions reports whether the store has global revisions and the clients are reckon's own, which record them.
func (r *runRecord) reportsRevisions() bool {
	return r.plan.Setting.Revisions == reckon.GlobalRevisions && r.plan.Options.ClientCmd == ""
}

// mayUseMember reports whether the operation's client may send it through the member. A final read uses the member on
// its own host, a probe uses any member, and other operations use the client's members.
func (r *runRecord) mayUseMember(o *history.Op, member string) bool {
	switch o.Stage {
	case history.Final:
		return member == o.Client && r.isMember(member)
	case history.Probing:
		return r.isMember(member)
	}
	return slices.Contains(r.plan.Setting.Used(o.Client), member)
}
