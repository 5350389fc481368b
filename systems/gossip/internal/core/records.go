package core

import (
	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// The kinds of record, each a record's first byte.
const (
	recordKindEntry    = 'e' // an entry of the store
	recordKindHorizon  = 'h' // the stability cut
	recordKindCeiling  = 'c' // a stamp below which the member's own do not fall
	recordKindMembers  = 'm' // the table of members
	recordKindIdentity = 'i' // who the member is
	recordKindBoot     = 'b' // a start of its program
	recordKindSeen     = 's' // how far another member's disk reached
	recordKindDrop     = 'd' // an entry that a cluster which was joined had deleted
	recordKindSeq      = 'q' // the newest sequence number
	recordKindAgain    = 'a' // an entry that was stamped again, and what it was before
	recordKindClock    = 'k' // the stamp to which the clock was set back
)

// recordEntry records an entry.
func recordEntry(e *Entry) []byte {
	return appendEntry(append(make([]byte, 0, len(e.Key)+len(e.Value)+48), recordKindEntry), e)
}

func appendEntry(b []byte, e *Entry) []byte {
	return e.Append(codec.AppendUint(codec.AppendUint(b, uint64(e.Mod)), uint64(e.Create)))
}

// readRecordEntry reads an entry with its local sequence numbers.
func readRecordEntry(r *codec.Reader) *Entry {
	mod := int64(r.Uint())
	create := int64(r.Uint())
	e := readEntry(r)
	e.Mod = mod
	e.Create = create
	return e
}

// recordDrop records that an entry was removed.
func recordDrop(e *Entry) []byte { return e.Append([]byte{recordKindDrop}) }

// recordAgain records that an entry took the old one's place, though its stamp may be smaller.
func recordAgain(old, e *Entry) []byte { return appendEntry(old.Append([]byte{recordKindAgain}), e) }

// Horizon, Ceiling and Clock record a stamp, Seq a sequence number.
func recordHorizon(h Stamp) []byte { return codec.AppendUint64([]byte{recordKindHorizon}, uint64(h)) }
func recordCeiling(c Stamp) []byte { return codec.AppendUint64([]byte{recordKindCeiling}, uint64(c)) }
func recordClock(c Stamp) []byte   { return codec.AppendUint64([]byte{recordKindClock}, uint64(c)) }
func recordSeq(seq int64) []byte   { return codec.AppendUint([]byte{recordKindSeq}, uint64(seq)) }

// recordBoot records a start of the member, Seen one of another.
func recordBoot(s start) []byte { return appendStart([]byte{recordKindBoot}, s) }
func recordSeen(id uint64, at start) []byte {
	return appendStart(codec.AppendUint64([]byte{recordKindSeen}, id), at)
}
