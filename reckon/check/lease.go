package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Lease judges leases by what etcd promises of them (etcd.io, "Lease API"; Gray & Cheriton, Leases,
// SOSP 1989), and by the deletions that watch streams got, or the store's own account has:
//
//   - one that is kept alive is not lost: no key goes before the time to live has passed since the
//     call of the last keep-alive that was acknowledged, and no client is told that it is gone (see denied);
//   - one that expired goes with its keys within a bound, which counts from its last renewal, or from the
//     last change of leader if that was later (see tenures);
//   - one that was revoked is gone by the revision at which that was acknowledged, also by the store's
//     own account of its changes.
//
// A key went at the latest when a stream had its deletion, or anybody an answer of that revision: a stream may
// have been cut off. It measures how long leases outlive their time to live, and counts sessions that ended although
// their client lived, or went on renewing them: that is no fault of a store that they could not reach. It is Unknown
// where no lease ended.
func Lease(h *history.History, election time.Duration) Result { return LeaseOf(inMemory{h}, election) }

// LeaseOf is Lease for a recording that need not be in memory.
func LeaseOf(in Recording, election time.Duration) Result {
	l := leases{in: in, election: election, by: map[int64]*leased{}, gone: map[string]deletion{}, changed: map[string][]int64{}}
	l.account, l.tenures, l.faults = readLedger(in), tenuresOf(in), faultsOf(withoutSkipped(in.Events()))
	l.collect()
	l.count()
	r := l.judge()
	if err := in.Err(); err != nil {
		r = Result{Detail: err.Error()}
	}
	return r.named("lease")
}

type leases struct {
	in       Recording
	election time.Duration
	by       map[int64]*leased
	order    []*leased
	gone     map[string]deletion // by key
	account  ledger
	changed  map[string][]int64 // by key with a lease: the revisions of its changes in the account
	tenures  tenures
	faults   []fault
	granted  []time.Duration // when leases were, and when those ended that are known to have; both in order
	ended    []time.Duration
	last     time.Duration // when the last operation was called that the store answered
	unmade   int           // refusals for leases whose grant had not been acknowledged
}

// A deletion is that of a key.
type deletion struct {
	at       time.Duration // at the latest; after all else where nobody saw it
	revision int64
}

// leased is what the record has of a lease.
type leased struct {
	id      int64
	begun   time.Duration // when it was first asked for
	keys    []*history.Op // writes that it was given
	renewed *history.Op   // the grant or acknowledged keep-alive that makes it last longest
	made    time.Duration // when a grant or a renewal was first acknowledged
	acked   time.Duration // when a renewal was last acknowledged
	latest  time.Duration // until when a renewal may have reached the store
	ttl     time.Duration
	revoked *history.Op   // nil where nobody tried
	wanted  time.Duration // when somebody last tried to renew it
	session bool          // its client keeps it alive by itself
	left    *history.Op   // a revocation, whatever came of it: from then on nobody renews the lease
	refused time.Duration // when a keep-alive that was called after acked first found it gone; 0: none did
	denials []denial
}

func (l *leases) collect() {
	var f finals
	for _, o := range l.in.Ops() {
		f.see(o, l.account.member)
		if o.Outcome == history.OK {
			l.last = max(l.last, o.Call)
		}
		if x := l.by[o.Lease]; o.NoLease() && (x == nil || x.made == 0 || x.made > o.Call) {
			l.unmade++
		}
		if o.Lease != 0 && o.Outcome != history.Failed {
			l.take(o)
		}
		if x := l.by[o.Lease]; x != nil && o.Verb == history.KeepAlive {
			x.wanted = max(x.wanted, o.Call)
			if o.NoLease() && x.acked > 0 && x.acked < o.Call && x.refused < x.acked {
				x.refused = o.Return
			}
			if last := x.renewed; o.NoLease() && last != nil && last.Verb == history.KeepAlive &&
				last.Client == o.Client && last.Return < o.Call {
				x.denials = append(x.denials, denial{last, o})
			}
		} else if x != nil && o.Verb == history.Revoke {
			x.left = o
		}
	}
	l.account.judge(l.in.Events(), f)
	for n := range l.in.Notices() {
		for _, c := range n.Changes {
			if d, known := l.gone[c.Key]; c.Deleted && (!known || n.At < d.at) {
				l.gone[c.Key] = deletion{n.At, c.Revision}
			}
		}
	}
	for c := range l.account.of(l.in) {
		all, leased := l.changed[c.Key]
		if !leased {
			continue
		}
		l.changed[c.Key] = append(all, c.Revision)
		if _, known := l.gone[c.Key]; c.Deleted && !known { // a stream does not get what was compacted meanwhile
			l.gone[c.Key] = deletion{time.Duration(after), c.Revision}
		}
	}
	l.answered()
}

// answered has deletions be no later than the first answer of their revision or a newer one.
func (l *leases) answered() {
	var revisions []int64
	for _, d := range l.gone {
		revisions = append(revisions, d.revision)
	}
	slices.Sort(revisions)
	first := make([]time.Duration, len(revisions)) // an answer that has this revision, and not the next
	for i := range first {
		first[i] = time.Duration(after)
	}
	for _, o := range l.in.Ops() {
		if o.Outcome != history.OK {
			continue
		}
		if n, _ := slices.BinarySearch(revisions, o.Store+1); n > 0 {
			first[n-1] = min(first[n-1], o.Return)
		}
	}
	for i := len(first) - 2; i >= 0; i-- {
		first[i] = min(first[i], first[i+1])
	}
	for key, d := range l.gone {
		n, _ := slices.BinarySearch(revisions, d.revision)
		d.at = min(d.at, first[n])
		l.gone[key] = d
	}
}

// take takes in what was done with a lease.
func (l *leases) take(o *history.Op) {
	x := l.by[o.Lease]
	if x == nil {
		x = &leased{id: o.Lease, begun: o.Call}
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
		x.session = x.session || o.Verb == history.Grant && o.Key != ""
		x.ttl, x.latest = max(x.ttl, time.Duration(o.TTL)*time.Second), max(x.latest, l.reached(o))
		if o.Outcome == history.OK {
			x.made, x.acked = cmp.Or(x.made, o.Return), max(x.acked, o.Return)
		}
		if (o.Outcome == history.OK || o.Verb == history.Grant) && (x.renewed == nil || o.Call > x.renewed.Call) {
			x.renewed = o
		}
	}
}

// reached returns when, at the latest, the operation reached the store. One that was not answered may
// have waited in a link that a fault had cut, and was sent again once that was healed: TCP waits twice as
// long each time.
func (l *leases) reached(o *history.Op) time.Duration {
	if o.Outcome == history.OK {
		return o.Return
	}
	at := o.Return
	for _, f := range l.faults {
		if f.struck <= o.Return && f.healed >= o.Call {
			at = max(at, f.healed+f.healed-o.Call)
		}
	}
	return at
}

// A fault is from when to when a strike was in effect.
type fault struct{ struck, healed time.Duration }

func faultsOf(events []history.Event) (all []fault) {
	struck := map[int]time.Duration{}
	for _, e := range events {
		n, _ := e.Strike()
		switch e.Kind {
		case history.Struck:
			struck[n] = e.At - e.Injection().Took
		case history.Healed:
			all = append(all, fault{struck[n], e.At})
		}
	}
	return all
}

// count notes when leases began and ended.
func (l *leases) count() {
	for _, x := range l.order {
		l.granted = append(l.granted, x.begun)
		ended := time.Duration(after)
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

func (l *leases) judge() Result {
	var outlived, remain, early []time.Duration
	granted, ended, revoked, either := 0, 0, 0, 0 // leases, and then keys
	for _, x := range l.order {
		puts := l.written(x)
		if x.renewed == nil || x.renewed.Outcome != history.OK && len(puts) == 0 { // nothing shows that it was granted
			continue
		}
		granted++
		if at, ended := l.early(x); ended {
			early = append(early, l.since(at))
		}
		for _, put := range puts {
			if r := l.denied(x, put); r != nil {
				return *r
			}
			d, gone := l.gone[put.Key]
			overdue := l.last - max(x.renewed.Return, x.acked) - x.ttl
			remains := !gone && !x.session && l.next(put) > l.account.last && overdue > 0
			switch {
			case x.revoked != nil:
				if r := l.revocation(x, put, d, gone); r != nil {
					return *r
				}
				switch {
				case gone && d.at < x.revoked.Call:
					ended++
				case x.revoked.Outcome == history.OK && x.revoked.Lapsed == 0:
					revoked++
				case remains:
					remain = append(remain, overdue)
				default: // the revocation was not answered, or may have found the lease gone
					either++
				}
			case gone && d.at < x.renewed.Call+x.ttl:
				return *violation(fmt.Sprintf("key %s went %s after lease %x had been renewed for %v: it was deleted at revision %d, and nobody revoked the lease",
					put.Key, human(d.at-x.renewed.Call), x.id, x.ttl, d.revision), *put, *x.renewed)
			case gone && (x.session || d.at == time.Duration(after)):
				ended++
			case gone:
				outlived = append(outlived, d.at-max(x.renewed.Return, x.acked)-x.ttl)
				ended++
			case remains:
				remain = append(remain, overdue)
			}
			if o := l.outlived(x, put); !x.session && o != nil {
				return *violation(fmt.Sprintf("lease %x was renewed last for %v, and by revision %d its key %s was still there %s later, when %s was called",
					x.id, x.ttl, o.Store, put.Key, human(o.Call-x.latest), names(o)), *put, *x.renewed, *o)
			}
		}
	}
	d := fmt.Sprintf("%s, none ended within its time to live; of their keys, %d were revoked and %d expired", count(granted, "lease"), revoked, ended)
	kept := &Leases{Kept: granted, Ended: len(early)}
	if len(outlived) > 0 {
		slices.Sort(outlived)
		longest := max(0, outlived[len(outlived)-1])
		kept.Outlived = float64(longest.Milliseconds())
		d += fmt.Sprintf(", which outlived their time to live by %s (median) and at most %s", human(max(0, outlived[len(outlived)/2])), human(longest))
	}
	if len(remain) > 0 {
		kept.Remain, kept.Outlived = len(remain), max(kept.Outlived, float64(slices.Max(remain).Milliseconds()))
		d += fmt.Sprintf("; %d had outlived it by up to %s in the end", len(remain), human(slices.Max(remain)))
	}
	if ended+revoked+either == 0 {
		r := unseen("no lease with a key ended")
		if kept.Remain > 0 {
			r.Leases = kept
		}
		return r
	}
	if either > 0 {
		d += fmt.Sprintf("; %d more may have been revoked or have expired", either)
	}
	if len(early) > 0 {
		d += fmt.Sprintf("; %s ended although the client lived", count(len(early), "session"))
		if first, last := slices.Min(early), slices.Max(early); first > 0 {
			kept.First, kept.Last = float64(first.Milliseconds()), float64(last.Milliseconds())
			d += ", " + strings.Join(slices.Compact([]string{human(first), human(last)}), " to ") + " after the start of the preceding fault"
		}
	}
	if l.unmade > 0 {
		d += fmt.Sprintf("; %s for leases whose grant had not been acknowledged", count(l.unmade, "refusal"))
	}
	return Result{Verdict: Valid, Detail: d, Leases: kept}
}

// written returns the writes with the lease that took effect: those that were not answered as well, at the revision
// at which the account has them.
func (l *leases) written(x *leased) (puts []*history.Op) {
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

// early returns when, at the latest, a lease ended that its client had not left and that was not to expire. A session
// has also ended once its client takes it for ended, whatever the store does.
func (l *leases) early(x *leased) (at time.Duration, ended bool) {
	left := time.Duration(after)
	switch o := x.left; {
	case o != nil && o.Lapsed > 0:
		at, ended, left = o.Call-o.Lapsed, true, o.Call
	case o != nil: // a revocation may overtake the grant, or be called in time and wait until the lease has expired
		at, ended, left = o.Return, o.NoLease() && x.made > 0 && max(x.made, x.renewed.Call+x.ttl) <= o.Call, o.Call
	case !x.session && x.wanted <= x.renewed.Call: // nobody tried to renew it any more
		return 0, false
	case !x.session:
		left = x.wanted + x.ttl/2 // a client that still wanted it would have tried again by then
	}
	if x.refused > x.acked && (x.left == nil || x.refused < left) && (!ended || x.refused < at) {
		at, ended = x.refused, true
	}
	for _, put := range x.keys {
		if d, gone := l.gone[put.Key]; gone && d.at < left && (!ended || d.at < at) {
			at, ended = d.at, true
		}
	}
	return at, ended
}

// since returns how long before the instant the last fault began; 0 where none had.
func (l *leases) since(at time.Duration) (least time.Duration) {
	for _, f := range l.faults {
		if f.struck <= at && (least == 0 || at-f.struck < least) {
			least = at - f.struck
		}
	}
	return least
}

// revocation judges a lease that somebody revoked, or tried to.
func (l *leases) revocation(x *leased, put *history.Op, d deletion, gone bool) *Result {
	r := x.revoked
	switch {
	case gone && d.at < r.Call && r.Outcome == history.OK && r.Lapsed == 0 && d.revision == r.Store:
		return clocksDisagree(fmt.Sprintf("key %s went %s before its lease %x was revoked, at the revision of that", put.Key, human(r.Call-d.at), x.id))
	case gone && d.at < r.Call && d.at < x.renewed.Call+x.ttl:
		return violation(fmt.Sprintf("key %s went %s before its lease %x was revoked, and within its time to live", put.Key, human(r.Call-d.at), x.id), *put, *x.renewed, *r)
	case r.Outcome != history.OK || put.Return > r.Call:
	case l.outlasts(put, r.Store):
		return violation(fmt.Sprintf("lease %x was revoked at revision %d, but by the store's own account its key %s was still there", x.id, r.Store, put.Key), *put, *r)
	case gone && r.Store != 0 && d.revision > r.Store:
		return violation(fmt.Sprintf("lease %x was revoked at revision %d, but its key %s went at revision %d", x.id, r.Store, put.Key, d.revision), *put, *r)
	}
	return nil
}

// outlasts reports whether the account has the key unchanged from when it was written up to the
// revision.
func (l *leases) outlasts(put *history.Op, revision int64) bool {
	if put.Revision == 0 || revision < put.Revision || !l.account.covers(put.Revision) || !l.account.covers(revision) {
		return false
	}
	return !slices.ContainsFunc(l.changed[put.Key], func(at int64) bool { return at > put.Revision && at <= revision })
}

// slack is how late a healthy store may be: it looks for expired leases twice a second, proposes a
// revocation again after three, and new leaders take an election.
func (l *leases) slack() time.Duration { return 5*time.Second + 3*l.election }

// revokedPerSecond is how many leases a second etcd at least revokes of those that expire at once. A new leader
// puts off what exceeds it (lease/lessor.go, Promote).
const revokedPerSecond = 750

// outlived returns an operation that was carried out before the key went, though it was called after
// the lease must have ended; nil where there is none.
func (l *leases) outlived(x *leased, put *history.Op) *history.Op {
	next := l.next(put)
	if next == 0 {
		return nil
	}
	for i := range l.tenures {
		t := &l.tenures[i]
		since := max(x.latest, t.from)
		if t.to <= since {
			continue
		}
		crowd := time.Duration(l.alive(since)) * time.Second / revokedPerSecond
		if o := t.last(next); o != nil && o.Call > since+x.ttl+crowd+l.slack() {
			return o
		}
	}
	return nil
}

// next returns the revision of the change of the key that followed the write, or, where none did, one
// that the store did not reach; 0 where the record does not say.
func (l *leases) next(put *history.Op) int64 {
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

// alive returns how many leases there may have been at the time: those that had been granted, and are
// not known to have ended.
func (l *leases) alive(at time.Duration) int {
	granted, _ := slices.BinarySearch(l.granted, at)
	ended, _ := slices.BinarySearch(l.ended, at)
	return granted - ended
}
