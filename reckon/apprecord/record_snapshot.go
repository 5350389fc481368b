package apprecord

import (
	"maps"
	"time"
)

// A storedSnapshot is a Snapshot in a record. Keys are ranges here, because they need not be UTF-8.
type storedSnapshot struct {
	Revision int64         `json:"revision"`
	LeaseIDs []int64       `json:"lease_ids,omitempty"`
	Leases   []storedLease `json:"leases,omitempty"`
	// Changes has, for each range, the keys that differ from the previous snapshot, with their create and mod
	// revisions. Both are 0 for a key that is gone.
	Changes map[Range]map[Range][2]int64 `json:"changes,omitempty"`
	Totals  map[Range]int                `json:"totals,omitempty"`
}

type storedLease struct {
	ID        int64   `json:"id"`
	TTL       int64   `json:"ttl_s"`
	Remaining int64   `json:"remaining_s"`
	Keys      []Range `json:"keys,omitempty"`
}

func storeSnapshot(s, previous Snapshot) *storedSnapshot {
	stored := &storedSnapshot{
		Revision: s.Revision, LeaseIDs: s.LeaseIDs, Totals: s.Totals, Changes: map[Range]map[Range][2]int64{},
	}
	for _, l := range s.Leases {
		lease := storedLease{ID: l.ID, TTL: int64(l.TTL / time.Second), Remaining: int64(l.Remaining / time.Second)}
		for _, key := range l.Keys {
			lease.Keys = append(lease.Keys, Range{Key: key})
		}
		stored.Leases = append(stored.Leases, lease)
	}
	for r, current := range s.Keys {
		old := previous.Keys[r]
		changes := map[Range][2]int64{}
		for _, keys := range []map[string]KeyState{old, current} {
			for key := range keys {
				if state := current[key]; state != old[key] {
					changes[Range{Key: key}] = [2]int64{state.Created, state.Modified}
				}
			}
		}
		stored.Changes[r] = changes
	}
	return stored
}

func (stored *storedSnapshot) restore(previous Snapshot) Snapshot {
	s := Snapshot{
		Revision: stored.Revision, LeaseIDs: stored.LeaseIDs, Totals: stored.Totals, Keys: map[Range]map[string]KeyState{},
	}
	for _, l := range stored.Leases {
		lease := Lease{ID: l.ID, TTL: time.Duration(l.TTL) * time.Second, Remaining: time.Duration(l.Remaining) * time.Second}
		for _, key := range l.Keys {
			lease.Keys = append(lease.Keys, key.Key)
		}
		s.Leases = append(s.Leases, lease)
	}
	for r, changes := range stored.Changes {
		keys := map[string]KeyState{}
		maps.Copy(keys, previous.Keys[r])
		for key, revisions := range changes {
			if revisions == [2]int64{} {
				delete(keys, key.Key)
			} else {
				keys[key.Key] = KeyState{Created: revisions[0], Modified: revisions[1]}
			}
		}
		s.Keys[r] = keys
	}
	return s
}
