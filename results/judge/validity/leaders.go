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
func (l *leaderChecker) checkObservations() {
	deadline := l.done
	if l.settled {
		deadline = l.probingEnd()
	}
	for _, s := range l.plan.Injections {
		f := l.faults[s.Index]
		if !f.ranOnce() {
			continue
		}
		injected := effectTimes(f.held, f.degraded)
		healed := effectTimes(f.released, f.restored)
		for _, target := range f.targets {
			injected[target] = f.actedAt()
			healed[target] = f.actedAt()
		}
		predatesResets := l.plan.Simulated && slices.ContainsFunc(f.verified, history.Event.PredatesResets)
		if f.activeCut && !predatesResets {
			injected[""] = f.actedAt()
			if f.linkDown { // reset connections need no heal
				healed[""] = f.injected[0].At
			}
		}
		l.checkObservedEnd(s, history.EndInjected, injected, deadline)
		l.checkObservedEnd(s, history.EndHealed, healed, deadline)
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
func (l *leaderChecker) checkObservedEnd(
	s plan.Injection, end history.End, earliest map[string]time.Duration, deadline time.Duration,
) {
	observed := map[string]bool{}
	for _, e := range l.faults[s.Index].verified {
		if e.End != end {
			continue
		}
		first, expected := earliest[e.Subject]
		observed[e.Subject] = true
		switch {
		case !expected:
			l.harnessDefect(Observed, "fault %d (%s): %q was observed %s, and it did nothing there",
				s.Index+1, s.Fault, e.Subject, end)
		case e.At < first || e.At > deadline:
			l.harnessDefect(Observed,
				"fault %d (%s): %q was observed %s at %s; it was so at %s, and the final reads began at %s",
				s.Index+1, s.Fault, e.Subject, end, l.loadTime(e.At), l.loadTime(first), l.loadTime(deadline))
		}
	}
	for subject := range inOrder(earliest) {
		if !observed[subject] {
			l.harnessDefect(Observed, "fault %d (%s): %q was not observed %s", s.Index+1, s.Fault, subject, end)
		}
	}
}

// checkLeaders checks that every member answered, and one led, before the first write. A member's Up and Down events
// must alternate, a term has one leader, and a dead member neither answers nor leads. The cluster must settle under the
// last leader seen, after it has led for two election timeouts.
func (l *leaderChecker) checkLeaders() {
	deadline := l.phaseStart[history.PhasePreload]
	if l.plan.Simulated { // members are polled, and the load may begin between two polls
		deadline += l.detectionDelay()
	}
	lastStatus := map[string]history.Event{} // by node: its latest Up or Down
	var lastLeads history.Event
	leaderOfTerm := map[uint64]string{}
	started := map[string]bool{} // by node: it answered before the deadline
	hadLeader := false           // some node led before the deadline
	for _, e := range l.history.Events {
		isInTime := e.At <= deadline
		switch e.Kind {
		case history.Up, history.Down:
			l.checkStatusChange(e, lastStatus[e.Subject])
			lastStatus[e.Subject] = e
			if isInTime && e.Kind == history.Up {
				started[e.Subject] = true
			}
		case history.Leads:
			l.checkLeaderChange(e, lastLeads, leaderOfTerm)
			lastLeads = e
			if isInTime && e.Subject != "" {
				hadLeader = true
			}
		}
	}
	l.checkReadyForLoad(started, hadLeader)
	l.checkDeadStaySilent()
	l.checkKilledLeaders()
	l.checkSettledLeader()
}

// checkStatusChange checks that an Up or Down event changes its node's status. previous is the node's last such event.
// It is zero at first, when the node counts as down.
func (l *leaderChecker) checkStatusChange(e, previous history.Event) {
	wasUp := previous.Kind == history.Up
	isUp := e.Kind == history.Up
	if isUp != wasUp {
		return
	}
	// An exit and a failed poll are recorded separately. So is the end of a simulated node's program.
	mayBeDownAgain := previous.Exited() || l.plan.Simulated
	mayRepeat := e.Exited() || (!isUp && mayBeDownAgain)
	if !mayRepeat {
		l.harnessDefect(Leaders, "%s is recorded as %q twice in a row, at %s", e.Subject, e.Kind, l.loadTime(e.At))
	}
}

// checkReadyForLoad checks that every node had started, and that the planned leader or any other led.
func (l *leaderChecker) checkReadyForLoad(started map[string]bool, hadLeader bool) {
	for _, m := range l.plan.Setting.Nodes {
		if !started[m] {
			l.harnessDefect(Leaders, "%s was not seen to answer before the load", m)
		}
	}
	if want := l.plan.Leader(); want != "" && l.leaderAt(l.loadStart) != want {
		l.harnessDefect(Leaders, "the plan has %s lead as the load begins, and %q led", want, l.leaderAt(l.loadStart))
	}
	if !hadLeader && !l.plan.Setting.Leaderless {
		l.harnessDefect(Leaders, "no node was seen to lead before the load")
	}
}

// simulatedPolls is how often the simulator polls its members in one election timeout.
const simulatedPolls = 20

// checkKilledLeaders checks that a killed leader is no longer recorded as leading.
func (l *leaderChecker) checkKilledLeaders() {
	delay := recordingSkew
	if l.plan.Simulated { // a death is noticed only by the next poll
		delay = max(delay, l.plan.Options.FailureTimeout/simulatedPolls)
	}
	for n, f := range inOrder(l.faults) {
		for _, held := range f.held {
			after := held.At + delay
			released := slices.ContainsFunc(f.released, func(e history.Event) bool {
				return e.Subject == held.Subject && e.At <= after
			})
			if held.State == history.Dead && !released && l.leaderAt(after) == held.Subject {
				l.harnessDefect(Leaders, "%s was killed by fault %d, and is recorded as leading at %s",
					held.Subject, n+1, l.loadTime(after))
			}
		}
	}
}

// checkLeaderChange compares a change of leader with the one before it.
func (l *leaderChecker) checkLeaderChange(e, last history.Event, leaderOfTerm map[uint64]string) {
	term := e.Term()
	if len(eventsFrom(eventsUntil(l.index.salvaged, e.At), last.At+1)) > 0 {
		clear(leaderOfTerm) // a rebuilt cluster may reuse terms
	}
	switch other := leaderOfTerm[term]; {
	case e.Subject == last.Subject && term == last.Term():
		l.harnessDefect(Leaders, "at %s it is recorded that %q leads term %d, which did before",
			l.loadTime(e.At), e.Subject, term)
	case e.Subject == "" && term == 0:
	case e.Subject == "" || term == 0:
		l.harnessDefect(Leaders, "at %s it is recorded that %q leads term %d", l.loadTime(e.At), e.Subject, term)
	case other != "" && other != e.Subject:
		l.storeDefect(Leaders, fmt.Sprintf("%s and %s both led term %d", other, e.Subject, term),
			"the second was seen at %s", l.loadTime(e.At))
	case other == "" && !l.plan.Setting.Leaderless && term < l.newestTerm(max(e.At, last.At)):
		// Only a term's first record counts. A cut-off leader may be seen again after a newer leader has died.
		for newer, leader := range inOrder(leaderOfTerm) {
			if newer > term {
				l.harnessDefect(Leaders, "%s is recorded as leading term %d at %s, after %s had led term %d",
					e.Subject, term, l.loadTime(e.At), leader, newer)
				break
			}
		}
	}
	leaderOfTerm[term] = e.Subject
}

// recordingSkew is how far the records of two goroutines about one instant may be apart.
const recordingSkew = 500 * time.Millisecond

// checkDeadStaySilent checks that a node that is held dead neither answers nor leads.
func (l *leaderChecker) checkDeadStaySilent() {
	for n, f := range inOrder(l.faults) {
		for _, held := range f.held {
			i := slices.IndexFunc(f.released, func(x history.Event) bool {
				return x.Subject == held.Subject && x.State == history.Dead && x.At >= held.At
			})
			if held.State != history.Dead || i < 0 {
				continue
			}
			end := f.certainEnd(f.released[i], recordingSkew)
			for _, events := range [][]history.Event{l.index.presence[held.Subject], l.index.leads} {
				for _, e := range eventsFrom(eventsUntil(events, end-1), held.At+1) {
					if e.Kind != history.Down && e.Subject == held.Subject {
						l.harnessDefect(Leaders, "%s is recorded as %q at %s, while fault %d held it dead",
							e.Subject, e.Kind, l.loadTime(e.At), n+1)
					}
				}
			}
		}
	}
}

// checkSettledLeader compares the Settled and Unsettled events with the leaders and the plan. That every node served is
// for checkFinalProbes to say: on a busy machine, a node that answers clients may still miss several status polls.
func (l *leaderChecker) checkSettledLeader() {
	var end time.Duration
	for _, e := range byTime(l.eventsOf(history.Phase)) {
		if e.At > l.phaseStart[history.PhaseSettle] {
			end = e.At
			break
		}
	}
	for _, s := range l.eventsOf(history.Settled) {
		var leads history.Event
		for _, e := range l.history.Events {
			if e.At <= s.At && e.Kind == history.Leads { // a later leader is no error of the record
				leads = e
			}
		}
		stableAt := leads.At + history.StableTenure(l.plan.Options.FailureTimeout)
		if l.plan.Setting.Leaderless {
			stableAt = 0
			leads.Subject = s.Subject
		}
		if leads.Subject != s.Subject || s.At < stableAt || s.At > end {
			l.harnessDefect(Leaders,
				"the cluster is recorded as settled under %s at %s; %q had led since %s, and settling ended at %s",
				s.Subject, l.loadTime(s.At), leads.Subject, l.loadTime(leads.At), l.loadTime(end))
		}
	}
	for _, e := range l.eventsOf(history.Unsettled) {
		if e.Bound() != l.plan.SettleTimeout() {
			l.harnessDefect(Leaders, "the cluster had %v to settle; the plan has %v", e.Bound(), l.plan.SettleTimeout())
		}
	}
	for _, e := range l.eventsOf(history.Lifted) {
		if e.Bound() != l.plan.LiftedTimeout() || len(l.eventsOf(history.Unsettled)) == 0 {
			l.harnessDefect(Leaders, "the cluster had %v more to settle; the plan has %v, after a first wait in vain",
				e.Bound(), l.plan.LiftedTimeout())
		}
	}
}
