package core

import (
	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// The kinds of record, each a record's first byte.
const (
	RecordKindEntry    = 'e' // an entry of the store
	RecordKindHorizon  = 'h' // the stability cut
	RecordKindCeiling  = 'c' // a stamp below which the member's own do not fall
	RecordKindMembers  = 'm' // the table of members
	RecordKindIdentity = 'i' // who the member is
	RecordKindBoot     = 'b' // a start of its program
	RecordKindSeen     = 's' // how far another member's disk reached
	RecordKindDrop     = 'd' // an entry that a cluster which was joined had deleted
	RecordKindSeq      = 'q' // the newest sequence number
	RecordKindAgain    = 'a' // an entry that was stamped again, and what it was before
	RecordKindClock    = 'k' // the stamp to which the clock was set back
)

// RecordEntry records an entry.
func RecordEntry(e *Entry) []byte {
	return appendEntry(append(make([]byte, 0, len(e.Key)+len(e.Value)+48), RecordKindEntry), e)
}

func appendEntry(b []byte, e *Entry) []byte {
	return e.Append(codec.AppendUint(codec.AppendUint(b, uint64(e.Mod)), uint64(e.Create)))
}

// ReadRecordEntry reads an entry with its local sequence numbers.
func ReadRecordEntry(r *codec.Reader) *Entry {
	mod, create := int64(r.Uint()), int64(r.Uint())
	e := ReadEntry(r)
	e.Mod, e.Create = mod, create
	return e
}

// RecordDrop records that an entry was removed.
func RecordDrop(e *Entry) []byte { return e.Append([]byte{RecordKindDrop}) }

// RecordAgain records that an entry took the old one's place, though its stamp may be smaller.
func RecordAgain(old, e *Entry) []byte { return appendEntry(old.Append([]byte{RecordKindAgain}), e) }

// Horizon, Ceiling and Clock record a stamp, Seq a sequence number.
func RecordHorizon(h Stamp) []byte { return codec.AppendUint64([]byte{RecordKindHorizon}, uint64(h)) }
func RecordCeiling(c Stamp) []byte { return codec.AppendUint64([]byte{RecordKindCeiling}, uint64(c)) }
func RecordClock(c Stamp) []byte   { return codec.AppendUint64([]byte{RecordKindClock}, uint64(c)) }
func RecordSeq(seq int64) []byte   { return codec.AppendUint([]byte{RecordKindSeq}, uint64(seq)) }

// RecordBoot records a start of the member, Seen one of another.
func RecordBoot(s Start) []byte { return AppendStart([]byte{RecordKindBoot}, s) }
func RecordSeen(id uint64, at Start) []byte {
	return AppendStart(codec.AppendUint64([]byte{RecordKindSeen}, id), at)
}
