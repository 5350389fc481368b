package core

import (
	"cmp"
	"strings"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// The code in state*.go is the store's replicated state: a map in which the entry with the latest stamp wins.
//
// Merging two states is idempotent, commutative and associative, so replicas that have seen the
// same entries, in whatever order and however often, are equal. A deletion is an entry too, a
// tombstone, until all members are known to hold it.

// Entry is one key's value, or its deletion. Entries are never changed once they are in a Map.
type Entry struct {
	Key, Value string
	Time       Stamp
	Origin     uint64 // the member that stamped it
	Version    int64  // writes of the key since it was created, as its writer saw them; 0 of a deletion
	Deleted    bool

	Create, Mod int64 // local sequence numbers: when this replica first had the key, and when it got this entry

	sum Sum
}

// Sum identifies an entry's replicated content.
type Sum struct{ Hi, Lo uint64 }

// ID returns the entry's element in the set that replicas reconcile.
func (e *Entry) ID() uint64 { return e.sum.Lo }

// Sum returns what [Map.Merge] computed of the entry's content.
func (e *Entry) Sum() Sum { return e.sum }

// Compare orders entries of one key: the later wins. It looks at content where stamps are equal,
// which happens only where a member lost what it had issued, so that even then replicas agree.
func (e *Entry) Compare(o *Entry) int {
	deleted := func(e *Entry) int {
		if e.Deleted {
			return 1
		}
		return 0
	}
	return cmp.Or(
		cmp.Compare(e.Time, o.Time),
		cmp.Compare(e.Origin, o.Origin),
		cmp.Compare(deleted(e), deleted(o)),
		cmp.Compare(e.Version, o.Version),
		strings.Compare(e.Value, o.Value),
	)
}

// Wins reports whether the entry replaces o, which may be nil.
func (e *Entry) Wins(o *Entry) bool { return o == nil || e.Compare(o) > 0 }

// Size returns roughly the memory that the entry takes, in bytes.
func (e *Entry) Size() int { return len(e.Key) + len(e.Value) + entryOverhead }

const entryOverhead = 160

// Append appends what all replicas share of the entry.
func (e *Entry) Append(b []byte) []byte {
	b = codec.AppendUint64(b, uint64(e.Time))
	b = codec.AppendUint64(b, e.Origin)
	version := uint64(e.Version) << 1
	if e.Deleted {
		version |= 1
	}
	b = codec.AppendUint(b, version)
	b = codec.AppendString(b, e.Key)
	return codec.AppendString(b, e.Value)
}

// readEntry reads what Append wrote.
func readEntry(r *codec.Reader) *Entry {
	e := &Entry{Time: Stamp(r.Uint64()), Origin: r.Uint64()}
	version := r.Uint()
	e.Version = int64(version >> 1)
	e.Deleted = version&1 == 1
	e.Key = r.String()
	e.Value = r.String()
	if e.Key == "" || (e.Deleted && e.Value != "") {
		r.Fail()
	}
	return e
}

// appendEntries appends the encoding of several entries.
func appendEntries(b []byte, entries []*Entry) []byte {
	b = codec.AppendUint(b, uint64(len(entries)))
	for _, e := range entries {
		b = e.Append(b)
	}
	return b
}

// minEntryBytes is a lower bound on the size of an encoded entry.
const minEntryBytes = 19

// readEntries reads what appendEntries wrote.
func readEntries(r *codec.Reader) (entries []*Entry) {
	for range r.Count(minEntryBytes) {
		entries = append(entries, readEntry(r))
	}
	return entries
}
