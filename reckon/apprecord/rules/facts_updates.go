package rules

import (
	"maps"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// maxRemembered bounds the ranges whose reads, and the keys whose writers, are remembered.
const maxRemembered = 10_000

// updates follows the changes in watched ranges until they reach the watching instances. Only the newest change of
// each key must arrive.
type updates struct {
	// What the instances were shown since the last snapshot began. Anything older cannot show a newer change, even if
	// its revision is higher, as after a restore.
	shownKeys, shownRanges map[view]sighting

	reads        map[holding]apprecord.Aspects // what each instance has ever read
	pending      map[watchedKey]change
	delivered    int
	longestDelay time.Duration
}

// A view is what an instance was shown of a range.
type view struct {
	holding
	aspects apprecord.Aspects
}

type sighting struct {
	revision int64
	at       time.Duration
}

// A change is what an instance must be shown of a key. Its time is that of the first snapshot that had it.
type change struct {
	sighting
	aspects apprecord.Aspects
	verb    string // for people; "" if the key changed

	after time.Duration // what the instance was shown earlier does not count
}

type watchedKey struct {
	watch holding
	key   string
}

func newUpdates() updates {
	return updates{
		shownKeys: map[view]sighting{}, shownRanges: map[view]sighting{}, reads: map[holding]apprecord.Aspects{},
		pending: map[watchedKey]change{},
	}
}

func (u *updates) inform(v view, revision int64, at time.Duration) {
	shown := u.shownRanges
	if v.keys.End == "" {
		shown = u.shownKeys
	}
	shown[v] = sighting{max(revision, shown[v].revision), at}
}

func (u *updates) noteRead(v view, revision int64, at time.Duration) {
	if _, known := u.reads[v.holding]; known || len(u.reads) < maxRemembered {
		u.reads[v.holding] |= v.aspects
	}
	u.inform(v, revision, at)
}

// readsIn returns the instance's reads that overlap the watched range.
func (u *updates) readsIn(w holding) (reads []view) {
	for h, aspects := range u.reads {
		if h.instance == w.instance && h.keys.Overlaps(w.keys) {
			reads = append(reads, view{h, aspects})
		}
	}
	return reads
}

// interestIn returns what an instance needs to know of a key, given its reads in the watched range: what they would
// have shown. One that reads nothing there depends on every event.
func interestIn(key string, reads []view) (aspects apprecord.Aspects) {
	if len(reads) == 0 {
		return apprecord.AllAspects
	}
	for _, v := range reads {
		if v.keys.Contains(key) {
			aspects |= v.aspects
		}
	}
	return aspects
}

// excuseEarlierChanges is called when a watch opens. A new process of a program that only follows events has missed
// nothing, just as the first one had not.
func (t *Tracker) excuseEarlierChanges(h holding, revision int64, at time.Duration) {
	w := t.baseline.watches[h]
	if w == nil {
		return
	}
	if w.openedAt <= t.exits[h.instance] && len(t.updates.readsIn(h)) == 0 {
		t.updates.inform(view{h, apprecord.AllAspects}, revision, at)
	}
	w.openedAt = at
}

func (u *updates) forgetBefore(at time.Duration) {
	isOld := func(_ view, s sighting) bool { return s.at < at }
	maps.DeleteFunc(u.shownKeys, isOld)
	maps.DeleteFunc(u.shownRanges, isOld)
}

// changesIn returns the differences between two snapshots in the part of the range that both list.
func changesIn(r Range, before, after Snapshot) map[string]change {
	old := before.Keys[r]
	current := after.Keys[r]
	if old == nil || current == nil {
		return nil
	}
	changes := map[string]change{}
	for key, state := range current {
		if was, existed := old[key]; !existed {
			changes[key] = change{revision: state.Modified, aspects: apprecord.Names | apprecord.Values}
		} else if state.Modified != was.Modified {
			changes[key] = change{revision: state.Modified, aspects: apprecord.Values}
		}
	}
	for key := range old {
		if _, exists := current[key]; !exists {
			earliest := min(before.Revision+1, after.Revision) // that the deletion can have
			changes[key] = change{revision: earliest, aspects: apprecord.Absences, verb: "deleted"}
		}
	}
	for _, s := range []Snapshot{before, after} {
		if s.Totals[r] > 0 {
			var last string
			for key := range s.Keys[r] {
				last = max(last, key)
			}
			maps.DeleteFunc(changes, func(key string, _ change) bool { return key > last })
		}
	}
	return changes
}

// expect adds those of the changes that the watching instance needs.
func (u *updates) expect(w holding, filter apprecord.Filter, changes map[string]change, at time.Duration) {
	if len(changes) == 0 {
		return
	}
	reads := u.readsIn(w)
	for key, c := range changes {
		k := watchedKey{w, key}
		isDeletion := c.aspects == apprecord.Absences
		c.at = at
		c.aspects = c.aspects & interestIn(key, reads)
		if earlier, ok := u.pending[k]; ok {
			c.at = earlier.at
		}
		switch {
		case isDeletion && (filter.NoDelete || c.aspects == 0):
			delete(u.pending, k) // no read can show the earlier change any more
		case isDeletion, !filter.NoPut && c.aspects != 0:
			u.pending[k] = c
		}
	}
}

// resolve removes the changes that have reached their instances.
func (u *updates) resolve() {
	for k, c := range u.pending {
		if at, ok := u.arrival(k, c); ok {
			delete(u.pending, k)
			u.delivered++
			u.longestDelay = max(u.longestDelay, at-c.at)
		}
	}
}

// isOnlySelected reports whether the instance knows the key only from reads that select keys, such as the oldest one.
// It no longer needs the key once others come first.
func (u *updates) isOnlySelected(k watchedKey) bool {
	return interestIn(k.key, u.readsIn(k.watch))&apprecord.Absences == 0
}

// arrival returns when the instance was first shown the change.
func (u *updates) arrival(k watchedKey, c change) (at time.Duration, ok bool) {
	consider := func(aspects apprecord.Aspects, s sighting) {
		if s.revision < c.revision || s.at < c.after || (ok && s.at >= at) {
			return
		}
		if c.aspects&^aspects == 0 || (aspects == apprecord.Ranking && u.isOnlySelected(k)) {
			at = s.at
			ok = true
		}
	}
	for aspects := range apprecord.AllAspects + 1 {
		consider(aspects, u.shownKeys[view{holding{k.watch.instance, Range{Key: k.key}}, aspects}])
	}
	for v, s := range u.shownRanges {
		if v.instance == k.watch.instance && v.keys.Contains(k.key) {
			consider(v.aspects, s)
		}
	}
	return at, ok
}
