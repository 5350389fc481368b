package rules

import (
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// A Lock is a leased key that an instance created on the condition that it was absent.
type Lock struct {
	Instance  string
	At        time.Duration
	Injection *Injection // that affected a request about it; nil if none did

	// Tracker.Locks sets these.
	Key, Pattern string
	Lasts        bool // without a fault too, as a leader's lock does
	IsRenewed    bool // its process has renewed the lease since the faults

	lease, created int64 // created is a revision
}

type locks struct {
	held    map[string]Lock
	names   []string // or patterns, of the first ones
	takenAt time.Duration
	longest time.Duration // that one was held before its release
}

func (t *Tracker) addLock(instance string, e entry, at time.Duration) {
	l := &t.locks
	// The traces of different members are not in order.
	if old, known := l.held[e.Range.Key]; e.Revision > old.created && (known || len(l.held) < maxRemembered) {
		l.held[e.Range.Key] = Lock{Instance: instance, At: at, lease: e.Lease, created: e.Revision}
		l.takenAt = at
	}
	name := t.names.note(string(apprecord.LeasedKey), e.Range.Key, instance, at)
	if len(l.names) < maxKinds && !slices.Contains(l.names, name) {
		l.names = append(l.names, name)
	}
}

// noteInjection marks the instance's locks that the request was about. A failed write explains more than a failed read.
func (l *locks) noteInjection(in *Injection) {
	for key, k := range l.held {
		isAbout := in.Lease == k.lease || slices.ContainsFunc(in.Keys, func(r Range) bool { return r.Contains(key) })
		if isAbout && k.Instance == in.Instance && (k.Injection == nil || !in.Kind.IsRead()) {
			k.Injection = in
			l.held[key] = k
		}
	}
}

// followLocks forgets the locks that a snapshot lacks. It adds those that no request has created, as after a restore.
func (t *Tracker) followLocks(revision int64, from, to time.Duration) {
	for key, k := range t.locks.held {
		if k.At < from && t.keys[key].lease != k.lease {
			t.locks.longest = max(t.locks.longest, from-k.At)
			delete(t.locks.held, key)
		}
	}
	for key, k := range t.keys {
		isTaken := func(pattern string) bool { return matches(pattern, key) }
		if _, known := t.locks.held[key]; !known && k.leasedAt == to && slices.ContainsFunc(t.locks.names, isTaken) {
			t.locks.held[key] = Lock{Instance: k.instance, At: to, lease: k.lease, created: revision}
		}
	}
}

// Locks returns the locks that are held, the oldest first.
func (t *Tracker) Locks() (all []Lock) {
	for _, key := range slices.Sorted(maps.Keys(t.locks.held)) {
		k := t.locks.held[key]
		k.Key, k.Pattern = key, t.classOf(apprecord.LeasedKey, key).pattern
		k.IsRenewed = !t.keys[key].orphaned && t.owners[k.lease].at >= t.Since()
		k.Lasts = slices.ContainsFunc(t.Config.Expected.Holdings, func(e apprecord.Expectation) bool {
			return e.Kind == apprecord.LeasedKey && matches(e.Pattern, k.Pattern)
		})
		if !t.Config.IgnoresKey(key) {
			all = append(all, k)
		}
	}
	slices.SortStableFunc(all, func(a, b Lock) int { return int(a.created - b.created) })
	return all
}

// LockPatterns returns the patterns of the locks that the application has taken.
func (t *Tracker) LockPatterns() (patterns []string) {
	for _, name := range t.locks.names {
		patterns = append(patterns, apprecord.ShowKey(t.classOf(apprecord.LeasedKey, name).pattern))
	}
	return slices.Compact(slices.Sorted(slices.Values(patterns)))
}

// LongestLockTTL returns how long a new process of the instance may have to wait for the locks of the present one. It
// leaves out locks that outlast any time to recover.
func (t *Tracker) LongestLockTTL(instance string) (longest time.Duration) {
	for key, k := range t.locks.held {
		if ttl := t.keys[key].ttl; k.Instance == instance && ttl <= maxRecovery {
			longest = max(longest, ttl)
		}
	}
	return longest
}
