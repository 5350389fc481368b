package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// membersUndisturbed reports whether the events show that every member kept its process and its data between from and
// to. That can be shown only for a cluster that the run started, on links that it probed. Members of other clusters may
// restart unnoticed or be behind proxies. Any fault other than a link fault or a pause counts as disturbing all
// members.
func membersUndisturbed(events []history.Event, from, to time.Duration) bool {
	probed := false
	mild := map[int]bool{}
	injected := map[int]time.Duration{}
	healed := map[int]time.Duration{}
	for _, e := range events {
		n, _ := e.InjectionNumber()
		switch {
		case e.Kind == history.Probed:
			probed = true
		case e.Kind == history.Degraded, e.Kind == history.Held && e.State == history.Paused:
			mild[n] = true
		case e.Kind == history.Injected:
			injected[n] = e.At - e.Injection().Took
		case e.Kind == history.Healed:
			healed[n] = e.At
		case e.Kind == history.Held:
			if from <= e.At && e.At <= to {
				return false
			}
		case e.Kind == history.Typed, e.Kind == history.Ended, e.Kind == history.Missed, e.Kind == history.Salvaged,
			e.Kind == history.Inconclusive, e.Kind == history.Interrupted:
			return false // the effect, its target and its time are unknown
		}
	}
	for n, at := range injected {
		end, wasHealed := healed[n]
		overlaps := at <= to && (!wasHealed || end >= from)
		if overlaps && !mild[n] {
			return false
		}
	}
	return probed
}

// A clientMember is a client and a member that answers it. All operations between them are timed by one clock.
type clientMember struct{ client, member string }

// checkMemberMonotonic checks serializable reads. They may be arbitrarily stale, but not older than an earlier response
// of the same member process. Operations must be passed in revision order. A restarted member may go back, because it
// serves reads while it replays its log.
func (s *sweep) checkMemberMonotonic(p *place) *Result {
	o := p.o
	direct := o.Member != "" && o.Member == o.Via
	if o.Outcome != history.OK || o.Verb != history.Data || !direct {
		return nil
	}
	pair := clientMember{o.Client, o.Member}
	read := s.lastLocalRead[pair]
	wentBack := read != nil && read.Store < o.Store && o.Return < read.Call
	if wentBack && membersUndisturbed(s.in.Events(), o.Call, read.Return) {
		return violation(fmt.Sprintf("member %s went back without a restart: it answered %s at revision %d, "+
			"which was called %s after it had answered %s at revision %d",
			o.Member, opName(read), read.Store, formatDuration(read.Call-o.Return), opName(o), o.Store), *o, *read).
			withOldRevision(read, read.Store, o, o.Store)
	}
	if o.Serializable && (read == nil || o.Call > read.Call) {
		s.lastLocalRead[pair] = o
	}
	return nil
}

// A denial is a keep-alive that got "lease not found", together with the acknowledged keep-alive before it.
type denial struct{ renewed, refused *history.Op }

// checkDenials returns a violation if the store told a client that its lease was gone, but renewed it both before and
// after. It is no violation if two leaders may have answered: a deposed leader that has not noticed lacks newer leases,
// and renews leases that its successor has ended.
func (l *leaseChecker) checkDenials(x *leaseRecord, put *history.Op) *Result {
	for _, d := range x.denials {
		from := d.renewed.Call
		to := d.refused.Return
		i := slices.IndexFunc(l.tenures, func(t tenure) bool { return t.from <= from && to < t.to-leaderDetectionLag })
		renewedAfter := x.renewal.Client == d.refused.Client && x.renewal.Call >= to
		if i < 0 || l.tenures[i].vacant || !renewedAfter {
			continue
		}
		if l.aliveAfter(x, put, to) && membersUndisturbed(l.in.Events(), from, to) &&
			l.oldLeadersSteppedDown(l.tenures[i].from, from) {
			return violation(fmt.Sprintf("%s was answered that the lease was not found, "+
				"though lease %x was renewed %s before and %s after, and the leader did not change",
				opName(d.refused), x.id, formatDuration(d.refused.Call-d.renewed.Return),
				formatDuration(x.renewal.Call-to)), *d.renewed, *d.refused, *x.renewal).
				withBrief("a keep-alive was told that the live lease of key %s was gone", put.Key)
		}
	}
	return nil
}

// aliveAfter reports whether a majority still had the lease after the given time: it was revoked later, or its key
// still existed.
func (l *leaseChecker) aliveAfter(x *leaseRecord, put *history.Op, at time.Duration) bool {
	if x.wasRevoked() && x.revocation.Call > at {
		return true
	}
	next := l.nextChange(put)
	return slices.ContainsFunc(l.tenures, func(t tenure) bool {
		o := t.lastBelow(next)
		return o != nil && o.Store >= put.Revision && o.Call > at
	})
}

// oldLeadersSteppedDown reports whether all leaders before the tenure that began at from had stepped down by the time
// by. The evidence is that each of them answered a request that needs a majority.
func (l *leaseChecker) oldLeadersSteppedDown(from, by time.Duration) bool {
	former := map[string]bool{}
	leader := ""
	for _, e := range l.in.Events() {
		if e.Kind == history.Leads && e.Subject != "" && e.At <= from {
			former[e.Subject] = true
			leader = e.Subject
		}
	}
	delete(former, leader)
	for _, o := range l.in.Ops() {
		neededMajority := o.Outcome == history.OK && o.Verb == history.Data && !o.Serializable
		if neededMajority && o.Call > from && o.Return < by {
			delete(former, o.Member)
		}
	}
	return leader != "" && len(former) == 0
}
