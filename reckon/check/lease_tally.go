package check

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// leaseTally holds the measurements of leases that violate no guarantee.
type leaseTally struct {
	granted       int             // leases
	earlyEnds     []time.Duration // of leases that ended while still wanted: the time since the preceding fault
	leaving       int             // early ends of leases that were not to be renewed again; see Leases.Leaving
	lapsed        int             // see Leases.Lapsed
	wrongRefusals int             // keep-alives that were refused although their lease still existed

	expired, revoked int // keys that expired, and keys that were revoked
	ambiguous        int // keys whose revocation was not answered, so that they may have expired instead

	// The times by which keys outlived their leases.
	outlived     []time.Duration // of expired keys
	remain       []time.Duration // of keys that still exist
	maxAmbiguous time.Duration   // the longest of ambiguous keys
}

// result returns the verdict. ungranted counts refusals for leases whose grant had not been acknowledged.
func (t leaseTally) result(ungranted int) Result {
	outlived := t.outlived
	remain := t.remain
	early := t.earlyEnds
	detail := fmt.Sprintf("%s, none ended within its time to live; of their keys, %d were revoked and %d expired",
		count(t.granted, "lease"), t.revoked, t.expired)
	leases := &Leases{Kept: t.granted, Ended: len(early), Lapsed: &t.lapsed, Leaving: t.leaving, Denied: t.wrongRefusals}
	if len(outlived) > 0 {
		slices.Sort(outlived)
		longest := max(0, outlived[len(outlived)-1])
		leases.Outlived = human.Millis(longest)
		detail += fmt.Sprintf(", which outlived their time to live by %s (median) and at most %s",
			formatDuration(max(0, outlived[len(outlived)/2])), formatDuration(longest))
	}
	if len(remain) > 0 {
		leases.Remain = len(remain)
		leases.Overdue = human.Millis(slices.Max(remain))
		leases.Outlived = max(leases.Outlived, leases.Overdue)
		detail += fmt.Sprintf("; %d had outlived it by up to %s at the last answer",
			len(remain), formatDuration(slices.Max(remain)))
	}
	if t.expired+t.revoked+t.ambiguous == 0 {
		r := nothingToJudge("no lease with a key ended")
		if leases.Remain > 0 {
			r.Leases = leases
		}
		return r
	}
	if t.ambiguous > 0 {
		detail += fmt.Sprintf("; %d more may have been revoked or have expired", t.ambiguous)
	}
	if human.Millis(t.maxAmbiguous) > leases.Outlived {
		leases.Outlived = human.Millis(t.maxAmbiguous)
		detail += ", up to " + formatDuration(t.maxAmbiguous) + " after their time to live"
	}
	if len(early) > 0 {
		detail += fmt.Sprintf("; %s ended although the client lived", count(len(early), "session"))
		if first, last := slices.Min(early), slices.Max(early); first > 0 {
			leases.First = human.Millis(first)
			leases.Last = human.Millis(last)
			bounds := slices.Compact([]string{formatDuration(first), formatDuration(last)})
			detail += ", " + strings.Join(bounds, " to ") + " after the start of the preceding fault"
		}
	}
	if t.wrongRefusals > 0 {
		detail += fmt.Sprintf("; %s for leases that lived on, which a deposed leader may not know",
			count(t.wrongRefusals, "refusal"))
	}
	if ungranted > 0 {
		detail += fmt.Sprintf("; %s for leases whose grant had not been acknowledged", count(ungranted, "refusal"))
	}
	return Result{Verdict: Valid, Detail: detail, Leases: leases}
}

// tallyLease counts a granted lease, whether it ended early, and its wrongly refused keep-alives.
func (l *leaseChecker) tallyLease(t *leaseTally, x *leaseRecord, puts []*history.Op) {
	t.granted++
	if at, ended := l.earlyEnd(x); ended {
		t.earlyEnds = append(t.earlyEnds, l.timeSinceFault(x, at))
		stoppedRenewing := x.lastAttempt < at && x.lastAttempt < x.renewal.Call+x.ttl/2
		if !x.session && x.revokeAttempt == nil && stoppedRenewing {
			t.leaving++
		}
	} else if l.hasLapsed(x) {
		t.lapsed++
	}
	t.wrongRefusals += l.countWrongRefusals(x, puts)
}

// tallyKey counts the key that put attached to the lease as revoked, expired or remaining. It also records by how much
// the key outlived the lease.
func (l *leaseChecker) tallyKey(t *leaseTally, x *leaseRecord, put *history.Op) {
	d, gone := l.deletions[put.Key]
	expires := max(x.renewal.Return, x.lastAck, l.latestGrantTime(x, put)) + x.ttl
	overdue := l.lastCall - expires
	// The renewals of a session are not recorded, so the time at which it expires is unknown.
	measurable := gone && !x.session && d.at != time.Duration(afterAll)
	stillExists := !gone && l.nextChange(put) > l.ledger.last
	switch revoke := x.revocation; {
	case gone && revoke == nil:
		t.expired++
		if measurable {
			t.outlived = append(t.outlived, d.seen-expires)
		}
	case gone && d.at < revoke.Call:
		t.expired++
	case x.wasRevoked():
		t.revoked++
	case stillExists && !x.session && overdue > 0:
		t.remain = append(t.remain, overdue)
	case revoke != nil: // the revocation was not answered, or may have found the lease gone
		t.ambiguous++
		if measurable {
			t.maxAmbiguous = max(t.maxAmbiguous, d.seen-expires)
		}
	}
}

// earlyEnd reports whether a lease ended while its client still wanted it, and the latest time at which it did. A
// session has also ended once its client considers it ended, whatever the store does.
func (l *leaseChecker) earlyEnd(x *leaseRecord) (at time.Duration, ended bool) {
	wantedUntil := time.Duration(afterAll)
	switch revoke := x.revokeAttempt; {
	case revoke != nil && revoke.Lapsed > 0:
		wantedUntil = revoke.Call
		at = revoke.Call - revoke.Lapsed
		ended = true
	case revoke != nil:
		wantedUntil = revoke.Call
		// A refusal alone is not enough: the revocation may overtake the grant, or be called in time and then wait
		// until the lease has expired.
		calledAfterExpiry := x.firstAck > 0 && max(x.firstAck, x.renewal.Call+x.ttl) <= revoke.Call
		at = revoke.Return
		ended = revoke.NoLease() && calledAfterExpiry
	case x.session: // wanted until it is revoked
	case x.lastAttempt <= x.renewal.Call: // nobody tried to renew it any more
		return 0, false
	case x.renewal.Call+x.ttl > l.loadEnd: // nobody renews leases after the load
		return 0, false
	default: // a client that still wanted it would have tried again, or was waiting
		wantedUntil = max(x.lastAttempt+x.ttl/2, x.pendingUntil)
	}
	refusedWhileWanted := x.refusedAt > x.lastAck && (x.revokeAttempt == nil || x.refusedAt < wantedUntil)
	if refusedWhileWanted && (!ended || x.refusedAt < at) {
		at = x.refusedAt
		ended = true
	}
	for _, put := range x.puts {
		limit := wantedUntil
		if ended {
			limit = at
		}
		if d, gone := l.deletions[put.Key]; gone && d.at < limit {
			at = d.at
			ended = true
		}
	}
	return at, ended
}

// hasLapsed reports whether a lease's last keep-alives were not acknowledged, its time to live ran out during the load,
// and its key was deleted without an acknowledged revocation.
func (l *leaseChecker) hasLapsed(x *leaseRecord) bool {
	isDeleted := func(put *history.Op) bool { _, gone := l.deletions[put.Key]; return gone }
	renewalFailed := x.firstAck > 0 && x.lastAttempt > x.renewal.Call
	ranOut := x.renewal.Call+x.ttl <= l.loadEnd
	return renewalFailed && ranOut && !x.wasRevoked() && slices.ContainsFunc(x.puts, isDeleted)
}

// countWrongRefusals counts the keep-alives that got "lease not found" although a majority had the lease afterwards.
// For a lease without keys, only a later renewal shows that.
func (l *leaseChecker) countWrongRefusals(x *leaseRecord, puts []*history.Op) (n int) {
	for _, at := range x.refusals {
		alive := func(put *history.Op) bool { return l.aliveAfter(x, put, at) }
		shownByKey := x.lastAck > at && slices.ContainsFunc(puts, alive)
		shownByRenewal := len(puts) == 0 && x.renewal.Call > at
		if shownByKey || shownByRenewal {
			n++
		}
	}
	return n
}

// timeSinceFault returns the time from the start of the preceding fault to at, the end of the lease, or 0 if no fault
// preceded it. A fault that began after the time to live had run out did not end the lease, and is ignored.
func (l *leaseChecker) timeSinceFault(x *leaseRecord, at time.Duration) (shortest time.Duration) {
	latest := at
	if !x.session { // a session's renewals are not recorded
		latest = min(at, x.renewal.Call+x.ttl)
	}
	for _, f := range l.faults {
		if f.From <= latest && (shortest == 0 || at-f.From < shortest) {
			shortest = at - f.From
		}
	}
	return shortest
}
