package stream

import (
	"math/bits"
)

// oldOffset returns where the bytes [off, off+n) of the new file were in the old one, if all of them lie
// between two edits. It is a fast path that agrees with runs and is several times as fast. A read of a late
// generation takes it through most of the earlier steps.
func (s *Step) oldOffset(off, n int64) (old int64, ok bool) {
	if s.align != 1 || s.strataPerByte == 0 || off+n > s.New-s.Append {
		return 0, false
	}
	guess, _ := bits.Mul64(uint64(off), s.strataPerByte)
	j := int64(guess)
	lo := s.edge(j)
	hi := s.edge(j + 1)
	for lo.newOffset() > off {
		j--
		lo, hi = s.edge(j), lo
	}
	for hi.newOffset() <= off {
		j++
		lo = hi
		hi = s.edge(j + 1)
	}
	overwritten := hi.overwrite - lo.overwrite
	removed := hi.remove - lo.remove
	free := uint64(hi.old-lo.old-overwritten-removed) + 1
	u := s.key.At(uint64(j))
	cuts := [4]int64{ // as in stratum
		int64(DrawBelow(u, free)),
		int64(DrawBelow(bits.RotateLeft64(u, 21), free)),
		int64(DrawBelow(bits.RotateLeft64(u, 42), free)),
		int64(free - 1),
	}
	sort3(&cuts)
	oldLen := [4]int64{overwrite: overwritten, remove: removed}
	newLen := [4]int64{insert: hi.insert - lo.insert, overwrite: overwritten}
	order := &editOrders[u%6]
	inStratum := off - lo.newOffset()
	oldEdited := int64(0)
	newEdited := int64(0) // the length of the edits so far, in each file
	for i, cut := range cuts {
		if inStratum+n <= cut+newEdited {
			return lo.old + inStratum - newEdited + oldEdited, true
		}
		if i == 3 || inStratum < cut+newEdited+newLen[order[i]] {
			break // the range overlaps an edit or extends into the next stratum
		}
		oldEdited = oldEdited + oldLen[order[i]]
		newEdited = newEdited + newLen[order[i]]
	}
	return 0, false
}
