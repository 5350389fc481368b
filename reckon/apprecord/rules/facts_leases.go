package rules

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// A leaseUse is the last grant or renewal of a lease in the trace.
type leaseUse struct {
	instance, node string
	at             time.Duration
	isRenewal      bool
	grantedAt      time.Duration
}

// An ExpiredUse is the writes that an instance has tried with one lease after its end.
type ExpiredUse struct {
	Instance, Key string // of the last one
	Tries         Series
}

// isKeptUp reports whether a live process has renewed the lease, and that is at least so old.
func (t *Tracker) isKeptUp(u leaseUse, age time.Duration) bool {
	return u.isRenewal && t.Now-u.grantedAt >= age && t.exits[u.instance] < u.at
}

func (t *Tracker) noteExpiredUse(instance string, e entry, at time.Duration) {
	if use, known := t.Expired[e.Lease]; known || len(t.Expired) < maxRemembered {
		use.Tries.add(at)
		t.Expired[e.Lease] = ExpiredUse{instance, e.Range.Key, use.Tries}
	}
}

type leasedKey struct {
	tenure
	lease    int64
	leasedAt time.Duration // when the key was first seen with that lease
	unseen   bool          // the last snapshot lacked it; see keepMovingKeys
}

// setLeases follows the leased keys to a snapshot that was taken between from and to.
func (t *Tracker) setLeases(s Snapshot, from, to time.Duration) {
	keys := map[string]leasedKey{}
	known := t.Query().Listed
	for _, l := range s.Leases {
		if !known[l.ID] {
			t.names.leasedAt = to
		}
		// A new leader gives every lease its full TTL. Only the trace can tell that from a renewal.
		use := leaseUse{instance: apprecord.Whole, at: max(0, from-(l.TTL-l.Remaining))}
		if t.Config.Traced {
			use = t.owners[l.ID]
		}
		for _, name := range l.Keys {
			keys[name] = t.followKey(name, l, use, to)
			t.noteWrite(use.instance, name, true)
		}
	}
	t.keepMovingKeys(keys, s, from)
	t.keys = keys
	alive := map[int64]bool{}
	for _, id := range s.LeaseIDs {
		alive[id] = true
	}
	for id, use := range t.owners {
		if !alive[id] && use.at < from {
			delete(t.owners, id)
			if t.isKeptUp(use, minLasting) {
				t.Leaseless[use.instance] = true
			}
		}
	}
}

// keepMovingKeys adds the keys that the snapshot may have missed on their way to another lease, because it asks for one
// lease after the other. A key gets one more snapshot if its old lease lives. It gets up to maxPause while its instance
// has leases that are newer than the snapshot.
func (t *Tracker) keepMovingKeys(keys map[string]leasedKey, s Snapshot, from time.Duration) {
	listed := map[int64]bool{}
	hasNewerLease := map[string]bool{}
	for _, l := range s.Leases {
		listed[l.ID] = true
	}
	for id, use := range t.owners {
		if use.at >= from && !listed[id] {
			hasNewerLease[use.instance] = true
		}
	}
	for name, k := range t.keys {
		mayHaveMoved := (listed[k.lease] && !k.unseen) || (hasNewerLease[k.instance] && from-k.until <= maxPause)
		if _, seen := keys[name]; !seen && mayHaveMoved {
			k.unseen = true
			keys[name] = k
		}
	}
}

func (t *Tracker) followKey(name string, l apprecord.Lease, use leaseUse, now time.Duration) leasedKey {
	k, known := t.keys[name]
	exitedAt := t.exits[use.instance]
	switch {
	case !known || k.orphaned:
		k = leasedKey{kind: apprecord.LeasedKey, since: now, leasedAt: now}
	case k.lease != l.ID: // this shows that the previous lease was followed up, and nothing yet of the new one
		k.aliveAt = k.leasedAt
		k.leasedAt = now
	case use.at >= k.leasedAt+minOpen:
		k.aliveAt = max(k.aliveAt, use.at)
	}
	k.holding = holding{use.instance, Range{Key: name}}
	k.lease = l.ID
	k.ttl = l.TTL
	k.until = now
	k.orphaned = exitedAt > 0 && use.at <= exitedAt
	k.unseen = false
	return k
}

// HasUnlistedLeases reports whether leased keys may exist although the snapshot lacks them.
func (t *Tracker) HasUnlistedLeases() bool { return len(t.latest.LeaseIDs) > apprecord.MaxLeases }

func (t *Tracker) mayBeUnlisted(k kind) bool {
	return k == apprecord.LeasedKey && t.HasUnlistedLeases()
}
