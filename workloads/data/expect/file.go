package expect

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A file is what has been written to a node. Bound to an expected file it keeps
// which bytes were written and which were wrong, and else, in a spool, the bytes.
type file struct {
	bound   binding
	want    *stream.View // of the bound file
	size    int64
	written spans
	wrong   spans           // of a bound file: where what was written is not what is expected
	traced  []damage.Damage // what is said of these places, of many only of the first
	spool   *os.File        // unlinked; holds all that was written unless bound, and wrong bytes if it is
}

// rebind looks up again which file is expected under the node's names, and
// compares what was spooled with it. The caller holds neither n.mu nor Restore.mu.
func (n *Node) rebind() error {
	if n.kind != tree.File {
		return nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	f := &n.file
	now := n.lookup()
	if now.same(f.bound) {
		f.bound = now
		return nil
	}
	if f.bound.ok {
		if err := n.unbind(); err != nil {
			return err
		}
	}
	if !now.ok {
		return nil
	}
	want, err := n.r.view.File(now.entry)
	if err != nil {
		return err
	}
	f.bound, f.want = now, want
	if f.spool == nil {
		return nil
	}
	err = f.pieces(func(b []byte, at int64) error {
		if _, err := f.spool.ReadAt(b, at); err != nil {
			return fmt.Errorf("compare spooled bytes: %w", err)
		}
		wrong, err := n.compare(b, at)
		if err == nil {
			n.note(b, at, wrong)
		}
		return err
	})
	if err != nil { // then nothing counts as right
		lo, hi := f.written[0].lo, f.written[len(f.written)-1].hi
		f.wrong = slices.Clone(f.written)
		f.traced = []damage.Damage{{Kind: damage.Failed, Off: lo, Len: hi - lo, What: err.Error()}}
		return err
	}
	if n := len(f.written); len(f.wrong) == 0 && (n == 0 || f.written[n-1].hi <= want.Size()) {
		_ = f.spool.Close() // it has no name, and nothing in it is asked for again
		f.spool = nil
	}
	return nil
}

// pieces calls do with room for each piece of what was written, and its place.
func (f *file) pieces(do func(b []byte, at int64) error) error {
	buf := make([]byte, 1<<20)
	for _, s := range f.written {
		for at := s.lo; at < s.hi; {
			b := buf[:min(s.hi-at, int64(len(buf)))]
			if err := do(b, at); err != nil {
				return err
			}
			at += int64(len(b))
		}
	}
	return nil
}

// lookup returns the expected file of one of the node's names: as long as it can be, of the present one.
func (n *Node) lookup() (found binding) {
	n.r.mu.Lock()
	defer n.r.mu.Unlock()
	if len(n.names) == 0 {
		return n.file.bound // it is gone, and may still be open
	}
	for at := range n.names {
		if b := at.in.expected(at.name); b.ok && b.entry.Kind == tree.File {
			if found = b; b.same(n.file.bound) {
				break
			}
		}
	}
	return found
}

// unbind spools what the file was expected to hold, as far as it was written.
func (n *Node) unbind() error {
	f := &n.file
	err := f.pieces(func(b []byte, at int64) error {
		if err := n.read(b, at); err != nil {
			return err
		}
		return n.keep(b, at)
	})
	if err == nil {
		f.bound, f.want, f.wrong, f.traced = binding{}, nil, nil, nil
	}
	return err
}

// keep spools bytes.
func (n *Node) keep(b []byte, at int64) error {
	f := &n.file
	if f.spool == nil {
		spool, err := os.CreateTemp(n.r.o.Spool, "reckon-expect-")
		if err != nil {
			return fmt.Errorf("spool: %w", err)
		}
		f.spool = spool
		if err := os.Remove(spool.Name()); err != nil {
			return fmt.Errorf("spool: %w", err)
		}
	}
	if _, err := f.spool.WriteAt(b, at); err != nil {
		return fmt.Errorf("spool: %w", err)
	}
	return nil
}

// WriteAt takes bytes that somebody restores. Wrong ones are an error that wraps
// ErrWrong, unless they are only recorded; all are taken as far as possible.
func (n *Node) WriteAt(b []byte, at int64) (int, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.kind != tree.File || at < 0 {
		return 0, ErrInvalid
	}
	f, end := &n.file, at+int64(len(b))
	var wrong damage.Extents
	var err error
	if f.bound.ok {
		wrong, err = n.compare(b, at)
	}
	if err == nil && (!f.bound.ok || len(wrong) > 0 || end > f.want.Size()) {
		err = n.keep(b, at)
	}
	if err != nil { // then none of it counts as written
		return 0, err
	}
	f.written.add(at, end)
	f.size = max(f.size, end)
	n.attr.Time = n.r.o.Now()
	if said := n.note(b, at, wrong); len(said) > 0 && !n.r.o.RecordOnly {
		return 0, fmt.Errorf("%w: %v", ErrWrong, said[len(said)-1])
	}
	return len(b), nil
}

// compare returns which bytes are not what is expected at their place. Those beyond the end make the size wrong.
func (n *Node) compare(b []byte, at int64) (wrong damage.Extents, err error) {
	f := &n.file
	want := make([]byte, max(0, min(int64(len(b)), f.want.Size()-at)))
	if _, err := f.want.ReadAt(want, at); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if b = b[:len(want)]; !bytes.Equal(b, want) {
		wrong.Compare(b, want, at)
	}
	return wrong, nil
}

// note records which of the bytes written at a place are wrong, and returns a description of each with its origin.
func (n *Node) note(b []byte, at int64, wrong damage.Extents) (said []damage.Damage) {
	f := &n.file
	f.forget(at, at+int64(len(b)))
	if len(wrong) == 0 {
		return nil
	}
	d := damage.File{
		Path: n.r.view.Path(f.bound.entry), Entry: f.bound.entry, Generation: n.r.view.Generation(),
		Want: f.want, Compared: f.want.Size(),
	}
	for _, x := range wrong {
		f.wrong.add(x.Off, x.Off+x.Len)
		said = append(said, n.r.explain(&d, b, at, x)...)
	}
	f.traced = append(f.traced, said...)
	f.traced = f.traced[:min(len(f.traced), damage.MaxDamage)]
	return said
}

// forget cuts what is written over out of what was wrong.
func (f *file) forget(lo, hi int64) {
	f.wrong.remove(lo, hi)
	var kept []damage.Damage
	for _, d := range f.traced {
		if end := d.Off + d.Len; lo > d.Off || hi < end { // something of it stays
			if d.Off < hi && lo < end {
				left, right := d, d
				left.Len = max(0, lo-d.Off)
				right.Off, right.Len = hi, max(0, end-hi)
				if right.Origin != nil {
					o := *right.Origin
					o.Offset += hi - d.Off
					right.Origin = &o
				}
				for _, part := range []damage.Damage{left, right} {
					if part.Len > 0 {
						kept = append(kept, part)
					}
				}
				continue
			}
			kept = append(kept, d)
		}
	}
	f.traced = kept
}

// ReadAt reads back what was written; between that, zeros.
func (n *Node) ReadAt(b []byte, at int64) (int, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.kind != tree.File || at < 0 {
		return 0, ErrInvalid
	}
	size := int(max(0, min(int64(len(b)), n.file.size-at)))
	if err := n.read(b[:size], at); err != nil {
		return 0, err
	}
	if size < len(b) {
		return size, io.EOF
	}
	return size, nil
}

func (n *Node) read(b []byte, at int64) error {
	f := &n.file
	clear(b)
	for _, s := range f.written.within(at, at+int64(len(b))) {
		part := b[s.lo-at : s.hi-at]
		if !f.bound.ok {
			if _, err := f.spool.ReadAt(part, s.lo); err != nil {
				return fmt.Errorf("read spool: %w", err)
			}
			continue
		}
		size := max(0, min(s.hi, f.want.Size())-s.lo)
		if size > 0 {
			if _, err := f.want.ReadAt(part[:size], s.lo); err != nil {
				return err
			}
		}
		if size < s.hi-s.lo { // beyond the expected end
			if _, err := f.spool.ReadAt(part[size:], s.lo+size); err != nil {
				return fmt.Errorf("read spool: %w", err)
			}
		}
	}
	for _, s := range f.wrong.within(at, at+int64(len(b))) { // as it was written
		if _, err := f.spool.ReadAt(b[s.lo-at:s.hi-at], s.lo); err != nil {
			return fmt.Errorf("read spool: %w", err)
		}
	}
	return nil
}

// Truncate makes the file that long; what is beyond it is gone, what is new zeros.
func (n *Node) Truncate(size int64) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.kind != tree.File || size < 0 {
		return ErrInvalid
	}
	f := &n.file
	n.attr.Time = n.r.o.Now()
	f.forget(size, max(size, f.size))
	f.written.cut(size)
	f.size = size
	return nil
}

// Punch makes zeros of [at, at+size), as a hole is, without making the file longer.
func (n *Node) Punch(at, size int64) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.kind != tree.File || at < 0 || size < 0 {
		return ErrInvalid
	}
	n.file.forget(at, at+size)
	n.file.written.remove(at, at+size)
	return nil
}

// Size returns how long the file is.
func (n *Node) Size() int64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.kind == tree.Symlink {
		return int64(len(n.target))
	}
	return n.file.size
}

// Written returns how many bytes of the file were written.
func (n *Node) Written() (sum int64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, s := range n.file.written {
		sum += s.hi - s.lo
	}
	return sum
}
