package check

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// leasing is a run in which leases of 4 s with a key each are granted at once and never renewed. Its
// operations and events are those that every recorded run has.
type leasing struct {
	leases int
	went   time.Duration // of the keys, from the grant
	leader time.Duration // a new one led then; 0: none did
	busy   [2]time.Duration
}

func (l leasing) history() *history.History {
	const end = 60 * time.Second
	h := &history.History{Events: []history.Event{history.NewLeads("n1", 2), history.NewPhase("load")}}
	revision := int64(1)
	process := 0
	do := func(at time.Duration, o history.Op) {
		process++
		o.Client = "c1"
		o.Process = process
		o.Call = at
		o.Return = at + time.Millisecond
		o.Outcome = history.OK
		if o.Kind == history.Write && o.Verb == history.Data {
			revision++
			o.Revision = revision
			h.Changes = append(h.Changes, history.Change{Revision: revision, Key: o.Key, Value: o.Value, Version: 1, Created: revision})
		}
		o.Store = revision
		h.Ops = append(h.Ops, o)
	}
	key := func(n int) string { return fmt.Sprintf("lease/%d", n) }
	for n := range l.leases {
		do(time.Millisecond, history.Op{Kind: history.Write, Verb: history.Grant, Lease: int64(n + 1), TTL: 4})
		do(2*time.Millisecond, history.Op{Kind: history.Write, Key: key(n), Value: key(n), Lease: int64(n + 1)})
	}
	for at := 100 * time.Millisecond; at < end; at += 100 * time.Millisecond {
		if l.went != 0 && at-100*time.Millisecond < l.went && at >= l.went {
			for n := range l.leases {
				revision++
				c := history.Change{Revision: revision, Key: key(n), Deleted: true}
				h.Changes = append(h.Changes, c)
				h.Notices = append(h.Notices, history.Notice{Kind: history.WatchEvents, Stream: "c1/0", At: l.went, Changes: []history.Change{c}})
			}
		}
		if at < l.busy[0] || at >= l.busy[1] {
			do(at, history.Op{Kind: history.Write, Key: "load", Value: fmt.Sprint(at)})
		}
	}
	if l.leader != 0 {
		h.Events = append(h.Events, history.NewLeads("n2", 3).When(l.leader))
	}
	h.Notices = append(h.Notices, history.Notice{Kind: history.WatchClosed, Stream: "c1/0", At: end})
	h.Events = append(h.Events, history.NewSettled("n1").When(end), history.NewCollected("", len(h.Changes), revision).When(end), history.NewPhase("done").When(end))
	slices.SortStableFunc(h.Events, func(a, b history.Event) int { return int(a.At - b.At) })
	return h
}

// A lease ends in time, whatever events every run has at its end.
func TestLeaseEnds(t *testing.T) {
	for _, c := range []struct {
		name string
		run  leasing
		want Verdict
	}{
		{"in time", leasing{leases: 20, went: 4500 * time.Millisecond}, Valid},
		{"58 s late", leasing{leases: 20, went: 58 * time.Second}, Invalid},
		{"never", leasing{leases: 20}, Invalid},
		{"before its time", leasing{leases: 1, went: 3 * time.Second}, Invalid},
		{"in time after a change of leader", leasing{leases: 20, leader: 3 * time.Second, went: 8500 * time.Millisecond}, Valid},
		{"late after a change of leader", leasing{leases: 20, leader: 3 * time.Second, went: 20 * time.Second}, Invalid},
		{"so many that a new leader spreads their ends", leasing{leases: 6000, leader: 3 * time.Second, went: 22 * time.Second}, Valid},
		{"so many, and later than that", leasing{leases: 6000, leader: 3 * time.Second, went: 27 * time.Second}, Invalid},
		{"when the store served again", leasing{leases: 20, busy: [2]time.Duration{2 * time.Second, 30 * time.Second}, went: 30 * time.Second}, Valid},
	} {
		if r := Lease(c.run.history(), time.Second); r.Verdict != c.want {
			t.Errorf("%s: %v, want %v", c.name, r, c.want)
		}
	}
}

// A revocation may wait in the log for a long time. Reads pass it meanwhile, but later entries do not.
func TestOnlyTheLogProvesALeaseOverdue(t *testing.T) {
	const late = 20 * time.Second
	for _, tc := range []struct {
		op   history.Op
		want Verdict
	}{
		{history.Op{Kind: history.Read, Key: "other"}, Unknown},
		{history.Op{Kind: history.Write, Txn: &history.Txn{}}, Unknown},
		{history.Op{Kind: history.Write, Verb: history.KeepAlive, Lease: 7}, Valid},
		{history.Op{Kind: history.Write, Key: "other"}, Invalid},
		{history.Op{Kind: history.Write, Verb: history.Grant, Lease: 7, TTL: 4}, Invalid},
		{history.Op{Kind: history.Write, Verb: history.Revoke, Lease: 7}, Invalid},
	} {
		h := leasing{leases: 1, busy: [2]time.Duration{0, 30 * time.Second}, went: 30 * time.Second}.history()
		o := tc.op
		o.Client = "c2"
		o.Outcome = history.OK
		o.Store = 2
		o.Call = late
		o.Return = late + time.Millisecond
		h.Ops = append(h.Ops, o)
		if r := Lease(h, time.Second); r.Verdict != tc.want {
			t.Errorf("%+v: got %v, want %v", tc.op, r, tc.want)
		}
		h.Ops = append(h.Ops, history.Op{Client: "c3", Kind: history.Write, Key: "waits", Call: time.Second, Return: late})
		want := tc.want
		if want == Unknown {
			want = Valid
		}
		if r := Lease(h, time.Second); r.Verdict != want {
			t.Errorf("%+v behind a backlog: got %v, want %v", tc.op, r, want)
		}
	}
}

// A session whose key goes before its client leaves has ended although the client lived. That is no violation once
// its time to live has passed, and is counted from the fault that came before.
func TestSessionsThatEnd(t *testing.T) {
	const gone = "through n1: etcdserver: requested lease not found"
	for _, c := range []struct {
		name    string
		went    time.Duration
		refused string        // why the revocation failed; "": it did not
		lapsed  time.Duration // before that
		want    Verdict
		counted string // in the detail; "" for none
	}{
		{"9 s after the fault", 14 * time.Second, gone, 0, Valid, "1 session ended although the client lived, 9 s after"},
		{"before a stream that hung said so", 41 * time.Second, gone, 0, Valid, "lived, 35 s after"},
		{"with the client", 40*time.Second + time.Millisecond, "", 0, Valid, ""},
		{"for its client, not for the store", 40*time.Second + time.Millisecond, "", 32 * time.Second, Valid, "lived, 3 s after"},
		{"after a client that could not say that it left", 44 * time.Second, "raft proposal dropped", 0, Valid, ""},
		{"within its time to live", 3 * time.Second, gone, 0, Invalid, ""},
	} {
		h := leasing{leases: 1, went: c.went}.history()
		h.Ops[0].Key = "lease/0"
		revoke := history.Op{Client: "c1", Process: 1_000_000, Kind: history.Write, Verb: history.Revoke, Lease: 1, Call: 40 * time.Second, Return: 40*time.Second + 2*time.Millisecond, Outcome: history.OK, Via: "n1"}
		if revoke.Error, revoke.Lapsed = c.refused, c.lapsed; c.refused != "" {
			revoke.Outcome = history.Failed
		}
		h.Ops = append(h.Ops, revoke)
		h.Events = append(h.Events, history.NewInjected(history.Injection{Fault: "pause"}).When(5*time.Second), history.NewHealed(0, "pause").When(20*time.Second))
		slices.SortStableFunc(h.Events, func(a, b history.Event) int { return int(a.At - b.At) })
		r := Lease(h, time.Second)
		assert.Equal(t, c.want, r.Verdict, c.name)
		assert.Equal(t, c.counted != "", strings.Contains(r.Detail, "although the client lived"), c.name)
		assert.Contains(t, r.Detail, c.counted, c.name)
		if strings.Contains(r.Detail, "outlived their time") { // a session's renewals are not recorded
			t.Errorf("%s: got %q, want no time by which the key outlived its session", c.name, r.Detail)
		}
		if expired := c.went < revoke.Call || c.refused != ""; r.Verdict == Valid && strings.Contains(r.Detail, "0 were revoked and 1 expired") != expired {
			t.Errorf("%s: %s; want it counted as expired: %v", c.name, r.Detail, expired)
		}
	}
}

// timedOut has the operation time out, although it took effect.
func timedOut(o *history.Op) {
	o.Outcome = history.Unknown
	o.Revision = 0
	o.Store = 0
}

// When a key went does not depend on a stream that was cut off, or that compaction spared the deletion; and a lease is
// held to its time to live whichever of its operations were not answered.
func TestLeasesSeenBadly(t *testing.T) {
	for name, spoil := range map[string]func(h *history.History){
		"the stream was cut off":     func(h *history.History) { h.Notices[0].At = 30 * time.Second },
		"the stream never got it":    func(h *history.History) { h.Notices = h.Notices[1:] },
		"the grant was not answered": func(h *history.History) { timedOut(&h.Ops[0]) },
		"the write was not answered": func(h *history.History) { timedOut(&h.Ops[1]) },
		"a revocation was not answered": func(h *history.History) {
			h.Ops = append(h.Ops, onLease(history.Revoke, 3500, history.Unknown))
		},
	} {
		for went, want := range map[time.Duration]Verdict{
			3 * time.Second: Invalid, 4500 * time.Millisecond: Valid, 25 * time.Second: Invalid,
		} {
			h := leasing{leases: 1, went: went}.history()
			spoil(h)
			r := Lease(h, time.Second)
			if r.Verdict != want {
				t.Errorf("%s, and the key went after %v: %v; want %v", name, went, r, want)
			}
			if want == Valid && strings.Contains(name, "stream") {
				assert.Contains(t, r.Detail, "at most 398 ms",
					"%s: %v; it was last seen 398 ms after its time to live", name, r)
			}
		}
	}
}

// onLease returns an operation on the first lease that was called after so many milliseconds.
func onLease(verb history.Verb, ms int, outcome history.Outcome) history.Op {
	at := time.Duration(ms) * time.Millisecond
	return history.Op{
		Client: "c1", Process: 1_000_000 + ms, Kind: history.Write, Verb: verb, Lease: 1,
		Call: at, Return: at + time.Millisecond, Outcome: outcome,
	}
}

// A revocation counts by the store's account where compaction spared the stream the deletion.
func TestRevokedUnseen(t *testing.T) {
	for before, want := range map[int64]Verdict{0: Valid, 1: Invalid} {
		h := leasing{leases: 1, went: 2 * time.Second}.history()
		revoke := onLease(history.Revoke, 1999, history.OK)
		revoke.Store = h.Notices[0].Changes[0].Revision - before
		h.Ops = append(h.Ops, revoke)
		h.Notices = h.Notices[1:]
		if r := Lease(h, time.Second); r.Verdict != want {
			t.Errorf("revoked %d revisions before the key went: %v; want %v", before, r, want)
		}
	}
}

// A lease is counted that ended while its client went on renewing it, and no other.
func TestLeasesThatWereWanted(t *testing.T) {
	for _, c := range []struct {
		name    string
		renewed []int // in vain, after so many milliseconds
		ended   int
	}{
		{"left to expire", nil, 0},
		{"renewed to its end", []int{1300, 2600, 3900}, 1},
		{"left after one renewal in vain", []int{1300}, 0},
		{"it lasted as long as its last renewal asked for", []int{300}, 0},
	} {
		h := leasing{leases: 1, went: 4500 * time.Millisecond}.history()
		for _, ms := range c.renewed {
			h.Ops = append(h.Ops, onLease(history.KeepAlive, ms, history.Unknown))
		}
		r := Lease(h, time.Second)
		said := strings.Contains(r.Detail, "ended although the client lived")
		assert.Equal(t, Valid, r.Verdict, c.name)
		assert.Equal(t, c.ended, r.Leases.Ended, c.name)
		assert.Equal(t, c.ended > 0, said, c.name)
		assert.NotContains(t, r.Detail, "none lost", c.name)
	}
}

// A lease that expires while its last renewal hangs is counted, though its client is never told.
func TestLeaseExpiresUnderARenewal(t *testing.T) {
	for timeout, want := range map[time.Duration]int{2 * time.Second: 0, 5 * time.Second: 1} {
		h := leasing{leases: 1, went: 4500 * time.Millisecond}.history()
		renewal := onLease(history.KeepAlive, 1300, history.Unknown)
		renewal.Return = renewal.Call + timeout
		h.Ops = append(h.Ops, renewal)
		r := Lease(h, time.Second)
		assert.Equal(t, Valid, r.Verdict, "a renewal that hangs for %v: %v", timeout, r)
		assert.Equal(t, want, r.Leases.Ended, "a renewal that hangs for %v: %v", timeout, r)
		assert.Equal(t, want, r.Leases.Leaving, "a renewal that hangs for %v: %v", timeout, r)
	}
}

// What a client is told of a lease without a key: lease 1, which has one, only lets the check come to a verdict.
func TestLeasesThatWereRefused(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		verb           history.Verb
		called, failed time.Duration
		ended          int
	}{
		"a renewal after its time to live":     {history.KeepAlive, 5 * time.Second, 6 * time.Second, 1},
		"a renewal that overtook the grant":    {history.KeepAlive, 5 * ms, 8 * ms, 0},
		"a revocation after its time to live":  {history.Revoke, 5 * time.Second, 6 * time.Second, 1},
		"a revocation that overtook the grant": {history.Revoke, 5 * ms, 8 * ms, 0},
		"a revocation that waited beyond that": {history.Revoke, 3 * time.Second, 6 * time.Second, 0},
	} {
		h := leasing{leases: 1, went: 4500 * ms}.history()
		h.Ops = append(h.Ops,
			history.Op{Client: "c1", Kind: history.Write, Verb: history.Grant, Lease: 9, TTL: 4, Return: 10 * ms, Outcome: history.OK},
			history.Op{Client: "c1", Kind: history.Write, Verb: c.verb, Lease: 9, Call: c.called, Return: c.failed,
				Outcome: history.Failed, Error: "etcdserver: requested lease not found"})
		r := Lease(h, time.Second)
		assert.Equal(t, Valid, r.Verdict, "%s: %v", name, r)
		assert.Equal(t, c.ended, r.Leases.Ended, "%s: %v", name, r)
	}
}

// A key that is still there in the end has outlived its lease, too.
func TestKeysThatRemain(t *testing.T) {
	h := leasing{leases: 1, went: 4500 * time.Millisecond}.history()
	last := h.Changes[len(h.Changes)-1].Revision + 1
	h.Changes = append(h.Changes, history.Change{Revision: last, Key: "late", Value: "late", Version: 1, Created: last})
	for i, o := range []history.Op{
		{Verb: history.Grant, Lease: 9, TTL: 4, Call: 61 * time.Second},
		{Key: "late", Value: "late", Lease: 9, Revision: last, Store: last, Call: 62 * time.Second},
		{Verb: history.Revoke, Lease: 9, Call: 63 * time.Second}, // which is not answered, and never takes effect
		{Verb: history.Grant, Lease: 10, TTL: 4, Store: last, Call: 71 * time.Second},
	} {
		o.Client = "c2"
		o.Process = 9000 + i
		o.Kind = history.Write
		o.Outcome = history.OK
		o.Return = o.Call
		if o.Verb == history.Revoke {
			o.Outcome = history.Unknown
		}
		h.Ops = append(h.Ops, o)
	}
	r := Lease(h, time.Second)
	assert.Equal(t, Valid, r.Verdict, "%v; want one key 6 s late", r)
	assert.Equal(t, 1, r.Leases.Remain, "%v; want one key 6 s late", r)
	assert.Equal(t, 6000.0, r.Leases.Outlived, "%v; want one key 6 s late", r)

	// So has one that went in the end, by that revocation or not.
	h.Changes = append(h.Changes, history.Change{Revision: last + 1, Key: "late", Deleted: true})
	later := h.Ops[len(h.Ops)-1]
	later.Lease = 11
	later.Store = last + 1
	later.Call = 80 * time.Second
	later.Return = 80 * time.Second
	h.Ops = append(h.Ops, later)
	r = Lease(h, time.Second)
	assert.Equal(t, Valid, r.Verdict, "%v; want a key that went 6 s late", r)
	assert.Zero(t, r.Leases.Remain, "%v; want a key that went 6 s late", r)
	assert.Equal(t, 6000.0, r.Leases.Outlived, "%v; want a key that went 6 s late", r)
}
