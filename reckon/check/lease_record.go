package check

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A deletion records when and at which revision a key was deleted.
type deletion struct {
	at       time.Duration // upper bound; afterAll if nobody saw it
	revision int64
	// seen is when the key is last known to have existed: the call of the last operation that the store carried out
	// before the deletion. For a client that was cut off, that is long before at.
	seen time.Duration
}

// A leaseRecord holds what the history shows about one lease.
type leaseRecord struct {
	id      int64
	begun   time.Duration // when it was first asked for
	keys    []*history.Op // writes of keys attached to it
	renewed *history.Op   // the grant or acknowledged keep-alive that makes it last longest
	made    time.Duration // when a grant or a renewal was first acknowledged
	acked   time.Duration // when a renewal was last acknowledged
	latest  time.Duration // until when a renewal may have reached the store
	ttl     time.Duration
	revoked *history.Op   // nil where nobody tried
	wanted  time.Duration // when somebody last tried to renew it
	waited  time.Duration // until when a renewal was under way, for at most the time that it asked for
	session bool          // its client keeps it alive by itself
	left    *history.Op   // a revocation with any outcome: from then on nobody renews the lease
	refused time.Duration // when a keep-alive that was called after acked first found it gone; 0: none did
	denials []denial
	missed  []time.Duration // when keep-alives were refused that were called after it had been granted
}

// collect reads the recording, and builds the records of the leases and the deletions of their keys.
func (l *leaseChecker) collect() {
	l.loadEnd = time.Duration(afterAll)
	for _, e := range l.in.Events() {
		if e.Kind == history.Phase && e.Subject == "drain" {
			l.loadEnd = e.At
		}
	}
	var finals finalReadStatus
	for _, o := range l.in.Ops() {
		finals.observe(o, l.account.member)
		l.collectOp(o)
	}
	l.account.setCompleteness(l.in.Events(), finals)
	l.collectWatchedDeletions()
	l.collectLoggedChanges()
	l.boundDeletionTimes()
}

// collectOp is the part of collect for one operation, whatever its outcome.
func (l *leaseChecker) collectOp(o *history.Op) {
	if o.Outcome == history.OK {
		l.last = max(l.last, o.Call)
	}
	if x := l.by[o.Lease]; o.NoLease() && (x == nil || x.made == 0 || x.made > o.Call) {
		l.unmade++
	}
	if o.Lease != 0 && o.Outcome != history.Failed {
		l.addOp(o)
	}
	x := l.by[o.Lease]
	if x == nil {
		return
	}
	switch o.Verb {
	case history.KeepAlive:
		x.wanted = max(x.wanted, o.Call)
		x.waited = max(x.waited, min(o.Return, o.Call+x.ttl))
		if o.NoLease() {
			x.addRefusal(o)
		}
	case history.Revoke:
		x.left = o
	}
}

// addRefusal records a keep-alive that got "lease not found".
func (x *leaseRecord) addRefusal(o *history.Op) {
	if x.made > 0 && x.made < o.Call {
		x.missed = append(x.missed, o.Return)
	}
	if x.acked > 0 && x.acked < o.Call && x.refused < x.acked {
		x.refused = o.Return
	}
	last := x.renewed
	if last == nil || last.Verb != history.KeepAlive {
		return
	}
	if last.Client == o.Client && last.Return < o.Call {
		x.denials = append(x.denials, denial{last, o})
	}
}

// collectWatchedDeletions records, for each key, the first deletion that a watch stream received.
func (l *leaseChecker) collectWatchedDeletions() {
	for n := range l.in.Notices() {
		for _, c := range n.Changes {
			if d, known := l.gone[c.Key]; c.Deleted && (!known || n.At < d.at) {
				l.gone[c.Key] = deletion{at: n.At, revision: c.Revision}
			}
		}
	}
}

// collectLoggedChanges records the changes of leased keys in the change log. It adds the deletions that no watch stream
// received, because a stream does not get what was compacted meanwhile.
func (l *leaseChecker) collectLoggedChanges() {
	for c := range l.account.changesIn(l.in) {
		revisions, leased := l.changed[c.Key]
		if !leased {
			continue
		}
		l.changed[c.Key] = append(revisions, c.Revision)
		if _, known := l.gone[c.Key]; c.Deleted && !known {
			l.gone[c.Key] = deletion{at: time.Duration(afterAll), revision: c.Revision}
		}
	}
}

// boundDeletionTimes caps each deletion's time at the first response with its revision or a newer one. It also records
// when each key was last seen.
func (l *leaseChecker) boundDeletionTimes() {
	var revisions []int64
	for _, d := range l.gone {
		revisions = append(revisions, d.revision)
	}
	slices.Sort(revisions)
	first := make([]time.Duration, len(revisions)) // an answer that has this revision, and not the next
	for i := range first {
		first[i] = time.Duration(afterAll)
	}
	seen := make([]time.Duration, len(revisions)) // the last call that was answered below this revision
	for _, o := range l.in.Ops() {
		if o.Outcome != history.OK {
			continue
		}
		n, _ := slices.BinarySearch(revisions, o.Store+1)
		if n > 0 {
			first[n-1] = min(first[n-1], o.Return)
		}
		if n < len(seen) && hasCurrentRevision(o) {
			seen[n] = max(seen[n], o.Call)
		}
	}
	for i := 1; i < len(seen); i++ {
		seen[i] = max(seen[i], seen[i-1])
	}
	for i := len(first) - 2; i >= 0; i-- {
		first[i] = min(first[i], first[i+1])
	}
	for key, d := range l.gone {
		n, _ := slices.BinarySearch(revisions, d.revision)
		d.at, d.seen = min(d.at, first[n]), seen[n]
		l.gone[key] = d
	}
}

// addOp adds an operation to the record of its lease.
func (l *leaseChecker) addOp(o *history.Op) {
	x := l.by[o.Lease]
	if x == nil {
		x = &leaseRecord{id: o.Lease, begun: o.Call}
		l.by[o.Lease] = x
		l.order = append(l.order, x)
	}
	x.begun = min(x.begun, o.Call)
	switch o.Verb {
	case history.Data:
		x.keys = append(x.keys, o)
		l.changed[o.Key] = nil
	case history.Revoke:
		x.revoked = o
	default:
		x.session = x.session || (o.Verb == history.Grant && o.Key != "")
		x.ttl, x.latest = max(x.ttl, time.Duration(o.TTL)*time.Second), max(x.latest, l.latestArrival(o))
		if o.Outcome == history.OK {
			x.made, x.acked = cmp.Or(x.made, o.Return), max(x.acked, o.Return)
		}
		if (o.Outcome == history.OK || o.Verb == history.Grant) && (x.renewed == nil || o.Call > x.renewed.Call) {
			x.renewed = o
		}
	}
}

// latestArrival returns the latest time at which the operation can have reached the store. An unanswered request may
// have waited on a link that a fault had cut, and been retransmitted after the heal. TCP doubles its delay with each
// retransmission.
func (l *leaseChecker) latestArrival(o *history.Op) time.Duration {
	if o.Outcome == history.OK {
		return o.Return
	}
	at := o.Return
	for _, f := range l.faults {
		if f.injected <= o.Return && f.healed >= o.Call {
			at = max(at, f.healed+f.healed-o.Call)
		}
	}
	return at
}

// A faultSpan is the period during which an injected fault was in effect.
type faultSpan struct{ injected, healed time.Duration }

func faultSpans(events []history.Event) (all []faultSpan) {
	struck := map[int]time.Duration{}
	for _, e := range events {
		n, _ := e.Strike()
		switch e.Kind {
		case history.Struck:
			struck[n] = e.At - e.Injection().Took
		case history.Healed:
			all = append(all, faultSpan{struck[n], e.At})
		}
	}
	return all
}

// indexLifetimes fills l.granted and l.ended.
func (l *leaseChecker) indexLifetimes() {
	for _, x := range l.order {
		l.granted = append(l.granted, x.begun)
		ended := time.Duration(afterAll)
		if x.revoked != nil && x.revoked.Outcome == history.OK {
			ended = x.revoked.Return
		}
		for _, put := range x.keys {
			if d, gone := l.gone[put.Key]; gone {
				ended = min(ended, d.at)
			}
		}
		l.ended = append(l.ended, ended)
	}
	slices.Sort(l.granted)
	slices.Sort(l.ended)
}
