package stream

import (
	"math/bits"

	"github.com/reckon-bench/reckon/workloads/data/draw"
)

// kept returns where the bytes [off, off+n) of the new file were in the old one, if all of them lie
// between two edits. It says what runs does, several times as fast: a read of a late generation goes
// through most of those before it so.
func (s *Step) kept(off, n int64) (old int64, ok bool) {
	if s.align != 1 || s.strata == 0 || off+n > s.New-s.Append {
		return 0, false
	}
	guess, _ := bits.Mul64(uint64(off), s.strata)
	j := int64(guess)
	a, b := s.edge(j), s.edge(j+1)
	for a.new() > off {
		j--
		a, b = s.edge(j), a
	}
	for b.new() <= off {
		j++
		a, b = b, s.edge(j+1)
	}
	overwritten, removed := b.overwrite-a.overwrite, b.remove-a.remove
	free := uint64(b.old-a.old-overwritten-removed) + 1
	u := s.key.At(uint64(j))
	cuts := [4]int64{int64(draw.Below(u, free)), int64(draw.Below(bits.RotateLeft64(u, 21), free)), int64(draw.Below(bits.RotateLeft64(u, 42), free)), int64(free - 1)}
	sort3(&cuts)
	was := [4]int64{overwrite: overwritten, remove: removed}
	is := [4]int64{insert: b.insert - a.insert, overwrite: overwritten}
	order := &orders[u%6]
	into := off - a.new()
	before, now := int64(0), int64(0) // bytes of edits that are passed, in the old file and in the new one
	for i, cut := range cuts {
		if into+n <= cut+now {
			return a.old + into - now + before, true
		}
		if i == 3 || into < cut+now+is[order[i]] {
			break // it meets an edit, or goes on into the next stratum
		}
		before, now = before+was[order[i]], now+is[order[i]]
	}
	return 0, false
}
