package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Lease checks leases against etcd's guarantees (etcd.io, "Lease API"; Gray & Cheriton, Leases, SOSP 1989). It takes
// deletions from watch streams and from the store's change log:
//
//   - one that is kept alive is not lost: no key goes before the time to live has passed since the
//     call of the last keep-alive that was acknowledged, and no client is told that it is gone
//     (see checkDenials);
//   - one that expired goes with its keys within a bound, which counts from its last renewal, or from the
//     last change of leader if that was later (see tenures);
//   - one that was revoked is gone by the revision at which that was acknowledged, also in the store's
//     change log.
//
// A key counts as deleted once a stream got its deletion or, since a stream may be cut off, once any response had that
// revision. Lease also measures how long leases outlive their time to live. It counts sessions that ended although
// their client was alive or kept renewing them. That is no violation, because the client may have been unable to reach
// the store. The result is Unknown if no lease ended.
func Lease(h *history.History, election time.Duration) Result { return LeaseOf(inMemory{h}, election) }

// LeaseOf is Lease for a recording that need not be in memory.
func LeaseOf(in Recording, election time.Duration) Result {
	l := leaseChecker{in: in, election: election, by: map[int64]*leaseRecord{}, gone: map[string]deletion{}, changed: map[string][]int64{}}
	l.account, l.tenures, l.faults = readLedger(in), tenuresOf(in), faultSpans(withoutSkipped(in.Events()))
	l.collect()
	l.indexLifetimes()
	r := l.judge()
	if err := in.Err(); err != nil {
		r = Result{Detail: err.Error()}
	}
	return r.withName("lease")
}

type leaseChecker struct {
	in       Recording
	election time.Duration
	by       map[int64]*leaseRecord
	order    []*leaseRecord
	gone     map[string]deletion // by key
	account  ledger
	changed  map[string][]int64 // by key with a lease: the revisions of its changes in the change log
	tenures  tenures
	faults   []faultSpan
	granted  []time.Duration // sorted times at which leases were granted; ended has their known ends
	ended    []time.Duration
	last     time.Duration // when the last operation was called that the store answered
	loadEnd  time.Duration // afterAll if none is recorded
	unmade   int           // refusals for leases whose grant had not been acknowledged
}

func (l *leaseChecker) judge() Result {
	var t leaseTally
	for _, x := range l.order {
		puts := l.effectivePuts(x)
		if x.renewed == nil || (x.renewed.Outcome != history.OK && len(puts) == 0) { // nothing shows that it was granted
			continue
		}
		l.tallyLease(&t, x, puts)
		for _, put := range puts {
			if r := l.checkKey(x, put); r != nil {
				return *r
			}
			l.tallyKey(&t, x, put)
		}
	}
	return t.result(l.unmade)
}

// checkKey checks the key that put attached to the lease. It returns nil if no guarantee was violated.
func (l *leaseChecker) checkKey(x *leaseRecord, put *history.Op) *Result {
	if r := l.checkDenials(x, put); r != nil {
		return r
	}
	switch d, gone := l.gone[put.Key]; {
	case x.revoked != nil:
		if r := l.checkRevocation(x, put, d, gone); r != nil {
			return r
		}
	case gone && d.at < x.renewed.Call+x.ttl:
		return violation(fmt.Sprintf("key %s went %s after lease %x had been renewed for %v: "+
			"it was deleted at revision %d, and nobody revoked the lease",
			put.Key, formatDuration(d.at-x.renewed.Call), x.id, x.ttl, d.revision), *put, *x.renewed)
	}
	if o := l.overdueWitness(x, put); !x.session && o != nil {
		return violation(fmt.Sprintf("lease %x was renewed last for %v, "+
			"and by revision %d its key %s was still there %s later, when %s was called",
			x.id, x.ttl, o.Store, put.Key, formatDuration(o.Call-x.latest), opName(o)), *put, *x.renewed, *o)
	}
	return nil
}

// effectivePuts returns the writes with the lease that took effect. An unanswered write gets its revision from the
// change log.
func (l *leaseChecker) effectivePuts(x *leaseRecord) (puts []*history.Op) {
	for _, put := range x.keys {
		if changes := l.changed[put.Key]; put.Outcome == history.OK {
			puts = append(puts, put)
		} else if len(changes) > 0 {
			found := *put
			found.Revision = changes[0]
			puts = append(puts, &found)
		}
	}
	return puts
}

// checkRevocation checks a key of a lease that a client revoked, or tried to revoke.
func (l *leaseChecker) checkRevocation(x *leaseRecord, put *history.Op, d deletion, gone bool) *Result {
	r := x.revoked
	switch {
	case gone && d.at < r.Call && r.Outcome == history.OK && r.Lapsed == 0 && d.revision == r.Store:
		return clocksDisagree(fmt.Sprintf("key %s went %s before its lease %x was revoked, at the revision of that", put.Key, formatDuration(r.Call-d.at), x.id))
	case gone && d.at < r.Call && d.at < x.renewed.Call+x.ttl:
		return violation(fmt.Sprintf("key %s went %s before its lease %x was revoked, and within its time to live", put.Key, formatDuration(r.Call-d.at), x.id), *put, *x.renewed, *r)
	case r.Outcome != history.OK || put.Return > r.Call:
	case l.unchangedUntil(put, r.Store):
		return violation(fmt.Sprintf("lease %x was revoked at revision %d, but by the store's own account its key %s was still there", x.id, r.Store, put.Key), *put, *r)
	case gone && r.Store != 0 && d.revision > r.Store:
		return violation(fmt.Sprintf("lease %x was revoked at revision %d, but its key %s went at revision %d", x.id, r.Store, put.Key, d.revision), *put, *r)
	}
	return nil
}

// unchangedUntil reports whether the change log shows the key unchanged from put up to the revision.
func (l *leaseChecker) unchangedUntil(put *history.Op, revision int64) bool {
	if put.Revision == 0 || revision < put.Revision || !l.account.covers(put.Revision) || !l.account.covers(revision) {
		return false
	}
	return !slices.ContainsFunc(l.changed[put.Key], func(at int64) bool { return at > put.Revision && at <= revision })
}

// slack returns how late a healthy store may expire a lease. It looks for expired leases twice a second, proposes a
// revocation again after three seconds, and needs an election for a new leader.
func (l *leaseChecker) slack() time.Duration { return 5*time.Second + 3*l.election }

// revokedPerSecond is the minimum rate at which etcd revokes leases that expire together. A new leader postpones those
// that exceed it (lease/lessor.go, Promote).
const revokedPerSecond = 750

// overdueWitness returns an operation that was called after the lease must have expired, but ran before the key was
// deleted. It returns nil if there is none.
func (l *leaseChecker) overdueWitness(x *leaseRecord, put *history.Op) *history.Op {
	next := l.nextChange(put)
	if next == 0 {
		return nil
	}
	born := l.latestGrantTime(x, put)
	for i := range l.tenures {
		t := &l.tenures[i]
		since := max(x.latest, t.from, born)
		if t.to <= since {
			continue
		}
		crowd := time.Duration(l.maxAliveAt(since)) * time.Second / revokedPerSecond
		if o := t.lastBelow(next); o != nil && o.Call > since+x.ttl+crowd+l.slack() {
			return o
		}
	}
	return nil
}

// latestGrantTime returns the latest time at which the lease can have been granted, or 0 if a grant or renewal was
// acknowledged. An unacknowledged grant may be delayed in the network for any time, but it preceded the write of the
// key.
func (l *leaseChecker) latestGrantTime(x *leaseRecord, put *history.Op) time.Duration {
	if x.made > 0 {
		return 0
	}
	at := put.Return
	if put.Outcome != history.OK {
		at = l.last
		for _, t := range l.tenures {
			if i := t.countBelow(put.Revision); i < len(t.seen) {
				at = min(at, t.seen[i].Return)
			}
		}
	}
	return at
}

// nextChange returns the revision of the key's next change after put. If there was none, it returns a revision past the
// end of the change log. It returns 0 if the log does not cover put.
func (l *leaseChecker) nextChange(put *history.Op) int64 {
	if put.Revision == 0 || !l.account.covers(put.Revision) {
		return 0
	}
	for _, at := range l.changed[put.Key] {
		if at > put.Revision {
			return at
		}
	}
	return l.account.last + 1
}

// maxAliveAt returns how many leases may have existed at the time: those that were granted and are not known to have
// ended.
func (l *leaseChecker) maxAliveAt(at time.Duration) int {
	granted, _ := slices.BinarySearch(l.granted, at)
	ended, _ := slices.BinarySearch(l.ended, at)
	return granted - ended
}
