package apprecord

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"time"
)

// An Entry is one line of a member's trace, in JSON.
type Entry struct {
	Kind      EntryKind  `json:"kind"`
	Time      time.Time  `json:"time,omitzero"`
	From      netip.Addr `json:"from,omitzero"`
	Watch     WatchID    `json:"watch,omitzero"`
	Range     Range      `json:"range,omitzero"`
	Filter    Filter     `json:"filter,omitzero"`
	Omits     Aspects    `json:"omits,omitzero"`
	Revision  int64      `json:"revision,omitzero"`
	Lease     int64      `json:"lease,omitzero"`
	OfLease   bool       `json:"of_lease,omitzero"`
	Refusal   string     `json:"refusal,omitzero"`
	TTL       int64      `json:"ttl_s,omitzero"` // of a lease that was granted
	Injection int        `json:"injection,omitzero"`

	// A Requested entry, and the first entry of a response, describe the request.
	Request       RequestKind `json:"request,omitzero"`
	Ineffective   bool        `json:"ineffective,omitzero"` // a write that changed nothing
	CannotTimeOut bool        `json:"cannot_time_out,omitzero"`
}

// EntryKind determines which fields of an Entry are set.
type EntryKind string

// The kinds of entries.
const (
	MemberStarted EntryKind = "started" // the watches of the member's previous process are gone
	Requested     EntryKind = "request"
	Refused       EntryKind = "refused"      // Refusal is etcd's error; OfLease; a read's Range; a write's, and Lease
	LeaseUsed     EntryKind = "lease"        // Lease was granted or renewed
	Informed      EntryKind = "informed"     // an event of Watch, or a comparison, showed the client Range at Revision
	Read          EntryKind = "read"         // a read did so, apart from Omits
	Wrote         EntryKind = "wrote"        // its own put did so
	Ranked        EntryKind = "ranked"       // a sorted, limited read showed the first keys of Range at Revision
	WatchOpened   EntryKind = "watch opened" // Watch, Range, Filter, and the store's Revision
	WatchClosed   EntryKind = "watch closed" // Watch, and Refusal if etcd ended it
	Served        EntryKind = "served"       // a response that has no other entry about the Range of its request
	Locked        EntryKind = "locked"       // Range was absent, and was created with Lease at Revision
	Released      EntryKind = "released"     // the client deleted keys in Range, or revoked Lease
	TimedOut      EntryKind = "timed out"    // the request of the Injection with that number got no response
)

// Aspects is a set of things that a read can show of a range.
type Aspects uint8

// The aspects.
const (
	Names    Aspects = 1 << iota // which keys exist
	Values                       // what they contain
	Absences                     // which keys do not exist
	Ranking                      // which come first; only a Ranked entry shows this

	AllAspects = Names | Values | Absences
)

// A WatchID identifies a watch within one process of a member.
type WatchID struct {
	Stream uint64 `json:"stream"`
	ID     int64  `json:"id"`
}

// A Filter says which events a watch leaves out.
type Filter struct {
	NoPut    bool `json:"no_put,omitzero"`
	NoDelete bool `json:"no_delete,omitzero"`
}

// A Range is a range of keys as in etcd's API. Without End it is a single key.
type Range struct{ Key, End string }

// Unbounded is the End of a range that has all keys from its Key on.
const Unbounded = "\x00"

// Contains reports whether the key lies in the range.
func (r Range) Contains(key string) bool {
	if r.End == "" {
		return key == r.Key
	}
	return key >= r.Key && (r.End == Unbounded || key < r.End)
}

// Overlaps reports whether the ranges have a key in common.
func (r Range) Overlaps(other Range) bool { return r.Contains(other.Key) || other.Contains(r.Key) }

// String returns the key or the prefix, or else both ends.
func (r Range) String() string {
	switch {
	case r.End == Unbounded && r.Key <= Unbounded:
		return "all keys"
	case r.End == Unbounded:
		return "the keys from " + ShowKey(r.Key)
	case r.End == "", r.End == PrefixEnd(r.Key):
		return ShowKey(r.Key)
	}
	return ShowKey(r.Key) + " to " + ShowKey(r.End)
}

// PrefixEnd returns the End of the range with that prefix.
func PrefixEnd(prefix string) string {
	if prefix <= Unbounded {
		return Unbounded
	}
	last := len(prefix) - 1
	return prefix[:last] + string([]byte{prefix[last] + 1})
}

// MarshalText quotes both ends, because keys need not be UTF-8.
func (r Range) MarshalText() ([]byte, error) { return fmt.Appendf(nil, "%q %q", r.Key, r.End), nil }

// UnmarshalText reverses MarshalText.
func (r *Range) UnmarshalText(text []byte) error {
	key, err := strconv.QuotedPrefix(string(text))
	if err != nil {
		return err
	}
	r.Key, _ = strconv.Unquote(key) // QuotedPrefix has checked it
	r.End, err = strconv.Unquote(strings.TrimPrefix(string(text[len(key):]), " "))
	return err
}

// ShowKey escapes unprintable bytes, and shortens a long key.
func ShowKey(key string) string {
	const maxBytes = 120
	if len(key) > maxBytes {
		key = key[:maxBytes] + "…"
	}
	quoted := strconv.Quote(key)
	return quoted[1 : len(quoted)-1]
}
