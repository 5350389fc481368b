package rules

import (
	"cmp"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

// KeysToRewrite returns a key to change for each expected watch that has one.
func (t *Tracker) KeysToRewrite() (chosen []string) {
	for _, w := range t.baseline.expectedWatches() {
		if key, ok := t.keyToRewrite(w); ok {
			chosen = append(chosen, key)
		}
	}
	slices.Sort(chosen)
	return slices.Compact(chosen)
}

// keyToRewrite returns a key that the instance does not own. It prefers one that the instance has read, and then one
// that no instance owns. It leaves out a leased key that is watched alone, which is usually a lock, and the keys of
// reckon's own load.
func (t *Tracker) keyToRewrite(w holding) (chosen string, ok bool) {
	states := t.latest.Keys[w.keys]
	best := -1
	reads := t.updates.readsIn(w)
	for _, key := range slices.Sorted(maps.Keys(states)) {
		isLock := w.keys.End == "" && t.keys[key].ttl > 0
		mayBeOurs := w.keys.End == apprecord.Unbounded && states[key].Created > t.loadRevision
		owner := t.owner(key)
		if isLock || mayBeOurs || key == history.ServingKey || owner == w.instance || t.Config.IgnoresKey(key) {
			continue
		}
		rank := 0
		if interestIn(key, reads)&apprecord.Values != 0 {
			rank += 2
		}
		if owner == "" {
			rank++
		}
		if rank > best {
			chosen = key
			best = rank
		}
	}
	return chosen, best >= 0
}

// A writer is the instance that wrote a key last. It owns the key if it wrote it twice in a row, or with a lease.
type writer struct {
	instance string
	owns     bool
}

func (t *Tracker) noteWrite(instance, key string, leased bool) {
	if last, known := t.writers[key]; known || len(t.writers) < maxRemembered {
		t.writers[key] = writer{instance, leased || last.instance == instance}
	}
}

// owner returns the instance that owns the key, or "". A key outlives its expired lease for a moment.
func (t *Tracker) owner(key string) string {
	if w := t.writers[key]; w.owns {
		return w.instance
	}
	return t.keys[key].instance
}

// LeaseHost returns the host that last used the lease, or "" if the trace does not show that.
func (t *Tracker) LeaseHost(id int64) string { return apprecord.Host(t.owners[id].instance) }

// Peers returns an instance that watches a range with leased keys, and the owner of such a key. The two are different
// if possible, and empty if there are none.
func (t *Tracker) Peers() (watcher, owner string) {
	for _, w := range t.baseline.expectedWatches() {
		for _, k := range t.baseline.expected {
			if k.kind != apprecord.LeasedKey || w.keys.End == "" || !w.keys.Contains(k.keys.Key) {
				continue
			}
			if watcher, owner = w.instance, k.instance; watcher != owner {
				return watcher, owner
			}
		}
	}
	return watcher, owner
}

// BusiestNode returns the node with most of the application's watches, or else of its leases. It returns "" if the
// trace shows neither.
func (t *Tracker) BusiestNode() string {
	counts := map[string]int{}
	for key := range t.watches {
		counts[key.node]++
	}
	if len(counts) == 0 {
		for _, use := range t.owners {
			counts[use.node]++
		}
	}
	if len(counts) == 0 {
		return ""
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(counts)), func(a, b string) int {
		return cmp.Compare(counts[a], counts[b])
	})
}
