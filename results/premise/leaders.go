package premise

import (
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// checkObservations checks that every effect of a fault, and its end, was observed independently of what caused it. No
// observation may precede the effect or follow the start of the final reads.
func (r *validator) checkObservations() {
	for _, s := range r.p.Strikes {
		a := r.faults[s.Index]
		if a == nil || len(a.struck) != 1 || len(a.healed) != 1 {
			continue
		}
		in := a.struck[0]
		acted := in.At - in.Injection().Took
		from := [2]map[string]time.Duration{{}, {}} // by end and subject: when it may be observed first
		for i, done := range [2][]history.Event{slices.Concat(a.held, a.degraded), slices.Concat(a.released, a.restored)} {
			for _, e := range done {
				subject := subjectOf(e)
				if _, before := from[i][subject]; before && subject != "links" {
					continue // one fault has two effects on the node, and each is observed separately
				}
				from[i][subject] = e.At
			}
		}
		for _, w := range a.workers {
			from[0][w], from[1][w] = acted, acted
		}
		if a.beyond && !r.predatesResets(a) {
			from[0][""] = acted
			if a.down { // reset connections need no heal
				from[1][""] = in.At
			}
		}
		for i, end := range []history.End{history.EndStruck, history.EndHealed} {
			r.checkObservedEnd(s.Index, s.Fault, a.verified, end, from[i])
		}
	}
}

// predatesResets reports whether the fault was recorded by an earlier simulator, which did not record resets and
// interfaces that went down. Only that simulator described the links in these words.
func (r *validator) predatesResets(a *faultRecord) bool {
	return r.p.Simulated && slices.ContainsFunc(a.verified, func(e history.Event) bool {
		return strings.HasSuffix(e.Detail, "paths do as the links say")
	})
}

func subjectOf(e history.Event) string {
	if e.Kind == history.Degraded || e.Kind == history.Restored {
		return "links"
	}
	return e.Subject
}

// checkObservedEnd compares the observations of a fault's injection or heal with the expected ones. from has the
// earliest time for each subject.
func (r *validator) checkObservedEnd(n int, fault string, all []history.Event, end history.End, from map[string]time.Duration) {
	until := r.done
	for _, next := range r.eventsOf(history.Phase) {
		if next.At > r.at["settle"] && r.settled {
			until = min(until, next.At)
		}
	}
	got := map[string]bool{}
	for _, e := range all {
		if e.End != end {
			continue
		}
		first, expected := from[e.Subject]
		got[e.Subject] = true
		switch {
		case !expected:
			r.harnessDefect(Observed, "fault %d (%s): %q was observed %s, and it did nothing there", n+1, fault, e.Subject, end)
		case e.At < first || e.At > until:
			r.harnessDefect(Observed, "fault %d (%s): %q was observed %s at %s; it was so at %s, and the final reads began at %s", n+1, fault, e.Subject, end, r.loadTime(e.At), r.loadTime(first), r.loadTime(until))
		}
	}
	for subject := range from {
		if !got[subject] {
			r.harnessDefect(Observed, "fault %d (%s): %q was not observed %s", n+1, fault, subject, end)
		}
	}
}

// checkLeaders checks that every member answered, and one led, before the first write. A member's Up and Down events
// must alternate, a term has one leader, and a dead member neither answers nor leads. The cluster must settle under the
// last leader seen, after it has led for two election timeouts.
func (r *validator) checkLeaders() {
	up, exited, of := map[string]bool{}, map[string]bool{}, map[uint64]string{}
	var last history.Event
	started, ready := map[string]bool{}, false
	begun := r.at["preload"]
	if r.p.Simulated { // members are polled, and the load may begin between two polls
		begun += r.detectionDelay()
	}
	for _, e := range r.h.Events {
		switch e.Kind {
		case history.Up, history.Down:
			again := up[e.Subject] == (e.Kind == history.Up)
			// An exit and a failed question are timed apart; of a simulated member, the end of its program is recorded too.
			apart := e.Exited() || (e.Kind == history.Down && (exited[e.Subject] || r.p.Simulated))
			if exited[e.Subject] = e.Exited(); again && !apart {
				r.harnessDefect(Leaders, "%s is recorded as %q twice in a row, at %s", e.Subject, e.Kind, r.loadTime(e.At))
			}
			up[e.Subject] = e.Kind == history.Up
			started[e.Subject] = started[e.Subject] || (e.Kind == history.Up && e.At <= begun)
		case history.Leads:
			r.checkLeaderChange(e, last, of)
			ready = ready || (e.Subject != "" && e.At <= begun)
			last = e
		}
	}
	for _, m := range r.p.Setting.Nodes {
		if !started[m] {
			r.harnessDefect(Leaders, "%s was not seen to answer before the load", m)
		}
	}
	if want := r.p.Leader(); want != "" && r.leaderAt(r.loadStart) != want {
		r.harnessDefect(Leaders, "the plan has %s lead as the load begins, and %q led", want, r.leaderAt(r.loadStart))
	}
	if !ready && !r.p.Setting.Leaderless {
		r.harnessDefect(Leaders, "no node was seen to lead before the load")
	}
	r.checkDeadStaySilent()
	r.checkKilledLeaders()
	r.checkSettledLeader()
}

// checkKilledLeaders checks that a killed leader is no longer recorded as leading.
func (r *validator) checkKilledLeaders() {
	for n, a := range r.faults {
		for _, held := range a.held {
			after := held.At + recordingSkew
			back := slices.ContainsFunc(a.released, func(x history.Event) bool { return x.Subject == held.Subject && x.At <= after })
			if held.State == history.Dead && !back && r.leaderAt(after) == held.Subject {
				r.harnessDefect(Leaders, "%s was killed by fault %d, and is recorded as leading at %s", held.Subject, n+1, r.loadTime(after))
			}
		}
	}
}

// checkLeaderChange compares a change of leader with the one before it.
func (r *validator) checkLeaderChange(e, last history.Event, of map[uint64]string) {
	term := e.Term()
	if len(eventsFrom(eventsUntil(r.index.salvaged, e.At), last.At+1)) > 0 {
		clear(of) // a rebuilt cluster may reuse terms
	}
	switch other := of[term]; {
	case e.Subject == last.Subject && term == last.Term():
		r.harnessDefect(Leaders, "at %s it is recorded that %q leads term %d, which did before", r.loadTime(e.At), e.Subject, term)
	case e.Subject == "" && term == 0:
	case e.Subject == "" || term == 0:
		r.harnessDefect(Leaders, "at %s it is recorded that %q leads term %d", r.loadTime(e.At), e.Subject, term)
	case other != "" && other != e.Subject:
		r.harnessDefect(Leaders, "term %d has two leaders, %s and %s", term, other, e.Subject)
	case other == "" && !r.p.Setting.Leaderless && term < r.newestTerm(max(e.At, last.At)):
		// One that led before may be seen to again: it is cut off, and the leader of a newer term has died.
		for newer, leader := range of {
			if newer > term {
				r.harnessDefect(Leaders, "%s is recorded as leading term %d at %s, after %s had led term %d", e.Subject, term, r.loadTime(e.At), leader, newer)
				break
			}
		}
	}
	of[term] = e.Subject
}

// recordingSkew is how far the records of two goroutines about one instant may be apart.
const recordingSkew = 500 * time.Millisecond

// checkDeadStaySilent checks that a node that is held dead neither answers nor leads.
func (r *validator) checkDeadStaySilent() {
	for n, a := range r.faults {
		for _, held := range a.held {
			i := slices.IndexFunc(a.released, func(x history.Event) bool {
				return x.Subject == held.Subject && x.State == history.Dead && x.At >= held.At
			})
			if held.State != history.Dead || i < 0 {
				continue
			}
			for _, events := range [][]history.Event{r.index.presence[held.Subject], r.index.leads} {
				for _, e := range eventsFrom(eventsUntil(events, a.certainEnd(a.released[i], recordingSkew)-1), held.At+1) {
					if e.Kind != history.Down && e.Subject == held.Subject {
						r.harnessDefect(Leaders, "%s is recorded as %q at %s, while fault %d held it dead",
							e.Subject, e.Kind, r.loadTime(e.At), n+1)
					}
				}
			}
		}
	}
}

// checkSettledLeader compares the Settled and Unsettled events with the leaders, the members' presence and the plan.
func (r *validator) checkSettledLeader() {
	var end time.Duration
	for _, e := range byTime(r.eventsOf(history.Phase)) {
		if e.At > r.at["settle"] {
			end = e.At
			break
		}
	}
	for _, s := range r.eventsOf(history.Settled) {
		var leads history.Event
		then, after := map[string]bool{}, map[string]bool{} // a busy member's answer may be late in one of them
		for _, e := range r.h.Events {
			switch {
			case e.At > end:
			case e.Kind == history.Leads:
				leads = e
			case e.Kind == history.Up || e.Kind == history.Down:
				after[e.Subject] = e.Kind == history.Up
				if e.At <= s.At {
					then[e.Subject] = e.Kind == history.Up
				}
			}
		}
		stood := leads.At + 2*r.p.Options.FailureTimeout
		if r.p.Setting.Leaderless {
			stood, leads.Subject = 0, s.Subject
		}
		if leads.Subject != s.Subject || s.At < stood || s.At > end {
			r.harnessDefect(Leaders, "the cluster is recorded as settled under %s at %s; %q had led since %s, and settling ended at %s", s.Subject, r.loadTime(s.At), leads.Subject, r.loadTime(leads.At), r.loadTime(end))
		}
		for _, m := range r.p.Setting.Nodes {
			if !then[m] && !after[m] {
				r.harnessDefect(Leaders, "the cluster is recorded as settled, and %s does not answer", m)
			}
		}
	}
	for _, e := range r.eventsOf(history.Unsettled) {
		if e.Bound() != r.p.Bounds.Settle {
			r.harnessDefect(Leaders, "the cluster had %v to settle; the plan has %v", e.Bound(), r.p.Bounds.Settle)
		}
	}
}
