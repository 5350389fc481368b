package rules

import (
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

// GapKey returns a key to write just before the instance opens the watch. The snapshot must show the range and all
// leases. The instance has read the key's value, and does not own it. The key is no lock, because the waiters for a
// lock may be ordered by their last change.
func (t *Tracker) GapKey(instance string, watch Request, s Snapshot, isUnfit func(string) bool) (string, bool) {
	w := holding{instance, watch.Keys[0]}
	reads := t.updates.readsIn(w)
	// A member traces a read after its reply, so the watch may come first.
	isRead := len(reads) > 0 || slices.ContainsFunc(t.Config.Expected.Requests, func(k RequestKind) bool {
		return t.KindOf(k) == t.KindOf(watch.Kind)
	})
	if !isRead || watch.Filter.NoPut || len(s.LeaseIDs) > apprecord.MaxLeases {
		return "", false
	}
	candidates := maps.Clone(s.Keys[w.keys])
	for _, l := range s.Leases {
		for _, key := range l.Keys {
			_, isLock := t.locks.held[key]
			if owner := t.owners[l.ID].instance; isLock || w.keys.End == "" || owner == "" || owner == instance {
				delete(candidates, key)
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(candidates)) {
		isForeign := isUnfit(key) || key == history.ServingKey || t.Config.IgnoresKey(key)
		if !isForeign && t.owner(key) != instance && interestIn(key, reads)&apprecord.Values != 0 {
			return key, true
		}
	}
	return "", false
}

// expectGapChange makes the rule updates expect the write. Snapshots miss it if the range was not watched before.
func (t *Tracker) expectGapChange(in *Injection, write entry) {
	for _, keys := range in.Keys {
		if w := (holding{in.Instance, keys}); !t.baseline.noted || t.baseline.watches[w] != nil {
			c := change{revision: write.Revision, aspects: apprecord.Values}
			t.updates.expect(w, in.Filter, map[string]change{write.Range.Key: c}, in.At)
		}
	}
}

// unread is the verb of a key that an instance did not see, because its first read of the range was dropped.
const unread = "was there before the watch"

// expectUnreadKeys makes the rule updates expect the keys that a dropped read would have shown, if the instance has
// begun to watch them without any read.
func (t *Tracker) expectUnreadKeys(s Snapshot) {
	for _, in := range t.Injections {
		for h, r := range t.ranges {
			_, wasListed := t.latest.Keys[h.keys]
			if !in.Kind.IsRead() || h.instance != in.Instance || (wasListed && r.levels[0].since < t.Now) {
				continue
			}
			changes := map[string]change{}
			for key, state := range s.Keys[h.keys] {
				isWanted := slices.ContainsFunc(in.Keys, func(read Range) bool { return read.Contains(key) })
				if isWanted && state.Modified <= r.revision && !t.Config.IgnoresKey(key) {
					changes[key] = change{revision: state.Modified, aspects: apprecord.Values, verb: unread}
				}
			}
			if len(t.updates.readsIn(h)) == 0 {
				t.updates.expect(h, r.filter, changes, in.At)
			}
		}
	}
}

// needsEarlyChange reports whether the instance depends on a key that was written before the baseline.
func (t *Tracker) needsEarlyChange(k watchedKey) bool {
	reads := t.updates.readsIn(k.watch)
	isReader := len(reads) > 0 || t.updates.pending[k].verb == unread
	return t.ranges[k.watch] != nil && isReader && interestIn(k.key, reads)&apprecord.Values != 0
}
