package etcdmodel

import (
	"encoding/binary"
	"slices"
	"sort"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// A change is one step of a store's past: a key was given a value, or deleted. Its encoding has the rest.
type change struct {
	revision int64
	created  int64  // 0 for a deletion
	version  int64  // 0 for a deletion
	hash     uint64 // of this and all before it
	end      int    // of its encoding
}

// A Tape is the past that the members of one cluster have in common. They replicate one log, so each
// is at some place of one account, and none needs a copy of it. A store whose next change is another
// than that of the tape goes on with a tape of its own, so nothing is taken for equal that is not.
type Tape struct {
	changes []change
	encoded []byte
	next    []byte             // the encoding of a change that may be the next
	places  map[string][]int32 // of each key's changes
	live    []string           // the keys that exist after the last change, in order
	deleted []int              // the places of deletions
	leased  map[int64][]string // by lease: the keys that were ever written with it
}

// newTape makes an empty one.
func newTape() *Tape { return &Tape{places: map[string][]int32{}, leased: map[int64][]string{}} }

// Kinds of records in an encoded past.
const (
	putRecord       = 1
	deleteRecord    = 2
	sameRevision    = 4 // is added to the kind of a change that has the revision of the one before
	leaseRecord     = 8
	compactedRecord = 9
)

// last returns the place of the key's last change before the bound, -1 where it has none.
func (t *Tape) last(key string, bound int) int {
	at := t.places[key]
	n := len(at)
	if n > 0 && int(at[n-1]) >= bound {
		n = sort.Search(n, func(i int) bool { return int(at[i]) >= bound })
	}
	if n == 0 {
		return -1
	}
	return int(at[n-1])
}

// bound returns how many changes there are, of the first n, up to the revision.
func (t *Tape) bound(revision int64, n int) int {
	return sort.Search(n, func(i int) bool { return t.changes[i].revision > revision })
}

// before returns the last of the first n changes.
func (t *Tape) before(n int) change {
	if n == 0 {
		return change{}
	}
	return t.changes[n-1]
}

// encoding returns that of the i-th change.
func (t *Tape) encoding(i int) []byte { return t.encoded[t.before(i).end:t.changes[i].end] }

// read returns what the encoding of the i-th change has. The bytes are the tape's.
func (t *Tape) read(i int) (key, value []byte, lease int64) {
	r := reader{b: t.encoding(i)[1:]}
	key = r.bytes()
	if t.changes[i].version > 0 {
		value = r.bytes()
		lease = r.number()
	}
	return key, value, lease
}

// add adds the change whose encoding is next.
func (t *Tape) add(key string, revision int64, deleted bool) {
	c := change{revision: revision}
	place := len(t.changes)
	if !deleted {
		c.created = revision
		c.version = 1
		if i := t.last(key, place); i >= 0 && t.changes[i].version > 0 {
			c.created, c.version = t.changes[i].created, t.changes[i].version+1
		}
	}
	before := t.before(place)
	t.encoded = append(t.encoded, t.next...)
	sum := xxhash.Sum64(t.next)
	c.hash = (before.hash^sum)*0x9e3779b97f4a7c15 + sum>>7
	c.end = len(t.encoded)
	t.changes = append(t.changes, c)
	t.places[key] = append(t.places[key], int32(place))
	t.index(key, place)
}

// index updates the lists of keys for the newest change, which is at the place.
func (t *Tape) index(key string, place int) {
	switch t.changes[place].version {
	case 0:
		t.deleted = append(t.deleted, place)
		if i, found := slices.BinarySearch(t.live, key); found {
			t.live = slices.Delete(t.live, i, i+1)
		}
	case 1:
		i, _ := slices.BinarySearch(t.live, key)
		t.live = slices.Insert(t.live, i, key)
	}
	if _, _, lease := t.read(place); lease != 0 {
		t.leased[lease] = append(t.leased[lease], key)
	}
}

// candidates lists in order the keys with the prefix, not below from, that may exist after the first n changes.
// It leaves out keys that were deleted for good before then, so that a range does not slow down as a run goes on.
func (t *Tape) candidates(prefix, from string, n int) []string {
	from = max(from, prefix)
	rest := t.live[sort.SearchStrings(t.live, from):]
	live := rest[:sort.Search(len(rest), func(i int) bool { return !strings.HasPrefix(rest[i], prefix) })]
	var deleted []string
	for _, place := range t.deleted[sort.SearchInts(t.deleted, n):] {
		if key, _, _ := t.read(place); string(key) >= from && strings.HasPrefix(string(key), prefix) {
			deleted = append(deleted, string(key))
		}
	}
	if len(deleted) == 0 {
		return live
	}
	return sortedSet(append(deleted, live...))
}

// sortedSet sorts the keys in place and removes duplicates.
func sortedSet(keys []string) []string {
	slices.Sort(keys)
	return slices.Compact(keys)
}

// appendChange appends the encoding of a change; same says whether it has the revision of the one before.
func appendChange[T string | []byte](b []byte, key, value T, lease int64, deleted, same bool) []byte {
	kind := byte(putRecord)
	if deleted {
		kind = deleteRecord
	}
	if same {
		kind |= sameRevision
	}
	b = appendText(append(b, kind), key)
	if !deleted {
		b = binary.AppendVarint(appendText(b, value), lease)
	}
	return b
}

func appendText[T string | []byte](b []byte, s T) []byte {
	b = binary.AppendUvarint(b, uint64(len(s)))
	return append(b, s...)
}

// fork returns a tape of its own with the first n changes.
func (t *Tape) fork(n int) *Tape {
	own := newTape()
	for i, c := range t.changes[:n] {
		key, _, _ := t.read(i)
		own.next = append(own.next[:0], t.encoding(i)...)
		own.add(string(key), c.revision, c.version == 0)
	}
	return own
}
