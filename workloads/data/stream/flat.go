package stream

import (
	"fmt"
	"io"
	"math/bits"
)

// A Flat is a view that stores the source of all its bytes, in about 30 bytes per piece. Random reads
// therefore take no longer at a late generation than at an early one. It is safe for concurrent use.
type Flat struct {
	view   *View
	pieces []flatPiece
	// first[k] is the index of the piece that contains offset k<<shift. There are about as many entries as
	// pieces, so a lookup has to skip only a few pieces.
	first []uint32
	shift uint
}

type flatPiece struct {
	off, from  int64
	generation uint16
}

// Flat returns the view as a Flat. It walks all pieces of the file once.
func (v *View) Flat() *Flat {
	f := &Flat{view: v}
	at := int64(0)
	v.File.History.Pieces(v.Generation, 0, v.size, func(p Piece) bool {
		if n := len(f.pieces); n > 0 {
			if last := f.pieces[n-1]; last.generation == p.Generation && last.from+at-last.off == p.From {
				at += p.Len // p continues the last piece
				return true
			}
		}
		f.pieces = append(f.pieces, flatPiece{at, p.From, p.Generation})
		at += p.Len
		return true
	})
	f.buildIndex()
	return f
}

func (f *Flat) buildIndex() {
	f.shift = uint(max(0, bits.Len64(uint64(f.view.size)/uint64(len(f.pieces)+1))-1))
	f.first = make([]uint32, f.view.size>>f.shift+1)
	i := 0
	for k := range f.first {
		for i+1 < len(f.pieces) && f.pieces[i+1].off <= int64(k)<<f.shift {
			i++
		}
		f.first[k] = uint32(i)
	}
}

// Size returns the size in bytes.
func (f *Flat) Size() int64 { return f.view.size }

// Pieces returns how many pieces are kept.
func (f *Flat) Pieces() int { return len(f.pieces) }

// ReadAt implements io.ReaderAt.
func (f *Flat) ReadAt(b []byte, off int64) (int, error) {
	if off < 0 {
		return 0, fmt.Errorf("read stream %d at %d: must not be negative", f.view.File.Stream, off)
	}
	n := int(min(int64(len(b)), max(0, f.view.size-off)))
	rest := b[:n]
	i := 0
	if n > 0 {
		i = int(f.first[off>>f.shift])
	}
	for ; len(rest) > 0; i++ {
		p, end := f.pieces[i], f.view.size
		if i+1 < len(f.pieces) {
			if end = f.pieces[i+1].off; end <= off {
				continue // the offset is in a piece further on
			}
		}
		k := min(int64(len(rest)), end-off)
		f.view.File.fill(rest[:k], p.generation, p.from+off-p.off)
		rest, off = rest[k:], off+k
	}
	if n < len(b) {
		return n, io.EOF
	}
	return n, nil
}
