package history

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"runtime"
	"slices"
)

// ReadLines decodes a stream of JSON objects, one a line, several blocks of lines at a time. A last
// line without its newline was cut off while it was being written: it is left out, and cut is true.
// An error names the line.
func ReadLines[T any](r io.Reader) (all []T, cut bool, err error) {
	return readLines(r, newDecoder[T])
}

// ReadOps is ReadLines for operations, several times faster: a run may have a
// million of them, and is read again for every check and every report.
func ReadOps(r io.Reader) (ops []Op, cut bool, err error) {
	return readLines(r, newOpDecoder)
}

// EachOp calls do for each operation in order, and keeps only a few blocks of lines in memory. It stops at the first
// error, including one from do. cut is as in ReadLines.
func EachOp(r io.Reader, do func(*Op) error) (cut bool, err error) {
	return eachDecoded(r, newOpDecoder, do)
}

// EachLine is EachOp for any kind of record.
func EachLine[T any](r io.Reader, do func(*T) error) (cut bool, err error) {
	return eachDecoded(r, newDecoder[T], do)
}

// A lineDecoder decodes one line into a record. It need not be safe for concurrent use.
type lineDecoder[T any] = func(line []byte, record *T) error

func eachDecoded[T any](r io.Reader, newDecoder func() lineDecoder[T], do func(*T) error) (cut bool, err error) {
	return decodeBlocks(r, newDecoder, emptySlice[T], func(block []T) error {
		for i := range block {
			if err := do(&block[i]); err != nil {
				return err
			}
		}
		return nil
	})
}

func newOpDecoder() lineDecoder[Op] {
	d := opDecoder{seen: map[string]string{}}
	return d.decode
}

// newDecoder returns a decoder that uses encoding/json. Changes get a faster one, because they are as numerous as
// operations.
func newDecoder[T any]() lineDecoder[T] {
	d := opDecoder{seen: map[string]string{}}
	if fast, ok := any(d.decodeChange).(lineDecoder[T]); ok {
		return fast
	}
	return func(line []byte, t *T) error { return json.Unmarshal(line, t) }
}

// chunkBytes is how many bytes one decoder gets at a time: enough that the hand-over costs nothing.
const chunkBytes = 1 << 20

// firstChunkBytes is the size from which chunks double, as a matrix reads thousands of small files.
const firstChunkBytes = 32 << 10

// readLines decodes all lines. If the reader can seek, it counts the objects first and decodes them in place, so that a
// long record is not in memory twice.
func readLines[T any](r io.Reader, newDecoder func() lineDecoder[T]) (all []T, cut bool, err error) {
	n, err := countObjects(r)
	if err != nil {
		return nil, false, err
	}
	free := make([]T, n)
	all = free[:0]
	allocate := func(n int) []T {
		if n > len(free) { // there are more than were counted
			free = nil
			return emptySlice[T](n)
		}
		part := free[:0:n]
		free = free[n:]
		return part
	}
	cut, err = decodeBlocks(r, newDecoder, allocate, func(block []T) error {
		if n := len(all); len(block) > 0 && n < cap(all) && &all[:n+1][n] == &block[0] {
			all = all[:n+len(block)] // the block was decoded in place
			return nil
		}
		all = append(all, block...)
		return nil
	})
	if err != nil {
		return nil, false, err
	}
	return all, cut, nil
}

// countObjects returns how many of the reader's remaining lines end with an object, or 0 if it cannot seek.
func countObjects(r io.Reader) (n int, err error) {
	s, ok := r.(io.Seeker)
	if !ok {
		return 0, nil
	}
	from, err := s.Seek(0, io.SeekCurrent)
	if err != nil {
		return 0, nil // a pipe
	}
	block := make([]byte, firstChunkBytes)
	endedWithBrace := false // "}\n" may straddle two blocks
	for err == nil {
		var m int
		m, err = r.Read(block)
		if m == 0 {
			continue
		}
		n += bytes.Count(block[:m], []byte("}\n"))
		if endedWithBrace && block[0] == '\n' {
			n++
		}
		endedWithBrace = block[m-1] == '}'
	}
	_, err = s.Seek(from, io.SeekStart) // the caller will meet a read error again
	return n, err
}

// emptySlice returns an empty slice with capacity n.
func emptySlice[T any](n int) []T { return make([]T, 0, n) }

// decodeBlocks decodes blocks of lines in parallel, with one decoder per CPU, and passes the results to do in order.
// allocate returns an empty slice for the objects of that many lines.
func decodeBlocks[T any](
	r io.Reader, newDecoder func() lineDecoder[T], allocate func(lines int) []T, do func([]T) error,
) (cut bool, err error) {
	var (
		pending []*decodeJob[T] // being decoded
		spare   []byte          // memory of a block that has been decoded
		rest    []byte          // the incomplete line at the end of the last block
		line    = 1
	)
	finishOldest := func() error {
		p := pending[0]
		pending = pending[1:]
		<-p.done
		if p.err != nil {
			return p.err
		}
		spare = p.lines
		return do(p.out)
	}
	for size := firstChunkBytes; err == nil; size = min(2*size, chunkBytes) {
		block := slices.Grow(spare[:0], len(rest)+size)[:len(rest)+size]
		spare = nil
		n := copy(block, rest)
		var m int
		m, err = io.ReadFull(r, block[n:])
		block = block[:n+m]
		end := bytes.LastIndexByte(block, '\n') + 1
		rest = block[end:]
		if end == 0 {
			continue
		}
		n = bytes.Count(block[:end], []byte{'\n'})
		p := &decodeJob[T]{lines: block[:end], first: line, out: allocate(n), done: make(chan struct{})}
		pending = append(pending, p)
		line += n
		go p.decode(newDecoder())
		if len(pending) > runtime.GOMAXPROCS(0) {
			if err := finishOldest(); err != nil {
				return false, err
			}
		}
	}
	for len(pending) > 0 {
		if err := finishOldest(); err != nil {
			return false, err
		}
	}
	if err != io.EOF && err != io.ErrUnexpectedEOF {
		return false, err
	}
	return len(rest) > 0, nil
}

// A decodeJob is a block of lines that one decoder reads.
type decodeJob[T any] struct {
	lines []byte
	first int // number of its first line
	out   []T // has room for them
	err   error
	done  chan struct{} // closed once it is decoded
}

func (j *decodeJob[T]) decode(decode lineDecoder[T]) {
	defer close(j.done)
	for i, lines := 0, j.lines; len(lines) > 0; i++ {
		line, rest, _ := bytes.Cut(lines, []byte{'\n'})
		lines = rest
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		j.out = append(j.out, *new(T))
		if err := decode(line, &j.out[len(j.out)-1]); err != nil {
			j.err = fmt.Errorf("line %d: %w", j.first+i, err)
			return
		}
	}
}
