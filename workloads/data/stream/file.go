package stream

import (
	"fmt"
	"io"
)

// A File is a stream with its history, which determines its bytes at every generation.
type File struct {
	Content *Content
	Stream  uint32
	History History
	// Pool, if not nil, supplies the whole blocks that the file has at birth. The file's first block is block
	// First of the pool.
	Pool  *Pool
	First uint64
}

// Stream returns a file that has size bytes at generation 0 and belongs to no tree or pool.
func (c *Content) Stream(stream uint32, size int64) *File {
	return &File{Content: c, Stream: stream, History: History{Size: size}}
}

// Advance appends a generation that applies the change to the file.
func (f *File) Advance(generation uint16, change Change, spread Spread) error {
	size := f.History.SizeAt(MaxGeneration)
	s, err := NewStep(f.Key(generation), generation, size, change, spread)
	if err != nil {
		return fmt.Errorf("advance stream %d to generation %d: %w", f.Stream, generation, err)
	}
	return f.History.Append(s)
}

// Key returns the key of the edits by which the generation changes the file.
func (f *File) Key(generation uint16) DrawKey {
	return f.Content.edits.Sub(uint64(f.Stream)).Sub(uint64(generation))
}

// At returns what the file holds at the generation.
func (f *File) At(generation uint16) *View {
	return &View{f, generation, f.History.SizeAt(generation)}
}

// A View is a file at one generation. It is safe for concurrent use.
type View struct {
	File       *File
	Generation uint16
	size       int64
}

// Size returns the size in bytes.
func (v *View) Size() int64 { return v.size }

// ReadAt implements io.ReaderAt.
func (v *View) ReadAt(b []byte, off int64) (int, error) {
	if off < 0 {
		return 0, fmt.Errorf("read stream %d at %d: must not be negative", v.File.Stream, off)
	}
	n := int(min(int64(len(b)), max(0, v.size-off)))
	rest := b[:n]
	v.File.History.Pieces(v.Generation, off, int64(n), func(p Piece) bool {
		v.File.fill(rest[:p.Len], p.Generation, p.From)
		rest = rest[p.Len:]
		return true
	})
	if n < len(b) {
		return n, io.EOF
	}
	return n, nil
}

// fill fills b with the data that the generation wrote. from is an offset into that data, not into the file.
func (f *File) fill(b []byte, generation uint16, from int64) {
	s := Source{f.Stream, generation, from}
	if generation != f.History.Birth || (f.Content.Holes == 0 && f.Pool == nil) {
		f.Content.fill(b, tagOwn, s)
		return
	}
	for len(b) > 0 {
		n := min(int64(len(b)), HoleUnit-s.Offset%HoleUnit)
		if f.Content.isHole(f.Stream, s.Offset/HoleUnit) {
			clear(b[:n])
		} else {
			f.fillData(b[:n], s)
		}
		b = b[n:]
		s.Offset = s.Offset + n
	}
}

// fillData fills b with the file's initial content. The range must not include a hole.
func (f *File) fillData(b []byte, s Source) {
	for len(b) > 0 {
		block := int64(0)
		n := int64(len(b))
		if f.Pool != nil {
			block = s.Offset / f.Pool.unit
			n = min(n, f.Pool.unit-s.Offset%f.Pool.unit)
		}
		if f.Pool == nil || (block+1)*f.Pool.unit > f.History.Size {
			f.Content.fill(b, tagOwn, s)
			return
		}
		content := f.Pool.Content(f.First + uint64(block))
		poolOffset := int64(content)*f.Pool.unit + s.Offset%f.Pool.unit
		f.Content.fill(b[:n], tagShared, Source{0, f.Pool.generation, poolOffset})
		b = b[n:]
		s.Offset = s.Offset + n
	}
}

// Segments calls yield with the file's alternating runs of data and holes, in order, until it returns false.
func (v *View) Segments(yield func(off, n int64, hole bool) bool) {
	var start, at int64
	var hole, stopped bool
	v.Runs(0, v.size, func(n int64, isHole bool) bool {
		if isHole != hole {
			if at > start && !yield(start, at-start, hole) {
				stopped = true
				return false
			}
			start = at
			hole = isHole
		}
		at += n
		return true
	})
	if !stopped && at > start {
		yield(start, at-start, hole)
	}
}

// Runs calls yield with the runs of data and holes in [off, off+n). Adjacent runs may be of the same kind.
func (v *View) Runs(off, n int64, yield func(n int64, hole bool) bool) {
	f := v.File
	f.History.Pieces(v.Generation, off, n, func(p Piece) bool {
		if p.Generation != f.History.Birth || f.Content.Holes == 0 {
			return yield(p.Len, false)
		}
		for p.Len > 0 {
			n := min(p.Len, HoleUnit-p.From%HoleUnit)
			if !yield(n, f.Content.isHole(f.Stream, p.From/HoleUnit)) {
				return false
			}
			p.From = p.From + n
			p.Len = p.Len - n
		}
		return true
	})
}

// Differ calls yield with the ranges of the view that differ from the earlier generation at the same offset,
// in order, until it returns false.
func (v *View) Differ(earlier uint16, yield func(off, n int64) bool) {
	old := v.File.At(earlier)
	start := int64(-1)
	at := int64(0)
	flush := func() bool {
		if start < 0 {
			return true
		}
		from := start
		start = -1
		return yield(from, at-from)
	}
	more := v.File.History.Pieces(v.Generation, 0, v.size, func(p Piece) bool {
		for p.Len > 0 {
			n := p.Len
			same := false
			if at < old.size {
				n = min(n, old.size-at)
				q := old.pieceAt(at, n)
				n = q.Len
				same = q.Generation == p.Generation && q.From == p.From
			}
			if same && !flush() {
				return false
			}
			if !same && start < 0 {
				start = at
			}
			at = at + n
			p.From = p.From + n
			p.Len = p.Len - n
		}
		return true
	})
	if more {
		flush()
	}
}

// pieceAt returns the piece that begins at off, cut to at most n bytes.
func (v *View) pieceAt(off, n int64) (p Piece) {
	v.File.History.Pieces(v.Generation, off, n, func(q Piece) bool { p = q; return false })
	return p
}
