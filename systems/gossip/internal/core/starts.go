package core

import (
	"cmp"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// This file tells whether a member's disk is an older copy, or lost something: other members remember how far it
// reached in each start of the member's process.

// Start is one start of a member's process, and a sequence number that it reached.
type Start struct {
	ID  uint64 // random; 0: no start
	N   uint64 // how many starts there were, this one included
	Seq int64
}

// AppendStart appends the start's encoding.
func AppendStart(to []byte, s Start) []byte {
	return codec.AppendUint(codec.AppendUint(codec.AppendUint64(to, s.ID), s.N), uint64(s.Seq))
}

// ReadStart reads what Append wrote.
func ReadStart(r *codec.Reader) Start { return Start{r.Uint64(), r.Uint(), int64(r.Uint())} }

// maxStartsKept is how many starts of a member are remembered.
const maxStartsKept = 6

// SeenStarts holds the known starts of other members, by their ids. Earlier starts are kept, because they reveal a member
// that has restarted from an older copy of its disk.
type SeenStarts struct {
	byMember map[uint64][]Start
	unsaved  map[uint64]bool // members of whom there is news that is not on disk
}

// NewStart returns what is known at first: nothing.
func NewStart() SeenStarts { return SeenStarts{map[uint64][]Start{}, map[uint64]bool{}} }

// See notes how far a member's disk reached.
func (s *SeenStarts) See(id uint64, at Start) {
	if at.ID == 0 {
		return
	}
	all := s.byMember[id]
	i := slices.IndexFunc(all, func(o Start) bool { return o.ID == at.ID })
	switch {
	case i < 0:
		all = append(all, at)
		slices.SortFunc(all, func(a, b Start) int { return cmp.Or(cmp.Compare(a.N, b.N), cmp.Compare(a.ID, b.ID)) })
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
func (s *SeenStarts) Load(id uint64, at Start) {
	s.See(id, at)
	delete(s.unsaved, id)
}

// Of returns the starts that were seen of a member.
func (s *SeenStarts) Of(id uint64) []Start { return s.byMember[id] }

// All calls do with all that is known.
func (s *SeenStarts) All(do func(id uint64, at Start)) {
	for _, id := range slices.Sorted(maps.Keys(s.byMember)) {
		for _, at := range s.byMember[id] {
			do(id, at)
		}
	}
}

// Save calls do with what is not on disk yet, and counts it as saved.
func (s *SeenStarts) Save(do func(id uint64, at Start)) {
	for _, id := range slices.Sorted(maps.Keys(s.unsaved)) {
		for _, at := range s.byMember[id] {
			do(id, at)
		}
	}
	clear(s.unsaved)
}

// AppendStarts appends, for each member, the starts that of returns.
func AppendStarts(b []byte, ids []uint64, of func(id uint64) []Start) []byte {
	b = codec.AppendUint(b, uint64(len(ids)))
	for _, id := range ids {
		all := of(id)
		b = codec.AppendUint(codec.AppendUint64(b, id), uint64(len(all)))
		for _, at := range all {
			b = AppendStart(b, at)
		}
	}
	return b
}

// The sizes of the shortest encodings.
const (
	minStartsBytes = 9
	minStartBytes  = 10
)

// ReadStarts reads what AppendAll wrote.
func ReadStarts(r *codec.Reader) map[uint64][]Start {
	seen := map[uint64][]Start{}
	for range r.Count(minStartsBytes) {
		id := r.Uint64()
		for range r.Count(minStartBytes) {
			seen[id] = append(seen[id], ReadStart(r))
		}
	}
	return seen
}

// Lost reports whether others have seen more of a member than its disk holds. own lists the starts on that disk, and
// seq is the sequence number that the last one reached.
func Lost(own []Start, seq int64, seen []Start) bool {
	return slices.ContainsFunc(seen, func(at Start) bool { return at.ID != 0 && !diskCovers(own, seq, at) })
}

func diskCovers(own []Start, seq int64, seen Start) bool {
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
