package check

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// leaseTally holds the measurements of leases that violate no guarantee.
type leaseTally struct {
	denied                 int             // keep-alives that were refused though their lease lived on
	leaving                int             // of the early ones, see Leases
	granted                int             // leases
	ended, revoked, either int             // keys; either: the revocation was not answered
	outlived, remain       []time.Duration // by how much keys outlived their leases: those that expired, and those still there
	unsure                 time.Duration   // the same of those counted in either, at the longest
	early                  []time.Duration // how long after a fault leases ended that their clients wanted to keep
}

// result returns the verdict. unmade counts refusals for leases whose grant had not been acknowledged.
func (t leaseTally) result(unmade int) Result {
	ms := func(d time.Duration) float64 { return float64(d.Microseconds()) / 1e3 }
	outlived, remain, early := t.outlived, t.remain, t.early
	d := fmt.Sprintf("%s, none ended within its time to live; of their keys, %d were revoked and %d expired",
		count(t.granted, "lease"), t.revoked, t.ended)
	kept := &Leases{Kept: t.granted, Ended: len(early), Leaving: t.leaving, Denied: t.denied}
	if len(outlived) > 0 {
		slices.Sort(outlived)
		longest := max(0, outlived[len(outlived)-1])
		kept.Outlived = ms(longest)
		d += fmt.Sprintf(", which outlived their time to live by %s (median) and at most %s", formatDuration(max(0, outlived[len(outlived)/2])), formatDuration(longest))
	}
	if len(remain) > 0 {
		kept.Remain, kept.Overdue = len(remain), ms(slices.Max(remain))
		kept.Outlived = max(kept.Outlived, kept.Overdue)
		d += fmt.Sprintf("; %d had outlived it by up to %s at the last answer", len(remain), formatDuration(slices.Max(remain)))
	}
	if t.ended+t.revoked+t.either == 0 {
		r := nothingToJudge("no lease with a key ended")
		if kept.Remain > 0 {
			r.Leases = kept
		}
		return r
	}
	if t.either > 0 {
		d += fmt.Sprintf("; %d more may have been revoked or have expired", t.either)
	}
	if ms(t.unsure) > kept.Outlived {
		kept.Outlived, d = ms(t.unsure), d+", up to "+formatDuration(t.unsure)+" after their time to live"
	}
	if len(early) > 0 {
		d += fmt.Sprintf("; %s ended although the client lived", count(len(early), "session"))
		if first, last := slices.Min(early), slices.Max(early); first > 0 {
			kept.First, kept.Last = ms(first), ms(last)
			d += ", " + strings.Join(slices.Compact([]string{formatDuration(first), formatDuration(last)}), " to ") + " after the start of the preceding fault"
		}
	}
	if t.denied > 0 {
		d += fmt.Sprintf("; %s for leases that lived on, which a deposed leader may not know", count(t.denied, "refusal"))
	}
	if unmade > 0 {
		d += fmt.Sprintf("; %s for leases whose grant had not been acknowledged", count(unmade, "refusal"))
	}
	return Result{Verdict: Valid, Detail: d, Leases: kept}
}

// tallyLease counts a granted lease, whether it ended early, and its wrongly refused keep-alives.
func (l *leaseChecker) tallyLease(t *leaseTally, x *leaseRecord, puts []*history.Op) {
	t.granted++
	if at, ended := l.earlyEnd(x); ended {
		t.early = append(t.early, l.timeSinceFault(x, at))
		stoppedRenewing := x.wanted < at && x.wanted < x.renewed.Call+x.ttl/2
		if !x.session && x.left == nil && stoppedRenewing {
			t.leaving++
		}
	}
	t.denied += l.countWrongRefusals(x, puts)
}

// tallyKey counts the key that put attached to the lease as revoked, expired or remaining. It also records by how much
// the key outlived the lease.
func (l *leaseChecker) tallyKey(t *leaseTally, x *leaseRecord, put *history.Op) {
	d, gone := l.gone[put.Key]
	expires := max(x.renewed.Return, x.acked, l.latestGrantTime(x, put)) + x.ttl
	overdue := l.last - expires
	// The renewals of a session are not recorded, so the time at which it expires is unknown.
	measurable := gone && !x.session && d.at != time.Duration(afterAll)
	stillExists := !gone && l.nextChange(put) > l.account.last
	switch revoke := x.revoked; {
	case gone && revoke == nil:
		t.ended++
		if measurable {
			t.outlived = append(t.outlived, d.seen-expires)
		}
	case gone && d.at < revoke.Call:
		t.ended++
	case revoke != nil && revoke.Outcome == history.OK && revoke.Lapsed == 0:
		t.revoked++
	case stillExists && !x.session && overdue > 0:
		t.remain = append(t.remain, overdue)
	case revoke != nil: // the revocation was not answered, or may have found the lease gone
		t.either++
		if measurable {
			t.unsure = max(t.unsure, d.seen-expires)
		}
	}
}

// earlyEnd reports whether a lease ended while its client still wanted it, and the latest time at which it did. A
// session has also ended once its client considers it ended, whatever the store does.
func (l *leaseChecker) earlyEnd(x *leaseRecord) (at time.Duration, ended bool) {
	left := time.Duration(afterAll)
	switch o := x.left; {
	case o != nil && o.Lapsed > 0:
		at, ended, left = o.Call-o.Lapsed, true, o.Call
	case o != nil: // a revocation may overtake the grant, or be called in time and wait until the lease has expired
		at, ended, left = o.Return, o.NoLease() && x.made > 0 && max(x.made, x.renewed.Call+x.ttl) <= o.Call, o.Call
	case !x.session && x.wanted <= x.renewed.Call: // nobody tried to renew it any more
		return 0, false
	case !x.session && x.renewed.Call+x.ttl > l.loadEnd: // nor did anybody once the load had ended
		return 0, false
	case !x.session:
		left = max(x.wanted+x.ttl/2, x.waited) // a client that still wanted it would have tried again, or was waiting
	}
	if x.refused > x.acked && (x.left == nil || x.refused < left) && (!ended || x.refused < at) {
		at, ended = x.refused, true
	}
	for _, put := range x.keys {
		if d, gone := l.gone[put.Key]; gone && ((ended && d.at < at) || (!ended && d.at < left)) {
			at, ended = d.at, true
		}
	}
	return at, ended
}

// countWrongRefusals counts the keep-alives that got "lease not found" although a majority had the lease afterwards.
// For a lease without keys, only a later renewal shows that.
func (l *leaseChecker) countWrongRefusals(x *leaseRecord, puts []*history.Op) (n int) {
	for _, at := range x.missed {
		lived := func(put *history.Op) bool { return l.aliveAfter(x, put, at) }
		if (x.acked > at && slices.ContainsFunc(puts, lived)) || (len(puts) == 0 && x.renewed.Call > at) {
			n++
		}
	}
	return n
}

// timeSinceFault returns the time from the start of the preceding fault to at, the end of the lease, or 0 if no fault
// preceded it. A fault that began after the time to live had run out did not end the lease, and is ignored.
func (l *leaseChecker) timeSinceFault(x *leaseRecord, at time.Duration) (least time.Duration) {
	latest := at
	if !x.session { // whose renewals are not on record
		latest = min(at, x.renewed.Call+x.ttl)
	}
	for _, f := range l.faults {
		if f.injected <= latest && (least == 0 || at-f.injected < least) {
			least = at - f.injected
		}
	}
	return least
}
