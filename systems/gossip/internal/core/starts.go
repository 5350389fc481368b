package core

import (
	"cmp"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// This file tells whether a member's disk is an older copy, or lost something: other members remember how far it
// reached in each start of the member's process.

// start is one start of a member's process, and a sequence number that it reached.
type start struct {
	ID  uint64 // random; 0: no start
	N   uint64 // how many starts there were, this one included
	Seq int64
}

// appendStart appends the start's encoding.
func appendStart(to []byte, s start) []byte {
	return codec.AppendUint(codec.AppendUint(codec.AppendUint64(to, s.ID), s.N), uint64(s.Seq))
}

// readStart reads what Append wrote.
func readStart(r *codec.Reader) start { return start{r.Uint64(), r.Uint(), int64(r.Uint())} }

// maxStartsKept is how many starts of a member are remembered.
const maxStartsKept = 6

// seenStarts holds the known starts of other members, by their ids. Earlier starts are kept, because they reveal a member
// that has restarted from an older copy of its disk.
type seenStarts struct {
	byMember map[uint64][]start
	unsaved  map[uint64]bool // members of whom there is news that is not on disk
}

// newStart returns what is known at first: nothing.
func newStart() seenStarts { return seenStarts{map[uint64][]start{}, map[uint64]bool{}} }

// See notes how far a member's disk reached.
func (s *seenStarts) See(id uint64, at start) {
	if at.ID == 0 {
		return
	}
	all := s.byMember[id]
	i := slices.IndexFunc(all, func(o start) bool { return o.ID == at.ID })
	switch {
	case i < 0:
		all = append(all, at)
		slices.SortFunc(all, func(a, b start) int { return cmp.Or(cmp.Compare(a.N, b.N), cmp.Compare(a.ID, b.ID)) })
		all = all[max(0, len(all)-maxStartsKept):]
	case at.Seq > all[i].Seq:
		all[i].Seq = at.Seq
	default:
		return
	}
	s.byMember[id] = all
	s.unsaved[id] = true
}

// Load notes what was on disk.
func (s *seenStarts) Load(id uint64, at start) {
	s.See(id, at)
	delete(s.unsaved, id)
}

// Of returns the starts that were seen of a member.
func (s *seenStarts) Of(id uint64) []start { return s.byMember[id] }

// All calls do with all that is known.
func (s *seenStarts) All(do func(id uint64, at start)) {
	for _, id := range slices.Sorted(maps.Keys(s.byMember)) {
		for _, at := range s.byMember[id] {
			do(id, at)
		}
	}
}

// Save calls do with what is not on disk yet, and counts it as saved.
func (s *seenStarts) Save(do func(id uint64, at start)) {
	for _, id := range slices.Sorted(maps.Keys(s.unsaved)) {
		for _, at := range s.byMember[id] {
			do(id, at)
		}
	}
	clear(s.unsaved)
}

// appendStarts appends, for each member, the starts that of returns.
func appendStarts(b []byte, ids []uint64, of func(id uint64) []start) []byte {
	b = codec.AppendUint(b, uint64(len(ids)))
	for _, id := range ids {
		all := of(id)
		b = codec.AppendUint(codec.AppendUint64(b, id), uint64(len(all)))
		for _, at := range all {
			b = appendStart(b, at)
		}
	}
	return b
}

// The sizes of the shortest encodings.
const (
	minStartsBytes = 9
	minStartBytes  = 10
)

// readStarts reads what appendStarts wrote.
func readStarts(r *codec.Reader) map[uint64][]start {
	seen := map[uint64][]start{}
	for range r.Count(minStartsBytes) {
		id := r.Uint64()
		for range r.Count(minStartBytes) {
			seen[id] = append(seen[id], readStart(r))
		}
	}
	return seen
}

// hasLostData reports whether others have seen more of a member than its disk holds. own lists the starts on that disk, and
// seq is the sequence number that the last one reached.
func hasLostData(own []start, seq int64, seen []start) bool {
	return slices.ContainsFunc(seen, func(at start) bool { return at.ID != 0 && !diskCovers(own, seq, at) })
}

func diskCovers(own []start, seq int64, seen start) bool {
	for i, at := range own {
		if at.ID != seen.ID {
			continue
		}
		if i+1 < len(own) {
			return own[i+1].Seq >= seen.Seq
		}
		return seq >= seen.Seq
	}
	return len(own) > 0 && seen.N < own[0].N // from before the starts that it remembers
}
