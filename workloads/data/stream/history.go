package stream

import (
	"fmt"
	"sort"
)

// A Piece is a run of bytes of a file that come from one source.
type Piece struct {
	Generation uint16 // that wrote them
	From       int64  // their offset among the bytes that it wrote to the file
	Len        int64
}

// A History describes a file over time: the generation that created it, its initial size, and a step for each
// generation that changed it.
type History struct {
	Birth uint16
	Size  int64 // at birth
	Steps []Step
}

// Append adds a step. Its generation must be later than the last step's, and its old size must be the file's size.
func (h *History) Append(s Step) error {
	last := h.Birth
	size := h.Size
	if n := len(h.Steps); n > 0 {
		last = h.Steps[n-1].Generation
		size = h.Steps[n-1].New
	}
	if s.Generation <= last || s.Old != size {
		return fmt.Errorf("append generation %d to a file of %d bytes: must follow generation %d with %d bytes",
			s.Generation, s.Old, last, size)
	}
	h.Steps = append(h.Steps, s)
	return nil
}

// stepCount returns the number of steps up to and including the generation.
func (h *History) stepCount(generation uint16) int {
	return sort.Search(len(h.Steps), func(i int) bool { return h.Steps[i].Generation > generation })
}

// SizeAt returns the file's size in bytes at the generation.
func (h *History) SizeAt(generation uint16) int64 {
	if i := h.stepCount(generation); i > 0 {
		return h.Steps[i-1].New
	}
	return h.Size
}

// Changed reports whether the generation changed the file.
func (h *History) Changed(generation uint16) bool {
	i := h.stepCount(generation)
	return i > 0 && h.Steps[i-1].Generation == generation
}

// Pieces calls yield with the pieces of [off, off+n) at the generation, in
// order, until it returns false.
func (h *History) Pieces(generation uint16, off, n int64, yield func(Piece) bool) bool {
	return n <= 0 || h.piecesAfter(h.stepCount(generation), off, n, yield)
}

// piecesAfter is Pieces for the file as it is after the given number of steps.
func (h *History) piecesAfter(steps int, off, n int64, yield func(Piece) bool) bool {
	for ; steps > 0; steps-- {
		old, ok := h.Steps[steps-1].oldOffset(off, n)
		if !ok {
			break
		}
		off = old
	}
	if steps == 0 {
		return yield(Piece{h.Birth, off, n})
	}
	s := &h.Steps[steps-1]
	return s.runs(off, n, func(r run) bool {
		if r.written {
			return yield(Piece{s.Generation, r.from, r.n})
		}
		return h.piecesAfter(steps-1, r.from, r.n, yield)
	})
}

// Find follows the byte that generation written wrote at source offset from, and returns its file offset at
// the generation. It reports false if the byte does not exist yet or no longer exists.
func (h *History) Find(written uint16, from int64, generation uint16) (off int64, ok bool) {
	if written > generation || written < h.Birth {
		return 0, false
	}
	i := h.stepCount(written)
	switch {
	case written == h.Birth:
		if off = from; from < 0 || from >= h.Size {
			return 0, false
		}
	case i == 0 || h.Steps[i-1].Generation != written:
		return 0, false
	default:
		if off, ok = h.Steps[i-1].offsetOfWritten(from); !ok {
			return 0, false
		}
	}
	for ; i < len(h.Steps) && h.Steps[i].Generation <= generation; i++ {
		if off, ok = h.Steps[i].offsetOfOld(off); !ok {
			return 0, false
		}
	}
	return off, true
}

// A Place is the file offset of a byte in the generations from First to Last.
type Place struct {
	First, Last uint16
	Off         int64
}

// Places follows the byte that generation written wrote at source offset from, and returns its file offsets in
// order of generation, up to generation last.
func (h *History) Places(written uint16, from int64, last uint16) (all []Place) {
	off, ok := h.Find(written, from, written)
	if !ok || written > last {
		return nil
	}
	p := Place{written, written, off}
	for _, s := range h.Steps[h.stepCount(written):] {
		if s.Generation > last {
			break
		}
		p.Last = s.Generation - 1
		if off, ok = s.offsetOfOld(off); !ok {
			return append(all, p)
		}
		if off != p.Off {
			all = append(all, p)
			p = Place{s.Generation, s.Generation, off}
		}
	}
	p.Last = last
	return append(all, p)
}
