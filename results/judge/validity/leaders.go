package validity

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A leaderChecker checks what members said about leading and serving.
type leaderChecker struct {
	*runRecord
	*defectList
	faults faultRecords
}

// checkObservations checks that every effect of a fault, and its end, was observed independently of what caused it. No
// observation may precede the effect or follow the start of the final reads.
func (r *leaderChecker) checkObservations() {
	deadline := r.done
	if r.settled {
		deadline = r.probingEnd()
	}
	for _, s := range r.plan.Injections {
		f := r.faults[s.Index]
		if !f.ranOnce() {
			continue
		}
		injected, healed := effectTimes(f.held, f.degraded), effectTimes(f.released, f.restored)
		for _, target := range f.targets {
			injected[target], healed[target] = f.actedAt(), f.actedAt()
		}
		predatesResets := r.plan.Simulated && slices.ContainsFunc(f.verified, history.Event.PredatesResets)
		if f.activeCut && !predatesResets {
			injected[""] = f.actedAt()
			if f.linkDown { // reset connections need no heal
				healed[""] = f.injected[0].At
			}
		}
		r.checkObservedEnd(s, history.EndInjected, injected, deadline)
		r.checkObservedEnd(s, history.EndHealed, healed, deadline)
	}
}

// effectTimes returns the earliest time at which an effect may be observed, by the subject of its Verified event. For a
// node that is its first event, because each effect on it is observed separately. For the links it is their last.
func effectTimes(ofNodes, ofLinks []history.Event) map[string]time.Duration {
	times := map[string]time.Duration{}
	for _, e := range slices.Backward(ofNodes) {
		times[e.Subject] = e.At
	}
	for _, e := range ofLinks {
		times["links"] = e.At
	}
	return times
}

// checkObservedEnd compares the observations of a fault's injection or heal with the expected ones. earliest has the
// expected subjects, each with the earliest time for its observation.
func (r *leaderChecker) checkObservedEnd(
	s plan.Injection, end history.End, earliest map[string]time.Duration, deadline time.Duration,
) {
	observed := map[string]bool{}
	for _, e := range r.faults[s.Index].verified {
		if e.End != end {
			continue
		}
		first, expected := earliest[e.Subject]
		observed[e.Subject] = true
		switch {
		case !expected:
			r.harnessDefect(Observed, "fault %d (%s): %q was observed %s, and it did nothing there",
				s.Index+1, s.Fault, e.Subject, end)
		case e.At < first || e.At > deadline:
			r.harnessDefect(Observed,
				"fault %d (%s): %q was observed %s at %s; it was so at %s, and the final reads began at %s",
				s.Index+1, s.Fault, e.Subject, end, r.loadTime(e.At), r.loadTime(first), r.loadTime(deadline))
		}
	}
	for subject := range inOrder(earliest) {
		if !observed[subject] {
			r.harnessDefect(Observed, "fault %d (%s): %q was not observed %s", s.Index+1, s.Fault, subject, end)
		}
	}
}

// checkLeaders checks that every member answered, and one led, before the first write. A member's Up and Down events
// must alternate, a term has one leader, and a dead member neither answers nor leads. The cluster must settle under the
// last leader seen, after it has led for two election timeouts.
func (r *leaderChecker) checkLeaders() {
	deadline := r.phaseStart["preload"]
	if r.plan.Simulated { // members are polled, and the load may begin between two polls
		deadline += r.detectionDelay()
	}
	lastStatus := map[string]history.Event{} // by node: its latest Up or Down
	var lastLeads history.Event
	leaderOfTerm := map[uint64]string{}
	started := map[string]bool{} // by node: it answered before the deadline
	hadLeader := false           // some node led before the deadline
	for _, e := range r.history.Events {
		isInTime := e.At <= deadline
		switch e.Kind {
		case history.Up, history.Down:
			r.checkStatusChange(e, lastStatus[e.Subject])
			lastStatus[e.Subject] = e
			if isInTime && e.Kind == history.Up {
				started[e.Subject] = true
			}
		case history.Leads:
			r.checkLeaderChange(e, lastLeads, leaderOfTerm)
			lastLeads = e
			if isInTime && e.Subject != "" {
				hadLeader = true
			}
		}
	}
	r.checkReadyForLoad(started, hadLeader)
	r.checkDeadStaySilent()
	r.checkKilledLeaders()
	r.checkSettledLeader()
}

// checkStatusChange checks that an Up or Down event changes its node's status. previous is the node's last such event.
// It is zero at first, when the node counts as down.
func (r *leaderChecker) checkStatusChange(e, previous history.Event) {
	wasUp := previous.Kind == history.Up
	isUp := e.Kind == history.Up
	if isUp != wasUp {
		return
	}
	// An exit and a failed poll are recorded separately. So is the end of a simulated node's program.
	mayBeDownAgain := previous.Exited() || r.plan.Simulated
	mayRepeat := e.Exited() || (!isUp && mayBeDownAgain)
	if !mayRepeat {
		r.harnessDefect(Leaders, "%s is recorded as %q twice in a row, at %s", e.Subject, e.Kind, r.loadTime(e.At))
	}
}

// checkReadyForLoad checks that every node had started, and that the planned leader or any other led.
func (r *leaderChecker) checkReadyForLoad(started map[string]bool, hadLeader bool) {
	for _, m := range r.plan.Setting.Nodes {
		if !started[m] {
			r.harnessDefect(Leaders, "%s was not seen to answer before the load", m)
		}
	}
	if want := r.plan.Leader(); want != "" && r.leaderAt(r.loadStart) != want {
		r.harnessDefect(Leaders, "the plan has %s lead as the load begins, and %q led", want, r.leaderAt(r.loadStart))
	}
	if !hadLeader && !r.plan.Setting.Leaderless {
		r.harnessDefect(Leaders, "no node was seen to lead before the load")
	}
}

// simulatedPolls is how often the simulator polls its members in one election timeout.
const simulatedPolls = 20

// checkKilledLeaders checks that a killed leader is no longer recorded as leading.
func (r *leaderChecker) checkKilledLeaders() {
	delay := recordingSkew
	if r.plan.Simulated { // a death is noticed only by the next poll
		delay = max(delay, r.plan.Options.FailureTimeout/simulatedPolls)
	}
	for n, f := range inOrder(r.faults) {
		for _, held := range f.held {
			after := held.At + delay
			released := slices.ContainsFunc(f.released, func(e history.Event) bool {
				return e.Subject == held.Subject && e.At <= after
			})
			if held.State == history.Dead && !released && r.leaderAt(after) == held.Subject {
				r.harnessDefect(Leaders, "%s was killed by fault %d, and is recorded as leading at %s",
					held.Subject, n+1, r.loadTime(after))
			}
		}
	}
}

// checkLeaderChange compares a change of leader with the one before it.
func (r *leaderChecker) checkLeaderChange(e, last history.Event, leaderOfTerm map[uint64]string) {
	term := e.Term()
	if len(eventsFrom(eventsUntil(r.index.salvaged, e.At), last.At+1)) > 0 {
		clear(leaderOfTerm) // a rebuilt cluster may reuse terms
	}
	switch other := leaderOfTerm[term]; {
	case e.Subject == last.Subject && term == last.Term():
		r.harnessDefect(Leaders, "at %s it is recorded that %q leads term %d, which did before",
			r.loadTime(e.At), e.Subject, term)
	case e.Subject == "" && term == 0:
	case e.Subject == "" || term == 0:
		r.harnessDefect(Leaders, "at %s it is recorded that %q leads term %d", r.loadTime(e.At), e.Subject, term)
	case other != "" && other != e.Subject:
		r.storeDefect(Leaders, fmt.Sprintf("%s and %s both led term %d", other, e.Subject, term),
			"the second was seen at %s", r.loadTime(e.At))
	case other == "" && !r.plan.Setting.Leaderless && term < r.newestTerm(max(e.At, last.At)):
		// Only a term's first record counts. A cut-off leader may be seen again after a newer leader has died.
		for newer, leader := range inOrder(leaderOfTerm) {
			if newer > term {
				r.harnessDefect(Leaders, "%s is recorded as leading term %d at %s, after %s had led term %d",
					e.Subject, term, r.loadTime(e.At), leader, newer)
				break
			}
		}
	}
	leaderOfTerm[term] = e.Subject
}

// recordingSkew is how far the records of two goroutines about one instant may be apart.
const recordingSkew = 500 * time.Millisecond

// checkDeadStaySilent checks that a node that is held dead neither answers nor leads.
func (r *leaderChecker) checkDeadStaySilent() {
	for n, f := range inOrder(r.faults) {
		for _, held := range f.held {
			i := slices.IndexFunc(f.released, func(x history.Event) bool {
				return x.Subject == held.Subject && x.State == history.Dead && x.At >= held.At
			})
			if held.State != history.Dead || i < 0 {
				continue
			}
			end := f.certainEnd(f.released[i], recordingSkew)
			for _, events := range [][]history.Event{r.index.presence[held.Subject], r.index.leads} {
				for _, e := range eventsFrom(eventsUntil(events, end-1), held.At+1) {
					if e.Kind != history.Down && e.Subject == held.Subject {
						r.harnessDefect(Leaders, "%s is recorded as %q at %s, while fault %d held it dead",
							e.Subject, e.Kind, r.loadTime(e.At), n+1)
					}
				}
			}
		}
	}
}

// checkSettledLeader compares the Settled and Unsettled events with the leaders and the plan. That every node served is
// for checkFinalProbes to say: on a busy machine, a node that answers clients may still miss several status polls.
func (r *leaderChecker) checkSettledLeader() {
	var end time.Duration
	for _, e := range byTime(r.eventsOf(history.Phase)) {
		if e.At > r.phaseStart["settle"] {
			end = e.At
			break
		}
	}
	for _, s := range r.eventsOf(history.Settled) {
		var leads history.Event
		for _, e := range r.history.Events {
			if e.At <= s.At && e.Kind == history.Leads { // a later leader is no error of the record
				leads = e
			}
		}
		stableAt := leads.At + history.StableTenure(r.plan.Options.FailureTimeout)
		if r.plan.Setting.Leaderless {
			stableAt, leads.Subject = 0, s.Subject
		}
		if leads.Subject != s.Subject || s.At < stableAt || s.At > end {
			r.harnessDefect(Leaders,
				"the cluster is recorded as settled under %s at %s; %q had led since %s, and settling ended at %s",
				s.Subject, r.loadTime(s.At), leads.Subject, r.loadTime(leads.At), r.loadTime(end))
		}
	}
	for _, e := range r.eventsOf(history.Unsettled) {
		if e.Bound() != r.plan.SettleTimeout() {
			r.harnessDefect(Leaders, "the cluster had %v to settle; the plan has %v", e.Bound(), r.plan.SettleTimeout())
		}
	}
	for _, e := range r.eventsOf(history.Lifted) {
		if e.Bound() != r.plan.LiftedTimeout() || len(r.eventsOf(history.Unsettled)) == 0 {
			r.harnessDefect(Leaders, "the cluster had %v more to settle; the plan has %v, after a first wait in vain",
				e.Bound(), r.plan.LiftedTimeout())
		}
	}
}
