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
	id        int64
	ttl       time.Duration
	session   bool          // its client renews it automatically, and those renewals are not recorded
	firstCall time.Duration // the earliest call of an operation on it
	puts      []*history.Op // writes of keys attached to it

	renewal      *history.Op   // the grant or acknowledged keep-alive that makes it last longest
	firstAck     time.Duration // when a grant or a renewal was first acknowledged
	lastAck      time.Duration // when a renewal was last acknowledged
	lastArrival  time.Duration // the latest time at which a renewal may have reached the store
	lastAttempt  time.Duration // the call of the last keep-alive, whatever its outcome
	pendingUntil time.Duration // until when a keep-alive was in flight; each counts for at most the time to live

	revocation    *history.Op // the last revocation that did not fail, or nil
	revokeAttempt *history.Op // the last revocation, whatever its outcome; nobody renews the lease after it

	// A refusal is a keep-alive that got "lease not found".
	refusals  []time.Duration // when the refusals returned that were called after firstAck
	refusedAt time.Duration   // when the first refusal returned that was called after lastAck; 0 if none did
	denials   []denial
}

// wasRevoked reports whether a revocation was acknowledged, and the lease had not expired before it.
func (r *leaseRecord) wasRevoked() bool {
	return r.revocation != nil && r.revocation.Outcome == history.OK && r.revocation.Lapsed == 0
}

// collect reads the recording, and builds the records of the leases and the deletions of their keys.
func (l *leaseChecker) collect() {
	l.loadEnd = time.Duration(afterAll)
	for _, e := range l.in.Events() {
		if e.Begins("drain") {
			l.loadEnd = e.At
		}
	}
	var finals finalReadStatus
	for _, o := range l.in.Ops() {
		finals.observe(o, l.ledger.member)
		l.collectOp(o)
		l.renewals.add(o)
	}
	l.ledger.setCompleteness(l.in.Events(), finals)
	l.collectWatchedDeletions()
	l.collectLoggedChanges()
	l.boundDeletionTimes()
}

// collectOp is the part of collect for one operation, whatever its outcome.
func (l *leaseChecker) collectOp(o *history.Op) {
	if o.Outcome == history.OK {
		l.lastCall = max(l.lastCall, o.Call)
	}
	if o.Outcome == history.Unknown && o.Kind == history.Write {
		l.hasUnansweredWrite = true
	}
	if o.NoLease() {
		if x := l.byID[o.Lease]; x == nil || x.firstAck == 0 || x.firstAck > o.Call {
			l.ungranted++
		}
	}
	if o.Lease != 0 && o.Outcome != history.Failed {
		l.addOp(o)
	}
	x := l.byID[o.Lease]
	if x == nil {
		return
	}
	switch o.Verb {
	case history.KeepAlive:
		x.lastAttempt = max(x.lastAttempt, o.Call)
		x.pendingUntil = max(x.pendingUntil, min(o.Return, o.Call+x.ttl))
		if o.NoLease() {
			x.addRefusal(o)
		}
	case history.Revoke:
		x.revokeAttempt = o
	}
}

// addRefusal records a keep-alive that got "lease not found".
func (r *leaseRecord) addRefusal(o *history.Op) {
	if r.firstAck > 0 && r.firstAck < o.Call {
		r.refusals = append(r.refusals, o.Return)
	}
	if r.lastAck > 0 && r.lastAck < o.Call && r.refusedAt < r.lastAck {
		r.refusedAt = o.Return
	}
	last := r.renewal
	if last == nil || last.Verb != history.KeepAlive {
		return
	}
	if last.Client == o.Client && last.Return < o.Call {
		r.denials = append(r.denials, denial{last, o})
	}
}

// collectWatchedDeletions records, for each key, the first deletion that a watch stream received.
func (l *leaseChecker) collectWatchedDeletions() {
	for n := range l.in.Notices() {
		for _, c := range n.Changes {
			if d, known := l.deletions[c.Key]; c.Deleted && (!known || n.At < d.at) {
				l.deletions[c.Key] = deletion{at: n.At, revision: c.Revision}
			}
		}
	}
}

// collectLoggedChanges records the changes of leased keys in the change log. It adds the deletions that no watch stream
// received, because a stream does not get what was compacted meanwhile.
func (l *leaseChecker) collectLoggedChanges() {
	for c := range l.ledger.changesIn(l.in) {
		revisions, leased := l.keyChanges[c.Key]
		if !leased {
			continue
		}
		l.keyChanges[c.Key] = append(revisions, c.Revision)
		if _, known := l.deletions[c.Key]; c.Deleted && !known {
			l.deletions[c.Key] = deletion{at: time.Duration(afterAll), revision: c.Revision}
		}
	}
}

// boundDeletionTimes caps each deletion's time at the first response with its revision or a newer one. It also records
// when each key was last seen.
func (l *leaseChecker) boundDeletionTimes() {
	var revisions []int64
	for _, d := range l.deletions {
		revisions = append(revisions, d.revision)
	}
	slices.Sort(revisions)
	first := make([]time.Duration, len(revisions)) // the first response from this revision to before the next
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
	for key, d := range l.deletions {
		n, _ := slices.BinarySearch(revisions, d.revision)
		d.at = min(d.at, first[n])
		d.seen = seen[n]
		l.deletions[key] = d
	}
}

// addOp adds an operation to the record of its lease.
func (l *leaseChecker) addOp(o *history.Op) {
	x := l.byID[o.Lease]
	if x == nil {
		x = &leaseRecord{id: o.Lease, firstCall: o.Call}
		l.byID[o.Lease] = x
		l.leases = append(l.leases, x)
	}
	x.firstCall = min(x.firstCall, o.Call)
	switch o.Verb {
	case history.Data:
		x.puts = append(x.puts, o)
		l.keyChanges[o.Key] = nil
	case history.Revoke:
		x.revocation = o
	default:
		x.session = x.session || (o.Verb == history.Grant && o.Key != "")
		x.ttl, x.lastArrival = max(x.ttl, time.Duration(o.TTL)*time.Second), max(x.lastArrival, l.latestArrival(o))
		if o.Outcome == history.OK {
			x.firstAck = cmp.Or(x.firstAck, o.Return)
			x.lastAck = max(x.lastAck, o.Return)
		}
		startsTTL := o.Outcome == history.OK || o.Verb == history.Grant
		if startsTTL && (x.renewal == nil || o.Call > x.renewal.Call) {
			x.renewal = o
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
		if f.From <= o.Return && f.To >= o.Call {
			at = max(at, f.To+f.To-o.Call)
		}
	}
	return at
}

// faultSpans returns the spans of the faults that were healed. A span begins with the fault's first action.
func faultSpans(events []history.Event) (all []history.Span) {
	injected := map[int]time.Duration{}
	for _, e := range events {
		n, _ := e.InjectionNumber()
		switch e.Kind {
		case history.Injected:
			injected[n] = e.At - e.Injection().Took
		case history.Healed:
			all = append(all, history.Span{From: injected[n], To: e.At})
		}
	}
	return all
}

// indexLifetimes fills l.grantTimes and l.endTimes.
func (l *leaseChecker) indexLifetimes() {
	for _, x := range l.leases {
		l.grantTimes = append(l.grantTimes, x.firstCall)
		ended := time.Duration(afterAll)
		if x.revocation != nil && x.revocation.Outcome == history.OK {
			ended = x.revocation.Return
		}
		for _, put := range x.puts {
			if d, gone := l.deletions[put.Key]; gone {
				ended = min(ended, d.at)
			}
		}
		l.endTimes = append(l.endTimes, ended)
	}
	slices.Sort(l.grantTimes)
	slices.Sort(l.endTimes)
}
