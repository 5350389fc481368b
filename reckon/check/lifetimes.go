package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// undisturbed reports whether the record shows that every member was one process with one store from one instant to
// the other. It does only of a cluster that the run started on links that it probed: members of others are restarted
// unseen, or stand behind proxies. Whatever is no fault of links and no pause counts as a disturbance of all members.
func undisturbed(events []history.Event, from, to time.Duration) bool {
	own := false
	mild, begun, healed := map[int]bool{}, map[int]time.Duration{}, map[int]time.Duration{}
	for _, e := range events {
		n, _ := e.Strike()
		switch {
		case e.Kind == history.Probed:
			own = true
		case e.Kind == history.Degraded, e.Kind == history.Held && e.State == history.Paused:
			mild[n] = true
		case e.Kind == history.Struck:
			begun[n] = e.At - e.Injection().Took
		case e.Kind == history.Healed:
			healed[n] = e.At
		case e.Kind == history.Held:
			if from <= e.At && e.At <= to {
				return false
			}
		case e.Kind == history.Typed, e.Kind == history.Ended, e.Kind == history.Missed, e.Kind == history.Salvaged,
			e.Kind == history.Harness, e.Kind == history.Interrupted:
			return false // nobody knows what was done to whom, or when
		}
	}
	for n, at := range begun {
		if end, ended := healed[n]; !mild[n] && at <= to && (!ended || end >= from) {
			return false
		}
	}
	return own
}

// A pairing is a client and a member that answers it. One clock has timed all between them.
type pairing struct{ client, member string }

// backwards judges serializable reads, which may be of any age but not older than what the same process of a member had
// answered before. It takes operations in order of revision. A member that starts again may go back: it answers while
// it replays its log.
func (s *sweep) backwards(p *place) *Result {
	o := p.o
	if o.Outcome != history.OK || o.Verb != history.Data || o.Member == "" || o.Member != o.Via {
		return nil
	}
	pair := pairing{o.Client, o.Member}
	read := s.local[pair]
	if read != nil && read.Store < o.Store && o.Return < read.Call && undisturbed(s.in.Events(), o.Call, read.Return) {
		return violation(fmt.Sprintf("member %s went back without a restart: it answered %s at revision %d, "+
			"which was called %s after it had answered %s at revision %d",
			o.Member, names(read), read.Store, human(read.Call-o.Return), names(o), o.Store), *o, *read)
	}
	if o.Serializable && (read == nil || o.Call > read.Call) {
		s.local[pair] = o
	}
	return nil
}

// A denial is a keep-alive that was answered that there is no such lease, and the acknowledged one before it.
type denial struct{ renewed, refused *history.Op }

// denied returns the violation of a store that told a client that its lease was gone, and renewed it before and after.
// That is none where two leaders may have answered: one that was deposed and does not know it lacks newer leases, and
// renews those that its successor has ended.
func (l *leases) denied(x *leased, put *history.Op) *Result {
	for _, d := range x.denials {
		from, to := d.renewed.Call, d.refused.Return
		i := slices.IndexFunc(l.tenures, func(t tenure) bool { return t.from <= from && to < t.to-unseenLead })
		if i < 0 || l.tenures[i].vacant || x.renewed.Client != d.refused.Client || x.renewed.Call < to {
			continue
		}
		if l.lived(x, put, to) && undisturbed(l.in.Events(), from, to) && l.deposed(l.tenures[i].from, from) {
			return violation(fmt.Sprintf("%s was answered that the lease was not found, "+
				"though lease %x was renewed %s before and %s after, and the leader did not change",
				names(d.refused), x.id, human(d.refused.Call-d.renewed.Return), human(x.renewed.Call-to)),
				*d.renewed, *d.refused, *x.renewed)
		}
	}
	return nil
}

// lived reports whether a majority had the lease after the instant: it was revoked then, or its key was still there.
func (l *leases) lived(x *leased, put *history.Op, at time.Duration) bool {
	if o := x.revoked; o != nil && o.Outcome == history.OK && o.Lapsed == 0 && o.Call > at {
		return true
	}
	next := l.next(put)
	return slices.ContainsFunc(l.tenures, func(t tenure) bool {
		o := t.last(next)
		return o != nil && o.Store >= put.Revision && o.Call > at
	})
}

// deposed reports whether all who led before the tenure that began at from knew by the other instant that they did not
// any more: each had answered what needs a majority.
func (l *leases) deposed(from, by time.Duration) bool {
	former, leader := map[string]bool{}, ""
	for _, e := range l.in.Events() {
		if e.Kind == history.Leads && e.Subject != "" && e.At <= from {
			former[e.Subject], leader = true, e.Subject
		}
	}
	delete(former, leader)
	for _, o := range l.in.Ops() {
		if o.Outcome == history.OK && o.Verb == history.Data && !o.Serializable && o.Call > from && o.Return < by {
			delete(former, o.Member)
		}
	}
	return leader != "" && len(former) == 0
}
