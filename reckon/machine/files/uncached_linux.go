package files

import (
	"cmp"
	"errors"
	"io"
	"runtime"
	"unsafe"

	"golang.org/x/sys/unix"
)

// minAlignment suits direct I/O on file systems that do not state what they need.
const minAlignment = 4 << 10

// windowBytes is how much is read at a time. Direct I/O has no read-ahead, so small requests leave a device idle.
// Callers have about two Readers for each core, so the window shrinks with more cores, to bound their memory.
var windowBytes = min(max(8<<20/int64(runtime.GOMAXPROCS(0)), 256<<10), 2<<20)

const noDirectIO = "the file system has no direct I/O"

// A UncachedReader reads one file after the other, and reuses its buffer. It is not safe for concurrent use.
type UncachedReader struct {
	// Cached makes it read through the page cache.
	Cached bool
	// Limitation says why some file so far may have been read from memory although Cached is false.
	Limitation string

	device uint64 // of the last file
	magic  uint32 // the type of its file system

	fd        int
	end       int64
	alignment int64 // of direct reads; 0 if the file is read through the cache
	buffer    []byte
	window    []byte // what was read last
	windowAt  int64
}

// Reset switches to an open regular file, and sets O_DIRECT on it. The Reader does not read ahead beyond end.
func (r *UncachedReader) Reset(fd int, end int64) {
	f := UncachedFile{fd: fd}
	if !r.Cached {
		f, _ = UncachedStat(fd, 0) // reads report errors
	}
	r.ResetFile(f, end)
}

// ResetFile is Reset for a caller that has called Stat already.
func (r *UncachedReader) ResetFile(f UncachedFile, end int64) {
	r.fd = f.fd
	r.end = end
	r.alignment = 0
	r.window = nil
	if r.Cached {
		return
	}
	if f.alignment == 0 {
		r.evict()
	}
	if f.device != r.device {
		var fs unix.Statfs_t
		_ = unix.Fstatfs(f.fd, &fs) // the type stays unknown
		r.device = f.device
		r.magic = uint32(fs.Type)
	}
	r.Limitation = cmp.Or(otherCache(r.magic, f.alignment > 0), r.Limitation)
	if !f.direct && setDirect(f.fd, true) != nil {
		r.Limitation = noDirectIO
		return
	}
	r.alignment = max(minAlignment, f.alignment)
}

// evict removes the file from the page cache. Some file systems serve direct reads from there without saying so: btrfs
// for small or compressed files, and ext4 with data=journal.
func (r *UncachedReader) evict() {
	err := unix.SyncFileRange(r.fd, 0, 0, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT) // dirty pages cannot be evicted
	if err != nil || unix.Fadvise(r.fd, 0, 0, unix.FADV_DONTNEED) != nil {
		r.Limitation = "the file system keeps files in the page cache"
	}
}

func setDirect(fd int, on bool) error {
	flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFL, 0)
	if err != nil {
		return err
	}
	flags &^= unix.O_DIRECT
	if on {
		flags |= unix.O_DIRECT
	}
	_, err = unix.FcntlInt(uintptr(fd), unix.F_SETFL, flags)
	return err
}

// ReadAt implements io.ReaderAt. Neither p nor the offset need be aligned.
func (r *UncachedReader) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) {
		k, err := r.readSome(p[n:], offset+int64(n))
		switch {
		case errors.Is(err, unix.EINTR):
		case errors.Is(err, unix.EINVAL) && r.alignment > 0 && setDirect(r.fd, false) == nil:
			r.alignment = 0
			r.Limitation = noDirectIO // a refused request is no damage
		case err != nil:
			return n, err
		case k == 0:
			return n, io.EOF
		default:
			n += k
		}
	}
	return n, nil
}

// View returns len(spare) bytes at the offset, which are valid until the next read. If they were read ahead, it returns
// them without a copy. Otherwise it reads them into spare.
func (r *UncachedReader) View(spare []byte, offset int64) ([]byte, error) {
	if at := offset - r.windowAt; at >= 0 && at+int64(len(spare)) <= int64(len(r.window)) {
		return r.window[at:][:len(spare)], nil
	}
	_, err := r.ReadAt(spare, offset)
	return spare, err
}

// readSome reads a prefix of p. It returns 0 at the end of the file.
func (r *UncachedReader) readSome(p []byte, offset int64) (int, error) {
	if r.alignment == 0 {
		return unix.Pread(r.fd, p, offset)
	}
	if offset < r.windowAt || offset >= r.windowAt+int64(len(r.window)) {
		needed := offset + int64(len(p))
		err := r.loadWindow(offset, max(needed, r.end))
		if err != nil && needed < r.end { // the bad sector may lie beyond what was asked for
			err = r.loadWindow(offset, needed)
		}
		if err != nil {
			return 0, err
		}
	}
	return copy(p, r.window[min(offset-r.windowAt, int64(len(r.window))):]), nil
}

// loadWindow reads the aligned range around [from, to), or as much of it as a window holds.
func (r *UncachedReader) loadWindow(from, to int64) error {
	r.window = nil
	r.windowAt = from / r.alignment * r.alignment
	size := (min(to-r.windowAt, windowBytes) + r.alignment - 1) / r.alignment * r.alignment
	if int64(len(r.buffer)) < size || address(r.buffer)%r.alignment != 0 {
		r.buffer = alignedBuffer(size, r.alignment)
	}
	n, err := unix.Pread(r.fd, r.buffer[:size], r.windowAt)
	if err == nil {
		r.window = r.buffer[:n]
	}
	return err
}

// hugePageBytes is the size of a transparent huge page on amd64, and on arm64 with pages of 4 KiB.
const hugePageBytes = 2 << 20

// alignedBuffer returns a buffer for direct I/O. A large one asks for a huge page. Each read then pins one page instead
// of hundreds, and the device gets one segment.
func alignedBuffer(size, alignment int64) []byte {
	huge := size >= hugePageBytes/2
	if huge {
		size = max(size, hugePageBytes)
		alignment = max(alignment, hugePageBytes)
	}
	b := make([]byte, size+alignment)
	b = b[alignment-address(b)%alignment:][:size]
	if huge { // both calls only affect speed
		_ = unix.Madvise(b, unix.MADV_HUGEPAGE)
		_ = unix.Madvise(b, unix.MADV_DONTNEED) // drops small pages that the memory already had
	}
	return b
}

func address(b []byte) int64 { return int64(uintptr(unsafe.Pointer(&b[0]))) }
