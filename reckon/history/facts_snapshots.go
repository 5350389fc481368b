package history

import (
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/cespare/xxhash/v2"
)

// The kinds of events about a snapshot that node Subject has sent.
const (
	// SnapshotOpenedKind: it is a sound database, which [Event.Snapshot] describes.
	SnapshotOpenedKind EventKind = "snapshot"
	// SnapshotDamagedKind: it is incomplete, or no sound database. Detail says how.
	SnapshotDamagedKind EventKind = "snapshot-damaged"
	// SnapshotUnopenedKind: reckon could not open it, for the reason in Detail. That says nothing about the snapshot.
	SnapshotUnopenedKind EventKind = "snapshot-unopened"
)

// A Snapshot describes a snapshot that has been opened, without its keys and values.
type Snapshot struct {
	Node        string
	Requested   time.Duration // since the epoch
	MinRevision int64         // what the node had reported before the request
	Revision    int64         // the greater of its last change and its compaction
	Keys        KeySum        // of the keys that the store's history covers
}

// NewSnapshotOpened returns an event of SnapshotOpenedKind.
func NewSnapshotOpened(s Snapshot) Event {
	return Event{Kind: SnapshotOpenedKind, Subject: s.Node, Data: data{
		"requested_s": s.Requested.Seconds(), "min_revision": float64(s.MinRevision), "revision": float64(s.Revision),
		"keys": float64(s.Keys.Count), "hash": float64(s.Keys.Hash),
	}}
}

// Snapshot returns the facts of an event of SnapshotOpenedKind.
func (e Event) Snapshot() Snapshot {
	return Snapshot{
		Node: e.Subject, Requested: seconds(e.Data["requested_s"]),
		MinRevision: int64(e.Data["min_revision"]), Revision: int64(e.Data["revision"]),
		Keys: KeySum{Count: int(e.Data["keys"]), Hash: uint32(e.Data["hash"])},
	}
}

// NewSnapshotDamaged returns an event of SnapshotDamagedKind.
func NewSnapshotDamaged(node string, damage error) Event {
	return Event{Kind: SnapshotDamagedKind, Subject: node, Detail: damage.Error()}
}

// NewSnapshotUnopened returns an event of SnapshotUnopenedKind.
func NewSnapshotUnopened(node string, why error) Event {
	return Event{Kind: SnapshotUnopenedKind, Subject: node, Detail: why.Error()}
}

// A KeySum identifies a set of keys with their values, revisions and versions.
type KeySum struct {
	Count int
	Hash  uint32
}

// A KeyState holds hashes of the keys that a series of changes leaves. The zero value has no keys.
type KeyState struct {
	hashes map[uint64]uint32 // of the last change, by the hash of its key
	sum    uint32
}

// Apply applies the next change. It gives the same result before and after the change is recorded, although the
// record replaces bytes that are not UTF-8. Keys with such bytes are left out, because two of them may then look alike.
func (s *KeyState) Apply(c *Change) {
	if strings.ContainsRune(c.Key, utf8.RuneError) {
		return
	}
	key := xxhash.Sum64String(c.Key)
	s.sum -= s.hashes[key]
	if c.Deleted {
		delete(s.hashes, key)
		return
	}
	if s.hashes == nil {
		s.hashes = map[uint64]uint32{}
	}
	recordedValue := string([]rune(c.Value))
	hash := uint32(xxhash.Sum64(fmt.Appendln(nil, key, c.Revision, c.Version, c.Created, recordedValue)))
	s.hashes[key] = hash
	s.sum += hash
}

// Sum returns the sum of the keys that exist.
func (s *KeyState) Sum() KeySum { return KeySum{Count: len(s.hashes), Hash: s.sum} }
