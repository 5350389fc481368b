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

// A file holds what has been written to a node. While it is bound to an expected file, it records which ranges
// were written and which of them were wrong. Otherwise it keeps the written bytes in a spool.
type file struct {
	bound   binding
	want    *stream.View // of the bound file
	wantOf  *tree.View   // the view that want is from
	size    int64
	written spans
	wrong   spans           // of a bound file: where what was written is not what is expected
	traced  []damage.Damage // the findings for those ranges, up to damage.MaxDamage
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
	current := n.findBinding()
	if current.sameFile(f.bound) {
		f.bound = current
		return nil
	}
	if f.bound.ok {
		if err := n.unbind(); err != nil {
			return err
		}
	}
	if !current.ok {
		return nil
	}
	want, err := n.restore.view.File(current.entry)
	if err != nil {
		return err
	}
	f.bound = current
	f.want = want
	f.wantOf = n.restore.view
	if f.spool == nil {
		return nil
	}
	return n.compareSpooled()
}

// compareSpooled compares the spooled bytes with the file that the node has just been bound to. It drops the
// spool if all of them are expected. The caller holds n.mu.
func (n *Node) compareSpooled() error {
	f := &n.file
	err := f.forEachChunk(func(b []byte, at int64) error {
		if _, err := f.spool.ReadAt(b, at); err != nil {
			return fmt.Errorf("compare spooled bytes: %w", err)
		}
		wrong, err := n.compare(b, at)
		if err == nil {
			n.recordWrong(b, at, wrong)
		}
		return err
	})
	if err != nil { // nothing counts as correct
		lo := f.written[0].lo
		hi := f.written[len(f.written)-1].hi
		f.wrong = slices.Clone(f.written)
		f.traced = []damage.Damage{{Kind: damage.Failed, Off: lo, Len: hi - lo, What: err.Error()}}
		return err
	}
	withinSize := len(f.written) == 0 || f.written[len(f.written)-1].hi <= f.want.Size()
	if len(f.wrong) == 0 && withinSize {
		_ = f.spool.Close() // it is unlinked, and will not be read again
		f.spool = nil
	}
	return nil
}

// forEachChunk divides the written ranges into chunks, and calls do with a buffer of each chunk's size and its
// offset. It does not fill the buffer.
func (f *file) forEachChunk(do func(b []byte, at int64) error) error {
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

// findBinding returns the expected file for one of the node's names. It keeps the current binding while a name
// still leads to it.
func (n *Node) findBinding() (found binding) {
	n.restore.mu.Lock()
	defer n.restore.mu.Unlock()
	if len(n.names) == 0 {
		return n.file.bound // it was unlinked, but may still be open
	}
	for at := range n.names {
		if b := at.in.expectedChild(at.name); b.ok && b.entry.Kind == tree.File {
			if found = b; b.sameFile(n.file.bound) {
				break
			}
		}
	}
	return found
}

// unbind copies the written ranges to the spool, and detaches the node from its expected file.
func (n *Node) unbind() error {
	f := &n.file
	err := f.forEachChunk(func(b []byte, at int64) error {
		if err := n.read(b, at); err != nil {
			return err
		}
		return n.writeSpool(b, at)
	})
	if err == nil {
		f.bound = binding{}
		f.want = nil
		f.wrong = nil
		f.traced = nil
	}
	return err
}

// writeSpool writes b to the spool, which it creates on first use.
func (n *Node) writeSpool(b []byte, at int64) error {
	f := &n.file
	if f.spool == nil {
		spool, err := os.CreateTemp(n.restore.opts.Spool, "reckon-expect-")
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

// WriteAt records restored bytes. If some are wrong and RecordOnly is not set, it returns an error that wraps
// ErrWrong. The bytes count as written even then.
func (n *Node) WriteAt(b []byte, at int64) (int, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.kind != tree.File || at < 0 {
		return 0, ErrInvalid
	}
	f := &n.file
	end := at + int64(len(b))
	var wrong damage.Extents
	var err error
	if f.bound.ok {
		wrong, err = n.compare(b, at)
	}
	needsSpool := !f.bound.ok || len(wrong) > 0 || end > f.want.Size()
	if err == nil && needsSpool {
		err = n.writeSpool(b, at)
	}
	if err != nil { // none of b counts as written
		return 0, err
	}
	f.written.add(at, end)
	f.size = max(f.size, end)
	n.attr.Time = n.restore.opts.Now()
	if found := n.recordWrong(b, at, wrong); len(found) > 0 && !n.restore.opts.RecordOnly {
		return 0, fmt.Errorf("%w: %v", ErrWrong, found[len(found)-1])
	}
	return len(b), nil
}

// compare returns where b differs from the expected bytes at that offset. It ignores bytes beyond the expected
// end, which show up as a wrong size.
func (n *Node) compare(b []byte, at int64) (wrong damage.Extents, err error) {
	f := &n.file
	if err := n.chooseContent(b, at); err != nil {
		return nil, err
	}
	want, err := readUpTo(f.want, len(b), at)
	if err != nil {
		return nil, err
	}
	if b = b[:len(want)]; !bytes.Equal(b, want) {
		wrong.Compare(b, want, at)
	}
	return wrong, nil
}

// readUpTo returns n bytes of the file at the offset, or fewer at its end.
func readUpTo(v *stream.View, n int, at int64) ([]byte, error) {
	b := make([]byte, max(0, min(int64(n), v.Size()-at)))
	if _, err := v.ReadAt(b, at); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	return b, nil
}

// recordWrong records the wrong extents of the bytes b written at offset at, and returns their traced origins.
func (n *Node) recordWrong(b []byte, at int64, wrong damage.Extents) (found []damage.Damage) {
	f := &n.file
	f.clearWrong(at, at+int64(len(b)))
	if len(wrong) == 0 {
		return nil
	}
	d := damage.File{
		Path: n.restore.view.Path(f.bound.entry), Entry: f.bound.entry, Generation: n.restore.view.Generation(),
		Want: f.want, Compared: f.want.Size(),
	}
	for _, x := range wrong {
		f.wrong.add(x.Off, x.Off+x.Len)
		found = append(found, n.restore.explain(&d, b, at, x)...)
	}
	f.traced = append(f.traced, found...)
	f.traced = f.traced[:min(len(f.traced), damage.MaxDamage)]
	return found
}

// clearWrong removes [lo, hi) from the wrong ranges and from their findings.
func (f *file) clearWrong(lo, hi int64) {
	f.wrong.remove(lo, hi)
	var kept []damage.Damage
	for _, d := range f.traced {
		end := d.Off + d.Len
		if lo <= d.Off && end <= hi {
			continue // entirely covered
		}
		if hi <= d.Off || end <= lo {
			kept = append(kept, d)
			continue
		}
		left := d
		right := d
		left.Len = max(0, lo-d.Off)
		right.Off = hi
		right.Len = max(0, end-hi)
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
	}
	f.traced = kept
}

// ReadAt reads back what was written. Gaps read as zeros.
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

// read fills b from the expected file and the spool. The caller holds n.mu.
func (n *Node) read(b []byte, at int64) error {
	f := &n.file
	clear(b)
	for _, s := range f.written.intersect(at, at+int64(len(b))) {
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
	for _, s := range f.wrong.intersect(at, at+int64(len(b))) { // wrong bytes read back as they were written
		if _, err := f.spool.ReadAt(b[s.lo-at:s.hi-at], s.lo); err != nil {
			return fmt.Errorf("read spool: %w", err)
		}
	}
	return nil
}

// Truncate sets the file's size. Bytes beyond it are dropped, and new bytes read as zeros.
func (n *Node) Truncate(size int64) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.kind != tree.File || size < 0 {
		return ErrInvalid
	}
	f := &n.file
	n.attr.Time = n.restore.opts.Now()
	f.clearWrong(size, max(size, f.size))
	f.written.truncate(size)
	f.size = size
	return nil
}

// Punch turns [at, at+size) into a hole, without changing the file's size.
func (n *Node) Punch(at, size int64) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.kind != tree.File || at < 0 || size < 0 {
		return ErrInvalid
	}
	n.file.clearWrong(at, at+size)
	n.file.written.remove(at, at+size)
	return nil
}

// Size returns the size of a file, or the length of a symbolic link's target.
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
